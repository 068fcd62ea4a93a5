//go:build long || e2e

package assertions

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

var readCommitted = kgo.FetchIsolationLevel(kgo.ReadCommitted())

// work polls and commits until ctx ends or the client is closed.
func work(ctx context.Context, cl *kgo.Client) {
	for ctx.Err() == nil {
		fetches := cl.PollFetches(ctx)
		if fetches.IsClientClosed() {
			return
		}
		_ = cl.CommitRecords(ctx, fetches.Records()...) // the tests check the commits
	}
}

func (f fixture) worker(id string, opts ...kgo.Opt) *kgo.Client {
	cl := f.consumer(id, opts...)
	go work(context.Background(), cl)
	return cl
}

func (f fixture) lagIsZero(tb testing.TB) { f.g.AwaitLag(tb, 0) }

// writeInTransaction leaves a transaction with one record open.
func writeInTransaction(ctx context.Context, cl *kgo.Client) error {
	if err := cl.BeginTransaction(); err != nil {
		return err
	}
	return cl.ProduceSync(ctx, &kgo.Record{Topic: "in"}).FirstErr()
}

func TestLagCountsWhatTheGroupCanReceive(t *testing.T) {
	// One committed record is followed by an aborted record, its marker and a record in an open
	// transaction.
	for level, want := range map[string]int64{"read_committed": 0, "read_uncommitted": 2} {
		t.Run(level, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				f.fill(1)
				producer := f.client("producer", kgo.TransactionalID("tx"))
				require.NoError(t, writeInTransaction(t.Context(), producer))
				require.NoError(t, producer.EndTransaction(t.Context(), kgo.TryAbort))
				require.NoError(t, writeInTransaction(t.Context(), producer))
				var opts []kgo.Opt
				if level == "read_committed" {
					opts = append(opts, readCommitted)
				}
				cl := f.consumer("w", opts...)
				require.Len(t, poll(cl), 1+int(want))
				f.commit(cl, 0, 1)
				f.g.RequireLag(t, want)
				require.Equal(t, want == 0, faketb.FatalMessage(t, f.k.AwaitIdle) == "")
				cl.Close()
				f.g.RequireLag(t, want)
			})
		})
	}
}

func TestTransactionDelaysWaitsOnlyWhileItsProcessCanEndIt(t *testing.T) {
	for name, stop := range map[string]func(fixture, *fakekafka.App, chan struct{}){
		"crashed":   func(_ fixture, app *fakekafka.App, _ chan struct{}) { app.Crash() },
		"committed": func(_ fixture, _ *fakekafka.App, commit chan struct{}) { close(commit) },
		"held": func(f fixture, _ *fakekafka.App, commit chan struct{}) {
			hold := f.k.On(fakekafka.EndTxn).Hold()
			close(commit)
			hold.Await(f.t)
			f.t.Cleanup(hold.Release)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				f.worker("w", readCommitted)
				f.g.AwaitFetching(t)
				written, commit := make(chan error, 1), make(chan struct{})
				app := f.k.Go("writer", func(ctx context.Context, p *fakekafka.Process) error {
					cl := f.client("tx", kgo.SeedBrokers(p.Addrs()...), kgo.TransactionalID("tx"), kgo.TransactionTimeout(10*time.Minute))
					defer cl.Close()
					written <- writeInTransaction(ctx, cl)
					select {
					case <-commit:
						return cl.EndTransaction(p.Context(), kgo.TryCommit)
					case <-ctx.Done():
						return nil
					}
				})
				require.NoError(t, <-written)
				require.Contains(t, faketb.FatalMessage(t, f.lagIsZero), `process "writer" has the transaction "tx" open`)
				require.Contains(t, faketb.FatalMessage(t, f.k.AwaitIdle), `process "writer" has the transaction "tx" open`)
				stop(f, app, commit)
				f.g.AwaitLag(t, 0)
				_, committed := f.g.Committed("in", 0)
				require.Equal(t, name == "committed", committed)
			}, fakekafka.RestartOnError()) // a cleanup closes the writer's client during its held commit
		})
	}
}

// slowWorker is a process that takes a while to start.
func (f fixture) slowWorker(startup func(incarnation int) time.Duration) *fakekafka.App {
	return f.k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
		time.Sleep(startup(p.Incarnation()))
		cl := f.consumer("w", kgo.SeedBrokers(p.Addrs()...), kgo.WithContext(p.Context()))
		defer cl.Close()
		work(ctx, cl)
		return nil
	})
}

