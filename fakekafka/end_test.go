package fakekafka_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// A client's cleanup runs before the cluster's. Blocks must be released by then, or leaving a group
// takes minutes.
func TestBlocksAreReleasedBeforeCleanups(t *testing.T) {
	tb := faketb.New(t)
	k := fakekafka.Start(tb, fakekafka.Topic("orders", 2))
	paused := k.Join("billing", fakekafka.Member{Topics: []string{"orders"}, ClientID: "paused"})
	held := k.Join("refunds", fakekafka.Member{Topics: []string{"orders"}, ClientID: "held"})
	cutOff := k.Join("stock", fakekafka.Member{Topics: []string{"orders"}, ClientID: "cut off"})
	for _, g := range []string{"billing", "refunds", "stock"} {
		k.Group(g).AwaitStable(t, 1)
	}
	left := make(chan fakekafka.ErrorCode, 3)
	tb.Cleanup(func() {
		for range 3 {
			require.Equal(t, fakekafka.NoError, <-left)
		}
	})
	require.NoError(t, k.Group("billing").Member("paused").Pause())
	hold := k.Group("refunds").Hold(fakekafka.Leave)
	require.NoError(t, k.Broker(1).Isolate("cut off"))
	for _, m := range []*fakekafka.ScriptedMember{paused, held, cutOff} {
		go func() { left <- m.Leave() }()
	}
	hold.Await(t)
	require.Equal(t, `fakekafka: at the end of the test Group("refunds").Hold(Leave) still holds: LeaveGroup v5 from "held" for group refunds. Release it`, tb.End())
}

// If the test ends with pauses or holds, a timeline row marks the end. The test did not see the
// events after it.
func TestTimelineMarksEndOfTest(t *testing.T) {
	t.Parallel()
	tb := faketb.New(t)
	k := fakekafka.Start(tb, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime))
	k.Join("billing", fakekafka.Member{Topics: []string{"orders"}, ClientID: "a"})
	b := k.Join("billing", fakekafka.Member{Topics: []string{"orders"}, ClientID: "b"})
	g := k.Group("billing")
	g.AwaitStable(t, 2)
	require.NoError(t, g.Member("b").Pause())
	g.Hold(fakekafka.Commit)
	released := g.Hold(fakekafka.JoinBarrier)
	released.Release()
	require.True(t, tb.Stops(func() { g.RequireOwner(tb, "orders", 0, "c") }))
	require.NotContains(t, tb.Errors(), "function ended")
	tb.Cleanup(func() {
		require.Equal(t, fakekafka.NoError, b.Leave()) // succeeds once the pause ends
		require.NoError(t, g.Member("a").Evict())
	})
	tb.End()
	require.Regexp(t, `after the failure above, group billing · classic protocol · range assignor
     t +epoch +member +what
   \+0.000s +the test's function ended: released the pause of b, Group\("billing"\).Hold\(Commit\)
   \+0.000s +b +resumed: end of the pause of b
   \+0.000s +2 +b \([0-9a-f]{8}…\) +left
`, strings.Join(tb.Logs(), "\n"))

	untouched := fakekafka.Start(t)
	require.NotContains(t, untouched.Timeline(), "ended")
}

func TestHoldReleasedInCleanupDoesNotFail(t *testing.T) {
	tb := faketb.New(t)
	k := fakekafka.Start(tb, fakekafka.Topic("orders", 2))
	for _, step := range []fakekafka.Step{fakekafka.JoinBarrier, fakekafka.Join} {
		hold := k.Group(string(step)).Hold(step)
		tb.Cleanup(hold.Release)
		k.Join(string(step), fakekafka.Member{Topics: []string{"orders"}})
		hold.Await(t)
	}
	require.Empty(t, tb.End())
}

// A test that is blocked by its own pause fails and continues before go test kills it.
func TestBlocksAreReleasedBeforeDeadline(t *testing.T) {
	t.Parallel()
	const margin = 2 * time.Second // the test fails this long before its deadline
	var tb *faketb.TB
	var k *fakekafka.Cluster
	for wait := time.Second; ; wait *= 4 {
		tb = faketb.New(t)
		tb.Until = time.Now().Add(wait + margin)
		k = fakekafka.Start(tb)
		require.NoError(t, k.Broker(1).Isolate("a"))
		if time.Until(tb.Until) > margin {
			break
		}
		tb.End() // a busy machine reached the margin before the isolation began
	}
	brokertest.Within(t, "a blocked client, as in a deferred Close", func() { dialRaw(t, k, "a").Do(metadataRequest()) })
	require.Contains(t, tb.Errors(), "It may be blocked by its own pauses or holds: the isolation of broker 1 from client a is in effect.")
	require.Contains(t, k.Timeline(), "  go test is about to end the test: released the isolation of broker 1 from client a\n")
	tb.End()
	require.NotContains(t, k.Timeline(), "function ended", "the isolation was already released")

	quiet := faketb.New(t)
	quiet.Until = time.Now().Add(2 * time.Second)
	fakekafka.Start(quiet)
	require.Empty(t, quiet.End())
}

