//go:build long || e2e

package assertions

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// restartStatic crashes and restarts a static KIP-848 member with franz-go's default timers. The count is
// that of the polls that have returned UNRELEASED_INSTANCE_ID.
func (r relayTest) restartStatic(instanceID func(*fk.Process) string) *atomic.Int32 {
	rejected := new(atomic.Int32)
	app := r.k.Go("a", func(ctx context.Context, p *fk.Process) error {
		cl, err := kgo.NewClient(r.options(kgo.SeedBrokers(p.Bootstrap()), kgo.ServerSideBalancer(), kgo.InstanceID(instanceID(p)), kgo.WithContext(p.Context()))...)
		if err != nil {
			return err
		}
		defer cl.Close()
		for ctx.Err() == nil {
			fetches := cl.PollFetches(ctx)
			if errors.Is(fetches.Err(), kerr.UnreleasedInstanceID) {
				rejected.Add(1)
			}
			_ = cl.CommitRecords(ctx, fetches.Records()...) // the tests check the commits
		}
		return nil
	})
	r.g.AwaitFetching(r)
	app.Crash()
	app.Restart()
	return rejected
}

func TestRestartedStaticMemberSeesKafkasErrorAndRecovers(t *testing.T) {
	for name, wait := range map[string]func(relayTest){
		"AwaitStable":   func(r relayTest) { r.g.AwaitStable(r, 1) },
		"AwaitOwner":    func(r relayTest) { r.g.AwaitOwner(r, "orders", 0, "a") },
		"AwaitFetching": func(r relayTest) { r.g.AwaitFetching(r) },
		"AwaitLag":      func(r relayTest) { r.g.AwaitLag(r, 0) },
		"AwaitIdle":     func(r relayTest) { r.k.AwaitIdle(r) },
	} {
		t.Run(name, func(t *testing.T) {
			inRelayTest(t, func(r relayTest) {
				rejected := r.restartStatic((*fk.Process).Name)
				crashed, began := r.g.State().Members[0].ID, time.Now()
				wait(r)
				r.Log(time.Since(began))
				require.EqualValues(r, 1, rejected.Load())
				require.Len(r, r.g.State().Members, 1)
				require.NotEqual(r, crashed, r.g.State().Members[0].ID)
				r.order()
				r.g.AwaitLag(r, 0)
				r.g.RequireNoDoubleOwner(r)
			})
		})
	}
}

func TestStaticMemberThatNeverReturnsSatisfiesNoWait(t *testing.T) {
	inRelayTest(t, func(r relayTest) {
		r.restartStatic(func(p *fk.Process) string {
			if p.Incarnation() > 1 {
				time.Sleep(25 * time.Second)
			}
			return "a"
		})
		require.Contains(r, faketb.FatalMessage(r.T, func(tb testing.TB) { r.g.AwaitOwner(tb, "orders", 0, "a") }), "earlier incarnation")
		require.Contains(r, faketb.FatalMessage(r.T, func(tb testing.TB) { r.g.AwaitStable(tb, 1) }), "earlier incarnation")
	})
}

func TestRestartWithAnotherInstanceIDIsNotRejected(t *testing.T) {
	inRelayTest(t, func(r relayTest) {
		rejected := r.restartStatic(func(p *fk.Process) string { return fmt.Sprint("pod-", p.Incarnation()) })
		r.order()
		r.g.AwaitLag(r, 0)
		r.g.AwaitStable(r, 1)
		require.Zero(r, rejected.Load())
	})
}

func TestWaitThatEndsDuringTheRejectionsNamesTheRemedy(t *testing.T) {
	inRelayTest(t, func(r relayTest) {
		r.restartStatic((*fk.Process).Name)
		r.order()
		require.Regexp(r, `UNRELEASED_INSTANCE_ID.*RestartOnError\(\).*Expire\(\)`, faketb.FatalMessage(r.T, r.k.AwaitIdle))
	}, fk.WaitLimit(time.Second))
}
