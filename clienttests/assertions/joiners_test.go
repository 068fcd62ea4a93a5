//go:build long || e2e

package assertions

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// overTCP returns a parallel test in real time, with a second input topic.
func overTCP(t *testing.T, opts ...fk.Option) relayTest {
	t.Parallel()
	k := fk.Start(t, append(opts, fk.Topic("orders", 1), fk.Topic("refunds", 1), fk.Topic("receipts", 1), fk.WaitLimit(time.Minute))...)
	return relayTest{t, k, k.Group("billing")}
}

var quickBeats = kgo.HeartbeatInterval(100 * time.Millisecond)

// startSlowly starts a service that first calls prepare, which may be nil, and then sleeps.
func (r relayTest) startSlowly(name string, prepare func(context.Context, *fk.Process), opts ...kgo.Opt) *fk.App {
	return r.k.Go(name, func(ctx context.Context, p *fk.Process) error {
		if prepare != nil {
			prepare(ctx, p)
		}
		time.Sleep(100 * time.Millisecond)
		return r.run(ctx, p.Bootstrap(), append(opts, quickBeats, kgo.FetchMaxWait(100*time.Millisecond))...)
	})
}

// requireCovered requires that a wait has covered b, unless the machine was too slow for the limit.
func (r relayTest) requireCovered(started time.Time, covered bool) {
	r.Helper()
	if !covered {
		require.GreaterOrEqual(r, time.Since(started), time.Second)
		require.Contains(r, r.g.Timeline(), `process "b" has not joined`)
	}
}

func (r relayTest) hasMember(name string) bool {
	for _, m := range r.g.State().Members {
		if m.ClientID == name {
			return true
		}
	}
	return false
}

func idle(ctx context.Context, _ *fk.Process) error {
	<-ctx.Done()
	return nil
}

func produceReceipt(ctx context.Context, p *fk.Process) {
	cl, _ := kgo.NewClient(kgo.SeedBrokers(p.Bootstrap()))
	defer cl.Close()
	cl.ProduceSync(ctx, &kgo.Record{Topic: "receipts"})
}

func TestWaitsCoverAStartingProcess(t *testing.T) {
	t.Parallel()
	for name, protocol := range map[string]kgo.Opt{"classic": kgo.Balancers(kgo.RangeBalancer()), "KIP-848": kgo.ServerSideBalancer()} {
		scaleOut := func(t *testing.T) (relayTest, time.Time) {
			r := overTCP(t)
			r.startSlowly("a", nil, protocol)
			r.g.AwaitFetching(t)
			r.k.Topic("refunds").Produce(fk.V("refund"))
			started := time.Now()
			r.startSlowly("b", nil, protocol, kgo.ConsumeTopics("orders", "refunds"))
			return r, started
		}
		t.Run(name+"/lag", func(t *testing.T) {
			r, started := scaleOut(t)
			r.g.AwaitLag(t, 0)
			r.requireCovered(started, len(r.k.Topic("receipts").Records()) > 0)
		})
		t.Run(name+"/fetching", func(t *testing.T) {
			r, started := scaleOut(t)
			r.g.AwaitFetching(t)
			r.requireCovered(started, len(r.g.Assignment()["b"]["refunds"]) == 1)
		})
		for wait, await := range map[string]func(relayTest){
			"stable": func(r relayTest) { r.g.AwaitStable(r, 1) },
			"lag":    func(r relayTest) { r.g.AwaitLag(r, 0) },
		} {
			t.Run(name+"/static/"+wait, func(t *testing.T) {
				r := overTCP(t)
				a := r.start("a", protocol, kgo.InstanceID("pod"))
				r.g.AwaitStable(t, 1)
				a.Stop()
				started := time.Now()
				r.startSlowly("b", nil, protocol, kgo.InstanceID("pod"))
				await(r)
				r.requireCovered(started, r.hasMember("b"))
			})
		}
	}
}

func TestWaitCoversAProcessThatStartsAsAMemberDid(t *testing.T) {
	t.Parallel()
	for name, opts := range map[string][]kgo.Opt{"produces": nil, "joins another group": {kgo.ConsumerGroup("audit"), kgo.ConsumeTopics("refunds"), quickBeats}} {
		t.Run(name, func(t *testing.T) {
			r := overTCP(t)
			prepare := func(ctx context.Context, p *fk.Process) {
				cl, _ := kgo.NewClient(append(opts, kgo.SeedBrokers(p.Bootstrap()))...)
				context.AfterFunc(ctx, cl.Close)
				cl.ProduceSync(ctx, &kgo.Record{Topic: "receipts"})
			}
			r.startSlowly("a", prepare)
			r.g.AwaitFetching(t)
			started := time.Now()
			r.startSlowly("b", prepare)
			r.g.AwaitLag(t, 0)
			r.requireCovered(started, r.hasMember("b"))
		})
	}
}

// A client produces and joins concurrently, so two instances of a service can do that in either order.
func TestWaitCoversAProcessThatProducesBeforeItJoinsAnotherGroup(t *testing.T) {
	r := overTCP(t)
	joined := make(chan struct{})
	r.startSlowly("a", func(ctx context.Context, p *fk.Process) {
		cl, _ := kgo.NewClient(kgo.SeedBrokers(p.Bootstrap()), kgo.ConsumerGroup("audit"), kgo.ConsumeTopics("refunds"),
			kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { close(joined) }))
		context.AfterFunc(ctx, cl.Close)
		<-joined
		produceReceipt(ctx, p)
	})
	r.g.AwaitFetching(t)
	started := time.Now()
	r.startSlowly("b", produceReceipt)
	r.g.AwaitLag(t, 0)
	r.requireCovered(started, r.hasMember("b"))
}