// bubbleTB has the Deadline method of a *testing.T in a bubble, which panics.
type bubbleTB struct {
	*faketb.TB
	t *testing.T
}

func (b bubbleTB) Deadline() (time.Time, bool) { return b.t.Deadline() }

// Sockets would stop the bubble's clock, and the test would hang until go test kills it.
func TestStartRejectsSocketsInBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tb := bubbleTB{faketb.New(t), t}
		require.True(t, tb.Stops(func() { fakekafka.Start(tb, fakekafka.Topic("orders", 2)) }))
		require.Contains(t, tb.Errors(), "pass InMemoryNetwork() to Start")
	})
}

func TestPauseIsReleasedAtEndOfBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.InMemoryNetwork())
		m := k.Join("billing", fakekafka.Member{Topics: []string{"orders"}, ClientID: "a"})
		k.Group("billing").AwaitStable(t, 1)
		require.NoError(t, k.Group("billing").Member("a").Pause())
		began := time.Now()
		t.Cleanup(func() {
			require.Equal(t, fakekafka.NoError, m.Leave())
			require.Zero(t, time.Since(began))
		})
	})
}

// The events before a failure are printed once, and a large group does not bury them.
func TestFailureShowsTimelineOnce(t *testing.T) {
	// The wait limit also applies to Leave, so it must be virtual time.
	synctest.Test(t, func(t *testing.T) {
		tb := faketb.New(t)
		k := fakekafka.Start(tb, fakekafka.InMemoryNetwork(), fakekafka.Topic("orders", 300), fakekafka.WaitLimit(300*time.Millisecond))
		g := k.Group("billing")
		var all []fakekafka.Member
		for range 300 {
			all = append(all, fakekafka.Member{Topics: []string{"orders"}})
		}
		members := k.JoinAll("billing", all...)
		require.NoError(t, g.Stable(t.Context(), 300))
		require.True(t, tb.Stops(func() { g.AwaitStable(tb, 301) }))
		require.Contains(t, tb.Errors(), "wanted a stable group of 301 members")
		require.Contains(t, tb.Errors(), `earlier events: Group("billing").Timeline() has them all`)
		require.Contains(t, tb.Errors(), "… and 260 more")
		require.Less(t, strings.Count(tb.Errors(), "\n"), 200)
		require.Greater(t, strings.Count(g.Timeline(), "\n"), 900)
		require.NoError(t, g.Member(members[1].ID()).Evict())
		require.Equal(t, fakekafka.NoError, members[0].Leave())
		tb.End()
		logged := strings.Join(tb.Logs(), "\n")
		require.Contains(t, logged, "after the failure above, group billing")
		require.NotContains(t, logged, "group created")
	})
}

// The log omits members that leave normally after a failure. It keeps earlier events and abnormal
// exits.
func TestLeavesAfterFailureAreNotLogged(t *testing.T) {
	t.Parallel()
	for name, s := range map[string]struct {
		between func(g *fakekafka.Group, one, two *fakekafka.ScriptedMember)
		want    string
	}{
		"nothing":          {func(*fakekafka.Group, *fakekafka.ScriptedMember, *fakekafka.ScriptedMember) {}, ""},
		"a rebalance ends": {func(g *fakekafka.Group, _, _ *fakekafka.ScriptedMember) { _ = g.Rebalance() }, "rebalance"},
		"a member is evicted": {func(g *fakekafka.Group, one, _ *fakekafka.ScriptedMember) {
			_ = one.FallSilent()
			_ = g.Member("one").Evict()
		}, "evicted: by the test"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tb := faketb.New(t)
			k := fakekafka.Start(tb, fakekafka.Topic("orders", 2))
			g := k.Group("billing")
			one := k.Join("billing", fakekafka.Member{ClientID: "one", Topics: []string{"orders"}})
			two := k.Join("billing", fakekafka.Member{ClientID: "two", Topics: []string{"orders"}})
			require.NoError(t, g.Stable(t.Context(), 2))
			require.True(t, tb.Stops(func() { g.RequireOwner(tb, "orders", 0, "nobody") }))
			s.between(g, one, two)
			require.Equal(t, fakekafka.NoError, two.Leave())
			one.Leave()
			tb.End()
			logged := strings.Join(tb.Logs(), "\n")
			require.Contains(t, logged, "seed")
			if s.want == "" {
				require.NotContains(t, logged, "after the failure above")
				return
			}
			require.Contains(t, logged, "after the failure above")
			require.Contains(t, logged, s.want)
		})
	}
}

