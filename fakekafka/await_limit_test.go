package fakekafka_test

import (
	"cmp"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// This file tests the time that the broker itself takes, which does not count against a limit.

// heartbeatEvery makes a KIP-848 member heartbeat until the test ends. It acknowledges a new assignment
// at once, and then calls assigned with its number of topics.
func (m *manualMember) heartbeatEvery(interval time.Duration, assigned func(topics int)) {
	done := make(chan struct{})
	m.t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		var owned []kmsg.ConsumerGroupHeartbeatRequestTopic
		for {
			req := m.heartbeat(nil).(*kmsg.ConsumerGroupHeartbeatRequest)
			req.Topics, owned = owned, nil
			resp := m.Do(req).(*kmsg.ConsumerGroupHeartbeatResponse)
			if m.epoch = resp.MemberEpoch; req.Topics != nil {
				assigned(len(req.Topics))
			}
			if resp.Assignment != nil && req.Topics == nil {
				owned = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
				for _, t := range resp.Assignment.Topics {
					owned = append(owned, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: t.TopicID, Partitions: t.Partitions})
				}
				continue
			}
			select {
			case <-time.After(interval):
			case <-m.t.Context().Done():
				return
			}
		}
	}()
}

// startRegexMember starts a member with librdkafka's timings that reads "o" and "o2". It writes to
// "out" when it has both.
func startRegexMember(t *testing.T, k *fk.Cluster) {
	m := &manualMember{raw: dialRaw(t, k, "a"), protocol: "consumer", id: "a"}
	(&rawMember{raw: m.raw, software: "librdkafka"}).identify()
	m.Do(findGroup("g"))
	join := m.heartbeat(nil).(*kmsg.ConsumerGroupHeartbeatRequest)
	join.SubscribedTopicNames, join.SubscribedTopicRegex = nil, new("o2?")
	m.epoch = m.Do(join).(*kmsg.ConsumerGroupHeartbeatResponse).MemberEpoch
	m.heartbeatEvery(5*time.Second, func(topics int) {
		if topics == 2 {
			k.Topic("out").Produce(fk.V("both"))
		}
	})
	k.Group("g").AwaitOwner(t, "o", 0, "a")
}

func TestWaitsAfterATopicMatchesARegex(t *testing.T) {
	t.Parallel()
	owner := func(tb testing.TB, k *fk.Cluster) { k.Group("g").AwaitOwner(tb, "o2", 0, "a") }
	never := func(tb testing.TB, k *fk.Cluster) { k.Group("g").AwaitStable(tb, 2) }
	for name, c := range map[string]struct {
		opts   []fk.Option
		before func(*fk.Cluster)
		topic  string // "o2" by default
		wait   func(testing.TB, *fk.Cluster)
		fails  bool
		took   time.Duration
	}{
		// The regex has just been resolved. The heartbeat after the pause of 10 s resolves it again, and
		// the next one gets the assignment.
		"owner":  {wait: owner, took: 20 * time.Second},
		"stable": {wait: func(tb testing.TB, k *fk.Cluster) { k.Group("g").AwaitStable(tb, 1) }, took: 20 * time.Second},
		"output": {wait: func(tb testing.TB, k *fk.Cluster) { k.Topic("out").AwaitCount(tb, 1) }, took: 20 * time.Second},
		"skipped pause": {wait: func(tb testing.TB, k *fk.Cluster) {
			k.FastForward(10 * time.Second)
			owner(tb, k)
		}, took: 5 * time.Second},

		"something else":  {wait: never, fails: true, took: 25 * time.Second},
		"explicit limit":  {opts: []fk.Option{fk.WaitLimit(12 * time.Second)}, wait: owner, fails: true, took: 12 * time.Second},
		"no match":        {topic: "other", wait: never, fails: true, took: defaultLimit},
		"paused member":   {before: func(k *fk.Cluster) { k.Group("g").Member("a").Pause() }, wait: owner, fails: true, took: defaultLimit},
		"expected member": {before: func(k *fk.Cluster) { k.Group("g").ExpectMembers(2) }, wait: never, fails: true, took: defaultLimit},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				startRegexMember(t, k)
				if c.before != nil {
					c.before(k)
				}
				k.Topic(cmp.Or(c.topic, "o2")).Create(1)
				began := time.Now()
				text := faketb.FatalMessage(t, func(tb testing.TB) { c.wait(tb, k) })
				require.Equal(t, c.fails, text != "", text)
				require.Equal(t, c.took, time.Since(began))
			}, append(c.opts, fk.Topic("o", 1), fk.Topic("out", 1))...)
		})
	}
}

