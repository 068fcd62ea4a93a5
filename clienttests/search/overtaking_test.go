//go:build long

package search

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// mailer sends a mail for each record. The test requires that every recipient gets one.
type mailer struct {
	mu   sync.Mutex
	sent map[string]bool
}

func (m *mailer) send(p *fakekafka.Process, r *kgo.Record) error {
	return p.Step("mail", func() error {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.sent[string(r.Value)] = true
		return nil
	})
}

func (m *mailer) scenario(w worker, input []fakekafka.Record, faults ...explore.Kind) explore.Scenario {
	return explore.Scenario{
		Options:  []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 2)},
		CoreOnly: true, MaxFailures: 1, Faults: append(faults, explore.CrashAfter),
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			m.sent = map[string]bool{}
			k.Topic("in").Produce(input...)
			app := k.Go("worker", w)
			k.Group("g").AwaitLag(t, 0)
			time.Sleep(time.Minute) // for retries
			app.Stop()
			require.Len(t, m.sent, len(input))
		},
	}
}

// recipients has a record of another partition between two of the same one, in the order in which
// a pool finishes them.
var recipients = []fakekafka.Record{fakekafka.V("ann").On(0), fakekafka.V("eve").On(1), fakekafka.V("bob").On(0)}

// pool handles the records of a poll in one goroutine per lane. It reports each finished one to done.
func (m *mailer) pool(lane func(*kgo.Record) int64, done func(context.Context, *kgo.Client, *kgo.Record) error, pace time.Duration, opts ...kgo.Opt) worker {
	return batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		lanes := map[int64][]*kgo.Record{}
		for _, r := range records {
			lanes[lane(r)] = append(lanes[lane(r)], r)
		}
		return concurrently(slices.Collect(maps.Values(lanes)), func(records []*kgo.Record) error {
			for _, r := range records {
				time.Sleep(time.Duration(perRecord(r)) * pace) // rendering the mail
				if err := m.send(p, r); err != nil {
					return err
				}
				if err := done(ctx, cl, r); err != nil {
					return err
				}
			}
			return nil
		})
	}, opts...)
}

func concurrently[T any](all []T, fn func(T) error) error {
	errs := make([]error, len(all))
	var wg sync.WaitGroup
	for i, one := range all {
		wg.Go(func() { errs[i] = fn(one) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

func perRecord(r *kgo.Record) int64    { return 2*r.Offset + int64(r.Partition) }
func perPartition(r *kgo.Record) int64 { return int64(r.Partition) }

func commitNow(ctx context.Context, cl *kgo.Client, r *kgo.Record) error {
	return cl.CommitRecords(ctx, r)
}

func markForTimer(_ context.Context, cl *kgo.Client, r *kgo.Record) error {
	cl.MarkCommitRecords(r)
	return nil
}

func requireFinding(t *testing.T, s explore.Scenario, schedule string) {
	t.Helper()
	r := explore.Search(t, s)
	require.NotEmpty(t, r.Failures, r)
	require.Equal(t, schedule, r.Failures[0].Schedule.String(), r)
	require.True(t, r.Failures[0].Confirmed, r)
}

// requireCore requires that a search passes, and returns the size of its core.
func requireCore(t *testing.T, s explore.Scenario) int {
	t.Helper()
	r := explore.Search(t, s)
	require.Empty(t, r.Failures, r)
	require.Empty(t, r.NotFired, r)
	return r.Tiers[0].Tried
}

func TestPoolWhoseFirstOvertakingCommitIsHarmless(t *testing.T) {
	t.Parallel()
	var m mailer
	const loss = "hold:worker/External/mail#1,crash-at-progress:worker/OffsetCommit/g#3"
	buggy := m.scenario(m.pool(perRecord, commitNow, time.Second, kgo.DisableAutoCommit()), recipients, explore.Stall)
	explore.Replay(t, buggy, "stall:worker/External/mail#1")
	requireFinding(t, buggy, loss)
	requireCore(t, m.scenario(m.pool(perPartition, commitNow, time.Second, kgo.DisableAutoCommit()), recipients, explore.Stall))

	// The second commit of the timer comes after 10 seconds, which is longer than one stall.
	requireFinding(t, m.scenario(m.pool(perRecord, markForTimer, 3*time.Second, kgo.AutoCommitMarks()), recipients, explore.Stall), loss)
	requireCore(t, m.scenario(m.pool(perPartition, markForTimer, 3*time.Second, kgo.AutoCommitMarks()), recipients, explore.Stall))
}

// retryQueue puts a record whose mail has failed at the end of its queue. After each success, it
// commits that record if mayCommit agrees.
func (m *mailer) retryQueue(mayCommit func(r *kgo.Record, queue []*kgo.Record) bool) worker {
	return batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for queue := slices.Clone(records); len(queue) > 0 && ctx.Err() == nil; {
			r := queue[0]
			if queue = queue[1:]; m.send(p, r) != nil {
				queue = append(queue, r)
				time.Sleep(time.Second)
			} else if len(queue) == 0 {
				return cl.CommitRecords(ctx, records...)
			} else if mayCommit(r, queue) {
				if err := cl.CommitRecords(ctx, r); err != nil {
					return err
				}
			}
		}
		return nil
	}, kgo.DisableAutoCommit())
}

var onePartition = []fakekafka.Record{fakekafka.V("ann").On(0), fakekafka.V("eve").On(0), fakekafka.V("bob").On(0)}

func TestCommitOvertakesACallThatWaitsForItsRetry(t *testing.T) {
	t.Parallel()
	var m mailer
	always := func(*kgo.Record, []*kgo.Record) bool { return true }
	requireFinding(t, m.scenario(m.retryQueue(always), onePartition, explore.DropConnection),
		"drop-connection:worker/External/mail#1,crash-at-progress:worker/OffsetCommit/g#3")

	oldest := func(r *kgo.Record, queue []*kgo.Record) bool {
		return !slices.ContainsFunc(queue, func(q *kgo.Record) bool { return q.Offset < r.Offset })
	}
	requireCore(t, m.scenario(m.retryQueue(oldest), onePartition, explore.DropConnection))
}

func TestCoreDoesNotGrowIfNoCommitOvertakes(t *testing.T) {
	t.Parallel()
	var m mailer
	inPlace := batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for _, r := range records {
			for m.send(p, r) != nil {
				if time.Sleep(time.Second); ctx.Err() != nil {
					return nil
				}
			}
			if err := cl.CommitRecords(ctx, r); err != nil {
				return err
			}
		}
		return nil
	}, kgo.DisableAutoCommit())
	s := m.scenario(inPlace, onePartition, explore.DropConnection, explore.LoseResponse, explore.Stall)
	withFollowUps := requireCore(t, s)
	s.MaxFaults = 1
	require.Equal(t, requireCore(t, s), withFollowUps)
}

