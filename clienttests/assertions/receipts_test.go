//go:build long || e2e

package assertions

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// franz-go closes its fetch connection before it calls the revoke callback.
func TestRecordThatArrivesDuringARevokeIsSkipped(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		cl := f.consumer("w1", latest, kgo.FetchMaxWait(time.Minute), kgo.OnPartitionsRevoked(func(context.Context, *kgo.Client, map[string][]int32) {
			if t.Context().Err() == nil {
				synctest.Wait()
				f.fill(1)
			}
		}))
		for range 3 {
			f.g.AwaitFetching(t)
			require.NoError(t, f.g.Rebalance())
			require.Empty(t, poll(cl))
		}
		require.Len(t, f.g.Skipped(), 3)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireNothingSkipped), "1 record is skipped: the group was never sent offset 2,")
	})
}

// franz-go discards the records that it has buffered when it loses their partition.
func TestBufferedRecordsAreNotReceived(t *testing.T) {
	for _, polled := range []int{0, 2, 3} {
		inBubble(t, func(t *testing.T, f fixture) {
			cl := f.consumer("w1", append(kgotest.Opts(f.k, "w1"), latest)...)
			f.g.AwaitFetching(t)
			f.fill(1)
			require.Len(t, poll(cl), 1)
			require.NoError(t, f.k.Topic("in").Produce(fakekafka.V("a"), fakekafka.V("b"), fakekafka.V("c")))
			synctest.Wait()
			// Without this rule, the next fetch would be evidence as well.
			silence := f.k.On(fakekafka.Fetch).Drop()
			if polled > 0 {
				require.Equal(t, polled, cl.PollRecords(t.Context(), polled).NumRecords())
			}
			require.NoError(t, f.g.Rebalance())
			time.Sleep(2 * time.Second)
			silence.Remove()
			require.Empty(t, poll(cl))
			f.g.AwaitFetching(t)
			if polled == 3 {
				f.g.RequireNothingSkipped(t)
				return
			}
			want := map[int]string{0: "cannot check offsets 1-3 of in-0", 2: "cannot check offset 3 of in-0"}[polled]
			require.Contains(t, faketb.FatalMessage(t, f.g.RequireNothingSkipped), want)
		})
	}
}

func TestPollsOfAnotherGroupWithTheSameOptionsAreNoEvidence(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		opts := kgotest.Opts(f.k, "w1")
		f.fill(2)
		other := f.consumer("", append(opts, kgo.ClientID("other"), kgo.ConsumerGroup("other"))...)
		f.consumer("w1", append(opts, latest)...)
		require.Len(t, poll(other), 2)
		f.g.AwaitFetching(t)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireNothingSkipped), "never sent offsets 0-1")
	})
}

func TestNothingSkippedWaitsForTheFetchAfterASeekBack(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(2)
		cl := f.consumer("w1", latest)
		f.g.AwaitFetching(t)
		f.fill(1)
		require.Len(t, poll(cl), 1)
		f.k.Broker(1).Latency(50 * time.Millisecond)
		cl.SetOffsets(map[string]map[int32]kgo.EpochOffset{"in": {0: {Epoch: -1, Offset: 0}}})
		require.Equal(t, 3, cl.PollFetches(t.Context()).NumRecords())
		began := time.Now()
		f.g.RequireNothingSkipped(t)
		require.Less(t, time.Since(began), time.Second)
	})
}

func TestRemovedMemberAndItsSuccessorHandleARecord(t *testing.T) {
	t.Parallel()
	for name, consume := range consumeFuncs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := start(t, 1)
			f.fill(2)
			stuck, proceed, done := make(chan struct{}), make(chan struct{}), make(chan struct{})
			release := sync.OnceFunc(func() { close(proceed) })
			defer release()
			slow := f.k.Go("slow", func(ctx context.Context, p *fakekafka.Process) error {
				return consume(ctx, p, func(offset int64) {
					if offset == 2 {
						close(stuck)
						<-proceed
						defer close(done)
					}
					f.g.MarkHandled("in", 0, offset)
				})
			})
			f.g.AwaitLag(t, 0)
			f.g.RequireHandledOnce(t)

			f.fill(1)
			<-stuck
			require.NoError(t, f.g.Member("slow").Pause())
			require.NoError(t, f.g.Member("slow").Evict())
			f.k.Go("successor", func(ctx context.Context, p *fakekafka.Process) error {
				return consume(ctx, p, func(offset int64) { f.g.MarkHandled("in", 0, offset) })
			})
			f.g.AwaitLag(t, 0)
			release()
			<-done
			slow.Crash()
			f.g.RequireHandled(t)
			f.g.RequireNoDoubleOwner(t)
			require.Regexp(t, `found: \+\d+\.\d+s in-0: offset 2 handled more than once\n`, faketb.FatalMessage(t, f.g.RequireHandledOnce))
		})
	}
}

func TestHandledOnceNeedsReports(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireHandledOnce), "no such group")
		f.fill(1)
		require.Len(t, poll(f.consumer("w1")), 1)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireHandledOnce), "cannot check in-0")
		f.g.MarkHandled("in", 0, 0)
		f.g.RequireHandledOnce(t)
	})
}