func TestWaitsDuringALongAssignmentInterval(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		opts []fk.Option
		hold bool
		took time.Duration // 0 if the wait fails at its limit
	}{
		"running clock": {took: 15 * time.Second},
		"held":          {hold: true},
		"manual clock":  {opts: []fk.Option{fk.ManualClock(time.Unix(1e9, 0))}},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				joinManualMember(t, k, "consumer", "a").heartbeatEvery(time.Second, func(int) {})
				g.AwaitStable(t, 1)
				if c.hold {
					time.Sleep(16 * time.Second)
					defer g.Hold(fk.Assign).Release()
				}
				k.Topic("o").AddPartitions(1)
				began := time.Now()
				text := faketb.FatalMessage(t, func(tb testing.TB) { g.AwaitOwner(tb, "o", 1, "a") })
				require.Equal(t, c.took == 0, text != "", text)
				require.Equal(t, cmp.Or(c.took, defaultLimit), time.Since(began))
			}, append(c.opts, fk.Topic("o", 1), fk.Config("group.consumer.assignment.interval.ms", "15000"))...)
		})
	}
}

// The process "api" never uses Kafka, so an evicted member waits for it for half of the limit.
func TestAwaitedProcessDoesNotUseUpTheLimit(t *testing.T) {
	t.Parallel()
	const limit = 8 * time.Second
	stable := func(tb testing.TB, k *fk.Cluster) { k.Group("g").AwaitStable(tb, 2) }
	for name, c := range map[string]struct {
		opts []fk.Option
		wait func(testing.TB, *fk.Cluster)
		took time.Duration
	}{
		"WaitLimit":     {[]fk.Option{fk.WaitLimit(limit)}, stable, limit/2 + limit},
		"default limit": {nil, stable, defaultLimit/2 + defaultLimit},
		"another wait": {[]fk.Option{fk.WaitLimit(limit)}, func(tb testing.TB, k *fk.Cluster) {
			k.Group("g").ExpectMembers(2)
			k.Topic("o").AwaitCount(tb, 1)
		}, limit/2 + limit},
		"context": {nil, func(tb testing.TB, k *fk.Cluster) {
			ctx, cancel := context.WithTimeout(tb.Context(), limit)
			defer cancel()
			tb.Fatal(k.Group("g").Stable(ctx, 2))
		}, limit},
		"named client": {[]fk.Option{fk.WaitLimit(limit)}, func(tb testing.TB, k *fk.Cluster) {
			k.Group("g").Admit("a")
			stable(tb, k)
		}, limit},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				g.Lockstep()
				lockstepGroup{g, k, fk.Consumer}.join("a", "b")
				g.AwaitStable(t, 2)
				k.Go("api", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil })
				g.Member("a").Evict()
				g.AwaitStable(t, 1)
				defer g.Hold(fk.Assign).Release() // the rebalance never ends
				began := time.Now()
				require.Contains(t, failure(t, func(tb testing.TB) { c.wait(tb, k) }), "wanted")
				require.Equal(t, c.took, time.Since(began))

				began = time.Now()
				failure(t, func(tb testing.TB) { k.Topic("o").AwaitCount(tb, 1) })
				require.LessOrEqual(t, time.Since(began), defaultLimit, "the next wait gets no more time")
			}, append(c.opts, fk.Topic("o", 2))...)
		})
	}
}

// otherBackend hides that a backend is the embedded one, so that it counts as a real cluster.
type otherBackend struct{ backend.Backend }

type remoteTB struct {
	testing.TB
	core.Remote
}

func TestHTTPWaitOnARealClusterIsNotExtended(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, embedded *fk.Cluster) {
		connect := func() (backend.Backend, error) { return otherBackend{core.Of(embedded).Backend}, nil }
		k, err := fk.New(core.Set(func(o *core.Options) { o.Connect = connect }))
		require.NoError(t, err)
		ctx, cancel := context.WithTimeout(t.Context(), defaultLimit)
		defer cancel()
		began := time.Now()
		failure(t, func(tb testing.TB) {
			k.Group("g").AwaitStable(remoteTB{tb, core.Remote{Limit: ctx, WithoutLimit: t.Context()}}, 1)
		})
		require.Equal(t, defaultLimit, time.Since(began))
	})
}