func TestStartingProcessIsNotIdle(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		// The restart takes longer than half of WaitLimit, but the group has lag.
		app := f.slowWorker(func(incarnation int) time.Duration { return time.Duration(min(incarnation, 2)) * 4 * time.Second })
		f.k.AwaitIdle(t)
		f.g.RequireCommitted(t, "in", 0, 1)

		app.Crash()
		f.fill(1)
		require.NoError(t, app.Restart())
		f.k.AwaitIdle(t)
		f.g.RequireCommitted(t, "in", 0, 2)

		require.NoError(t, app.Restart())
		require.ErrorContains(t, f.g.LagAtMost(canceled(t), 0), `process "worker" is restarting: it has not rejoined ["g"] yet`)
		require.NoError(t, app.Stop())
		f.g.AwaitLag(t, 0)
		f.fill(1)
		f.k.AwaitIdle(t)
	})
}

func TestMemberOfARestartingProcessIsNotStable(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		app := f.slowWorker(func(int) time.Duration { return time.Second })
		f.g.AwaitStable(t, 1)
		old := f.g.State().Members[0].ID
		app.Process().Crash()
		f.g.AwaitStable(t, 1)
		require.NotEqual(t, old, f.g.State().Members[0].ID)
	})
}

func TestProcessThatNeverUsesKafkaDelaysIdleOnce(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		other := f.k.Scope(t)
		f.k.Go("web", func(ctx context.Context, _ *fakekafka.Process) error {
			<-ctx.Done()
			return nil
		})
		began := time.Now()
		other.AwaitIdle(t)
		require.Zero(t, time.Since(began), "it is not in this scope")
		f.k.AwaitIdle(t)
		f.k.AwaitIdle(t)
		require.Equal(t, 5*time.Second, time.Since(began), "half of WaitLimit")
	})
}

func TestStoppedFetchDoesNotCount(t *testing.T) {
	for name, opts := range map[string][]kgo.Opt{"with a session": nil, "without": {kgo.DisableFetchSessions()}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := start(t, 2, fakekafka.InMemoryNetwork())
				cl := f.worker("w", opts...)
				for paused, want := range map[string][]int32{"in 1": {1}, "in 0 1": {0, 1}} {
					f.g.AwaitFetching(t)
					cl.PauseFetchPartitions(map[string][]int32{"in": want})
					settle()
					require.Contains(t, faketb.FatalMessage(t, f.g.AwaitFetching), "w is not fetching "+paused+"\n")
					cl.ResumeFetchPartitions(map[string][]int32{"in": want})
				}
				f.g.AwaitFetching(t)
			})
		})
	}
}

func TestClientWithBufferedRecordsStillFetches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := start(t, 2, fakekafka.InMemoryNetwork())
		cl := f.consumer("w")
		// franz-go enables its partitions one by one. If its first fetch got records, it might not
		// have asked for the other partition yet.
		f.g.AwaitFetching(t)
		f.fill(1)
		settle()
		f.g.AwaitFetching(t)
		require.Len(t, poll(cl), 1)
	})
}

func TestUnsubscribedTopicIsNoLag(t *testing.T) {
	for name, balancer := range map[string]kgo.Opt{
		"eager": kgo.Balancers(kgo.RangeBalancer()), "cooperative": kgo.Balancers(kgo.CooperativeStickyBalancer()), "kip848": kgo.ServerSideBalancer(),
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				cl := f.worker("w", balancer, kgo.ConsumeTopics("in", "other"))
				f.fill(1)
				f.g.AwaitCommitted(t, "in", 0, 1)
				cl.PurgeTopicsFromConsuming("in")
				f.g.AwaitAssignment(t, fakekafka.Assignment{"w": {"other": {0}}})
				f.fill(1)
				f.g.AwaitLag(t, 0)
				require.Equal(t, []fakekafka.Moved{{Topic: "in", From: "w"}}, f.g.Moved())
				f.g.RequireSticky(t)
				cl.Close()
				f.g.RequireLag(t, 1) // what an empty group will read is unknown
			}, fakekafka.Topic("other", 1))
		})
	}
}

// franz-go does not put a missing topic in its subscription.
func TestMisspelledTopicOfFranzGoFails(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.worker("w", kgo.ConsumeTopics("in", "oders"))
		require.Contains(t, faketb.FatalMessage(t, f.g.AwaitFetching), `w wants the topic "oders", which does not exist, and the group does not read "orders"`)
	}, fakekafka.Topic("orders", 1), fakekafka.AutoCreateTopics(false))
}