// A share consumer sends its acknowledgements with a fetch, or in a request of their own.
func TestCrashAtProgressOfAShareConsumer(t *testing.T) {
	t.Parallel()
	for _, flush := range []bool{false, true} {
		var handled []int // by which incarnation
		explore.Replay(t, explore.Scenario{
			Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 1)},
			Test: func(t testing.TB, k *fakekafka.Cluster) {
				handled = nil
				app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
					cl, err := kgo.NewClient(append(kgotest.Opts(p, "worker"), kgo.ShareGroup("g"), kgo.ConsumeTopics("in"))...)
					if err != nil {
						return err
					}
					defer cl.Close()
					for ctx.Err() == nil {
						for _, r := range cl.PollFetches(ctx).Records() {
							handled = append(handled, p.Incarnation())
							if r.Ack(kgo.AckAccept); flush {
								_ = cl.FlushAcks(ctx)
							}
						}
					}
					return nil
				})
				for range 3 {
					time.Sleep(20 * time.Second)
					k.Topic("in").Produce(fakekafka.V("x"))
				}
				time.Sleep(20 * time.Second)
				app.Stop()
			},
		}, "crash-at-progress:worker/ShareAcknowledge#2")
		require.Equal(t, []int{1, 1, 2}, handled)
	}
}

func TestCrashAtProgressFollowsTheEndOfATransaction(t *testing.T) {
	t.Parallel()
	var handled []int // by which incarnation
	s := relay(func(ctx context.Context, p *fakekafka.Process) error {
		if p.Incarnation() == 1 {
			handled = nil
		}
		session, err := kgo.NewGroupTransactSession(append(kgotest.Opts(p, "worker"), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"),
			kgo.TransactionalID("relay"), kgo.DefaultProduceTopic("out"))...)
		if err != nil {
			return err
		}
		defer session.Close()
		for ctx.Err() == nil && err == nil {
			for _, r := range session.PollRecords(ctx, 1).Records() {
				handled = append(handled, p.Incarnation())
				if err = errors.Join(session.Begin(), forward(p, session.Client(), r)); err == nil {
					_, err = session.End(ctx, kgo.TryCommit)
				}
			}
		}
		return err
	}, fakekafka.InMemoryNetwork())
	explore.Replay(t, s, "crash-at-progress:worker/EndTxn#2")
	require.Equal(t, []int{1, 1, 2}, handled)
}
