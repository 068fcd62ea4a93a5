//go:build long || e2e

package assertions

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// startJob starts an instance that returns nil after its first poll.
func (r relayTest) startJob(name string, commits bool, opts ...kgo.Opt) *fk.App {
	return r.k.Go(name, func(ctx context.Context, p *fk.Process) error {
		cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(p.Bootstrap()), kgo.Dialer(p.DialContext),
			kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit()}, opts...)...)
		if err != nil {
			return err
		}
		defer cl.Close()
		if records := cl.PollFetches(ctx).Records(); commits {
			return cl.CommitRecords(ctx, records...)
		}
		return nil
	})
}

func TestAwaitIdleFailsIfAnInstanceFinishesWithLag(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		commits, fails bool
		opts           []kgo.Opt
		then           func(relayTest, *fk.App)
	}{
		"quits":            {fails: true, then: func(relayTest, *fk.App) {}},
		"has committed":    {commits: true, then: func(relayTest, *fk.App) {}},
		"exit is expected": {then: func(r relayTest, job *fk.App) { job.AwaitExit(r) }},
		"stopped afterwards": {then: func(_ relayTest, job *fk.App) {
			time.Sleep(time.Second)
			job.Stop()
		}},
		"quits again after a restart": {fails: true, then: func(r relayTest, job *fk.App) {
			job.AwaitExit(r)
			job.Restart()
		}},
		"its member expires later": {fails: true, then: func(relayTest, *fk.App) {},
			opts: []kgo.Opt{kgo.InstanceID("pod"), kgo.SessionTimeout(6 * time.Second)}},
		"was expected to run": {fails: true, then: func(r relayTest, job *fk.App) {
			require.Error(r, job.Exited(canceled(r.T)))
		}},
		"only a later exit is expected": {fails: true, then: func(r relayTest, _ *fk.App) {
			time.Sleep(time.Second)
			r.startJob("later", false).AwaitExit(r)
		}},
		"another has worked off the lag": {then: func(r relayTest, _ *fk.App) {
			time.Sleep(time.Second)
			other := r.start("other")
			r.g.AwaitLag(r, 0)
			other.Stop()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inRelayTest(t, func(r relayTest) {
				r.order()
				c.then(r, r.startJob("job", c.commits, c.opts...))
				ctx, cancel := context.WithTimeout(r.Context(), time.Minute)
				defer cancel()
				if err := r.k.Idle(ctx); c.fails {
					require.ErrorContains(r, err, `has no members, and process "job" has finished by itself; if that is expected, call AwaitExit first`)
				} else {
					require.NoError(r, err)
				}
			})
		})
	}
}

func TestScopeNoticesAQuitInAGroupWithoutItsPrefix(t *testing.T) {
	t.Parallel()
	inRelayTest(t, func(r relayTest) {
		r.order()
		other := r.k.Scope(r)
		r.k = r.k.Scope(r)
		r.startJob("job", false)
		ctx, cancel := context.WithTimeout(r.Context(), time.Minute)
		defer cancel()
		require.ErrorContains(r, r.k.Idle(ctx), "has finished by itself")
		other.AwaitIdle(r)
	})
}

func TestAwaitIdleFailsIfARestartedInstanceFinishesBeforeItRejoins(t *testing.T) {
	t.Parallel()
	inRelayTest(t, func(r relayTest) {
		var hasRun atomic.Bool
		app := r.k.Go("job", func(ctx context.Context, p *fk.Process) error {
			if hasRun.Swap(true) {
				return nil
			}
			return r.run(ctx, p.Bootstrap())
		})
		r.order()
		r.k.AwaitIdle(r)
		app.Restart()
		r.order()
		ctx, cancel := context.WithTimeout(r.Context(), time.Minute)
		defer cancel()
		require.ErrorContains(r, r.k.Idle(ctx), "has finished by itself")
	})
}