func TestClientsOfOneProcessAreToldApart(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(2)
		f.k.Go("app", func(ctx context.Context, p *fakekafka.Process) error {
			seeds := kgo.SeedBrokers(p.Addrs()...)
			late, complete := f.worker("late", seeds, latest, kgo.ConsumerGroup("late")), f.worker("complete", seeds)
			<-ctx.Done()
			late.Close()
			complete.Close()
			return nil
		})
		f.k.Group("late").AwaitFetching(t)
		f.g.AwaitLag(t, 0)
		f.g.RequireSafeCommits(t)
		f.g.RequireNothingSkipped(t)
		require.Contains(t, faketb.FatalMessage(t, f.k.Group("late").RequireNothingSkipped), "app: in-0 is fetched from 2 on, 2 records are skipped")
	})
}

func TestClassicGroupHasTimeToNoticeADeletion(t *testing.T) {
	watchful := []kgo.Opt{
		kgo.ConsumeRegex(), kgo.MetadataMaxAge(time.Second), kgo.ConsiderMissingTopicDeletedAfter(time.Second),
	}
	for name, c := range map[string]struct {
		opts []kgo.Opt
		want map[string][]int32
	}{
		"the client reacts": {watchful, map[string][]int32{"in": {0}}},
		"it never does":     {nil, map[string][]int32{"in": {0}, "other": {0}}},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				f.worker("w", append(c.opts, kgo.ConsumeTopics("in", "other"))...)
				f.g.AwaitFetching(t)
				require.NoError(t, f.k.Topic("other").Delete())
				f.g.AwaitStable(t, 1)
				require.Equal(t, c.want, f.g.Assignment()["w"])
				f.g.AwaitFetching(t)
			}, fakekafka.Topic("other", 1))
		})
	}
}

func TestWorkerThatLeavesBeforeItFailsIsNotIdle(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
			cl := f.consumer("w", kgo.SeedBrokers(p.Addrs()...))
			defer cl.Close()
			if p.Incarnation() > 1 {
				work(ctx, cl)
				return nil
			}
			cl.PollFetches(ctx)
			cl.Close()
			time.Sleep(time.Second)
			return errors.New("the database is down")
		})
		f.g.AwaitFetching(t)
		f.fill(1)
		f.k.AwaitIdle(t)
		f.g.RequireCommitted(t, "in", 0, 1)
	}, fakekafka.RestartOnError())
}

func TestProcessMayRestartAsAStandby(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.worker("active")
		app := f.k.Go("standby", func(ctx context.Context, p *fakekafka.Process) error {
			if p.Incarnation() == 1 {
				defer f.worker("w", kgo.SeedBrokers(p.Addrs()...)).Close()
			}
			<-ctx.Done()
			return nil
		})
		f.g.AwaitStable(t, 2)
		require.NoError(t, app.Restart())
		f.fill(1)
		f.g.AwaitLag(t, 0)
		f.k.AwaitIdle(t)
	})
}

func TestOtherReaderDoesNotChangeTheIsolationLevelForGood(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		producer := f.client("producer", kgo.TransactionalID("tx"))
		require.NoError(t, writeInTransaction(t.Context(), producer))
		require.NoError(t, producer.EndTransaction(t.Context(), kgo.TryAbort))
		f.worker("kgo", readCommitted)
		f.g.AwaitLag(t, 0)
		other := f.client("kgo", kgo.ConsumeTopics("in"))
		require.Len(t, poll(other), 1)
		require.Contains(t, faketb.FatalMessage(t, f.lagIsZero), "give each consumer its own client.id")
		other.Close()
		f.g.AwaitLag(t, 0)
	})
}

func TestFencedClientIsNotStableUntilItRejoins(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.worker("w", kgo.ServerSideBalancer())
		f.g.AwaitStable(t, 1)
		rejoin := f.k.On(fakekafka.ConsumerGroupHeartbeat).When(func(c *fakekafka.Call) bool {
			return c.Request.(*kmsg.ConsumerGroupHeartbeatRequest).MemberEpoch == 0
		}).Hold()
		require.NoError(t, f.g.Member("w").Fence())
		rejoin.Await(t)
		require.ErrorContains(t, f.g.Stable(canceled(t), 1), "w was fenced and has not rejoined")
		rejoin.Release()
		f.g.AwaitStable(t, 1)
	})
}