// A failure points to the test's own line.
func TestControlCallsAreHelpers(t *testing.T) {
	tb := &helperTB{TB: faketb.New(t), names: map[string]bool{}}
	k := fakekafka.Start(tb, fakekafka.Topic("orders", 1))
	_ = k.Topic("refunds").Produce(fakekafka.V("a"))
	_ = k.Group("billing").Member("nobody").Pause()
	_ = k.Group("billing").Member("nobody").Evict()
	_ = k.FastForward(-1)
	require.Empty(t, k.Broker(2).Addr())
	_ = k.Broker(2).Kill()
	k.On(fakekafka.Heartbeat).Topic("orders").Drop()
	_ = k.FetchSessions().Evict(1)
	k.Topic("refunds").EndOffset(0)
	for _, name := range []string{"TopicHandle).Produce", "MemberHandle).Pause", "MemberHandle).Evict", "Cluster).FastForward",
		"BrokerHandle).Addr", "BrokerHandle).Kill", "FaultRule).Drop", "FaultRule).add", "FetchSessions).Evict", "TopicHandle).EndOffset", "Cluster).reportError"} {
		require.True(t, tb.names[name], name)
	}
	require.Equal(t, 9, strings.Count(tb.End(), "\n")+1)
	require.NotContains(t, tb.Errors(), "it has 0")
}

// helperTB records the functions that call Helper.
type helperTB struct {
	*faketb.TB
	names map[string]bool
}

func (h *helperTB) Helper() {
	pc, _, _, _ := runtime.Caller(1)
	name := runtime.FuncForPC(pc).Name()
	h.names[name[strings.LastIndex(name, "*")+1:]] = true
}

func TestRulesWithoutAction(t *testing.T) {
	tb := faketb.New(t)
	k := fakekafka.Start(tb)
	k.On(fakekafka.Produce).Topic("orders").Times(2)
	require.Regexp(t, `^fakekafka: On\(Produce\).Topic\("orders"\).Times\(2\) has no action; add Fail, Delay, Hold, HoldReply, LoseReply, Drop, Reply or Observe; the rule is at end_test.go:\d+$`, tb.End())
}

func TestHoldFailureNamesBlockedGroup(t *testing.T) {
	tb := faketb.New(t)
	k := fakekafka.Start(tb, fakekafka.Topic("orders", 1), fakekafka.WaitLimit(10*time.Millisecond))
	g := k.Group("billing")
	barrier := g.Hold(fakekafka.JoinBarrier)
	k.Join("billing", fakekafka.Member{Topics: []string{"orders"}})
	require.NoError(t, barrier.Reached(t.Context()))
	require.True(t, tb.Stops(func() { g.Hold(fakekafka.Assign).Await(tb) }))
	require.Contains(t, tb.Errors(), "Assign is a step of groups of the consumer protocol, this one's is classic")
	require.Contains(t, tb.End(), `Group("billing").Hold(JoinBarrier) still holds: group billing. Release it`)
}

// completedTB panics in Error once done is set, like a testing.T that has completed.
type completedTB struct {
	*faketb.TB
	name string
	done bool
}

func (c *completedTB) Name() string { return c.name }

func (c *completedTB) Error(args ...any) {
	c.TB.Error(args...)
	if c.done {
		panic(fmt.Sprintf("Fail in goroutine after %s has completed", c.name))
	}
}

// A call on the cluster of a finished subtest fails the parent test. Without a parent, it panics.
func TestControlCallAfterTestEnded(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"TestOrders/sub", "TestOrders"} {
		tb := &completedTB{TB: faketb.New(t), name: name}
		k := fakekafka.Start(tb)
		require.Empty(t, tb.End())
		tb.done = true
		for what, call := range map[string]func(){
			"Rebalance of group g":     func() { _ = k.Group("g").Rebalance() },
			"Stop of broker 1":         func() { _ = k.Broker(1).Stop() },
			"On(Fetch).Drop()":         func() { k.On(fakekafka.Fetch).Drop() },
			"Leave of scripted member": func() { k.Join("g", fakekafka.Member{}).Leave() },
		} {
			msg := "the cluster is closed: it was started for " + name + ", which has ended; start it with the test that needs it"
			require.ErrorContains(t, k.Group("g").Stable(t.Context(), 1), "wanted a stable group of 1 member: "+msg)
			if name == "TestOrders" {
				require.Panics(t, call)
			} else {
				require.NotPanics(t, call)
			}
			require.Contains(t, tb.Errors(), msg)
			if name != "TestOrders" {
				require.Contains(t, tb.Errors(), what)
			}
		}
	}
}