// A wait that lasts longer can hide a commit that precedes its result.
func TestWaitIgnoresAProducerIfMembersHaveOnlyFetchedForAnotherGroup(t *testing.T) {
	r := overTCP(t)
	r.k.Topic("refunds").Produce(fk.V("refund"))
	r.startSlowly("a", func(ctx context.Context, p *fk.Process) {
		cl, _ := kgo.NewClient(kgo.SeedBrokers(p.Bootstrap()), kgo.ConsumerGroup("audit"), kgo.ConsumeTopics("refunds"))
		context.AfterFunc(ctx, cl.Close)
		cl.PollFetches(ctx)
	})
	r.g.AwaitFetching(t)
	r.k.Go("producer", func(ctx context.Context, p *fk.Process) error {
		produceReceipt(ctx, p)
		return idle(ctx, p)
	})
	r.k.Topic("receipts").AwaitCount(t, 1)
	r.g.AwaitLag(t, 0)
	require.NotContains(t, r.g.Timeline(), `process "producer" has not joined`)
}

func TestWaitPassesWithoutAProcessThatNeverJoins(t *testing.T) {
	r := overTCP(t)
	// A real client's next request could be unread when a short wait ends.
	r.k.Join("billing", fk.Member{Topics: []string{"orders"}})
	r.scope().k.Go("foreign", idle)
	r.k.Go("b", idle)
	r.g.RequireLag(t, 0)
	r.g.AwaitStable(t, 1)
	require.NotContains(t, r.g.Timeline(), "time limit")

	require.NoError(t, r.noLag(canceled(t)))
	require.Empty(t, r.message(100*time.Millisecond, r.noLag))
	r.g.AwaitLag(t, 0)
	r.g.AwaitLag(t, 0)
	require.Equal(t, 1, strings.Count(r.g.Timeline(), `after 1s, although process "b" has not joined group billing`))
	require.NotContains(t, r.g.Timeline(), "foreign")
}

func TestAwaitFetchingPassesWithoutAProcessThatNeverJoins(t *testing.T) {
	r := overTCP(t)
	r.start("a")
	r.g.AwaitFetching(t)
	r.k.Go("b", idle)
	r.g.AwaitFetching(t)
	require.Contains(t, r.g.Timeline(), `after 1s, although process "b" has not joined group billing`)
}

func TestOnlyTheTestsRestartRenewsTheTimeToJoin(t *testing.T) {
	r := overTCP(t, fk.RestartOnError())
	r.start("a")
	r.g.AwaitFetching(t)
	b := r.k.Go("b", func(context.Context, *fk.Process) error { return errors.New("bad setting") })
	for starts := 1; starts <= 2; starts++ {
		r.g.AwaitFetching(t)
		r.g.AwaitLag(t, 0)
		require.Equal(t, starts, strings.Count(r.g.Timeline(), "time limit"))
		b.Restart()
	}
}

func TestWaitPassesIfTheTestHoldsAJoin(t *testing.T) {
	t.Parallel()
	for name, hold := range map[string]func(*fk.Group){
		"join":     func(g *fk.Group) { g.Hold(fk.Join) },
		"barrier":  func(g *fk.Group) { g.Hold(fk.JoinBarrier) },
		"sync":     func(g *fk.Group) { g.Hold(fk.Sync) },
		"pause":    func(g *fk.Group) { g.Member("a").Pause() },
		"expected": func(g *fk.Group) { g.ExpectMembers(3) },
		"lockstep": func(g *fk.Group) { g.Lockstep() },
	} {
		t.Run(name, func(t *testing.T) {
			r := overTCP(t)
			defer r.k.ReleaseAll()
			defer r.start("a", quickBeats).Crash()
			r.g.AwaitFetching(t)
			r.k.Topic("refunds").Produce(fk.V("refund"))
			hold(r.g)
			ctx := &watchedContext{Context: t.Context(), blocked: make(chan struct{}, 1)}
			b := r.startSlowly("b", func(stop context.Context, _ *fk.Process) {
				select {
				case <-ctx.blocked:
				case <-stop.Done():
				}
			}, kgo.ConsumeTopics("refunds"))
			defer b.Crash() // a stop would wait for its join
			require.NoError(t, r.noLag(ctx))
			require.Empty(t, r.k.Topic("receipts").Records())
		})
	}
}

// watchedContext reports when a wait blocks, which is after its first check.
type watchedContext struct {
	context.Context
	blocked chan struct{}
}

func (c *watchedContext) Done() <-chan struct{} {
	select {
	case c.blocked <- struct{}{}:
	default:
	}
	return c.Context.Done()
}

func TestWaitInABubbleCoversAProcessUntilItBlocks(t *testing.T) {
	t.Parallel()
	inRelayTest(t, func(r relayTest) {
		r.start("a")
		r.g.AwaitFetching(r)
		r.k.Topic("refunds").Produce(fk.V("refund"))
		r.start("b", kgo.ConsumeTopics("orders", "refunds"))
		r.g.AwaitLag(r, 0)
		require.Len(r, r.k.Topic("receipts").Records(), 1)

		before := time.Now()
		r.startSlowly("c", nil)
		r.g.AwaitLag(r, 0)
		require.Zero(r, time.Since(before))
		require.NotContains(r, r.g.Timeline(), "time limit")
	}, fk.Topic("refunds", 1))
}
