package chart

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

func start(t *testing.T, partitions int, opts ...fakekafka.Option) (*fakekafka.Cluster, *fakekafka.Group) {
	t.Parallel()
	k := fakekafka.Start(t, append(opts, fakekafka.Topic("t", partitions), fakekafka.ManualClock(time.Now()))...)
	return k, k.Group("g")
}

func join(k *fakekafka.Cluster, client string) *fakekafka.ScriptedMember {
	return k.Join("g", fakekafka.Member{ClientID: client, Topics: []string{"t"}})
}

// requireCurrent checks that the chart is well formed and ends with the group's assignment.
func requireCurrent(t *testing.T, g *fakekafka.Group, c Chart) {
	t.Helper()
	want, got := map[string][]int32{}, map[string][]int32{}
	for name, owned := range g.Assignment() {
		if len(owned["t"]) > 0 {
			want[name] = slices.Sorted(slices.Values(owned["t"]))
		}
	}
	valid := func(s Span) bool {
		return s.From >= 0 && max(s.From, s.To) < len(c.Steps) && (s.To == Open || s.To > s.From)
	}
	for _, l := range c.Lanes {
		for _, p := range l.Periods {
			require.True(t, valid(p.Span), p)
			if name := c.Members[p.Member]; p.To == Open {
				got[name] = append(got[name], l.Partition)
			}
		}
	}
	require.Equal(t, want, got)
	for _, r := range c.Rebalances {
		require.True(t, valid(r.Span) && r.To != Open && r.Cause != "", r)
	}
}

func TestChartFollowsRandomMembership(t *testing.T) {
	for assignor, protocol := range map[string]fakekafka.Protocol{"range": fakekafka.Classic, "cooperative-sticky": fakekafka.Classic, "uniform": fakekafka.Consumer} {
		t.Run(assignor, func(t *testing.T) {
			k, g := start(t, 7)
			random, recorder := rand.New(rand.NewPCG(1, 2)), NewRecorder(k, "g")
			members := map[string]*fakekafka.ScriptedMember{}
			for range 60 {
				name := fmt.Sprint("w", random.IntN(4))
				switch m := members[name]; {
				case m == nil:
					members[name] = k.Join("g", fakekafka.Member{ClientID: name, Topics: []string{"t"}, Protocol: protocol, Assignors: []string{assignor}})
				case random.IntN(2) == 0:
					m.Leave()
					delete(members, name)
				default:
					m.FallSilent()
					g.Member(name).Evict()
					delete(members, name)
				}
				g.AwaitStable(t, len(members))
				requireCurrent(t, g, recorder.Chart())
			}
			require.Equal(t, Of(k), []Chart{recorder.Chart()}, "reading in pieces gives the same chart")
		})
	}
}

func TestChartShowsPauseExpiryAndCommits(t *testing.T) {
	k, g := start(t, 2)
	a := join(k, "a")
	g.AwaitStable(t, 1)
	k.On(fakekafka.OffsetCommit).Times(3).Fail(fakekafka.CoordinatorLoadInProgress)
	for range 5 {
		a.Commit("t", 1, 9)
	}
	join(k, "b")
	g.AwaitStable(t, 2)
	g.Member("b").Pause()
	k.FastForward(time.Minute)
	g.AwaitStable(t, 1)

	c := Of(k, "g")[0]
	requireCurrent(t, g, c)
	require.Equal(t, []string{"a", "b"}, c.Members)
	require.Len(t, c.Rebalances, 3)
	require.Equal(t, []int{0, 1, 1}, []int{c.Rebalances[0].Moved, c.Rebalances[1].Moved, c.Rebalances[2].Moved})
	require.Len(t, c.Marks, 4)
	require.Equal(t, 3, c.Marks[0].Count)
	require.Equal(t, []Period{{Span{c.Marks[1].Step, Open}, 1}}, c.Pauses)
	require.Equal(t, "b expired", c.Marks[3].Label)
	lane := c.Lanes[1]
	require.Equal(t, []Commit{{Step: c.Marks[0].Step, Offset: 9}}, lane.Commits)
	require.Equal(t, Span{c.Marks[3].Step, c.Rebalances[2].To}, lane.Gaps[1])
	require.InDelta(t, 45_000, c.Steps[lane.Gaps[1].From].At, 1)
}

func TestCooperativeRoundsAreOneRebalance(t *testing.T) {
	k, g := start(t, 4)
	for i, client := range []string{"a", "b"} {
		k.Join("g", fakekafka.Member{ClientID: client, Topics: []string{"t"}, Assignors: []string{"cooperative-sticky"}})
		g.AwaitStable(t, i+1)
	}
	rebalances := Of(k)[0].Rebalances
	require.Len(t, rebalances, 2)
	require.Equal(t, "b joined", rebalances[1].Cause)
	require.Equal(t, 2, rebalances[1].Moved)
}

func TestMembersWithOneClientIDGetDifferentNames(t *testing.T) {
	k, g := start(t, 2)
	join(k, "rdkafka")
	g.AwaitStable(t, 1)
	join(k, "rdkafka")
	g.AwaitStable(t, 2)
	require.Equal(t, []string{"rdkafka", "rdkafka (2)"}, Of(k)[0].Members)
}

func TestMembersOfAProcessAreNumbered(t *testing.T) {
	k, g := start(t, 2)
	app := k.Go("a", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
	join := func(client, topic string) {
		req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		req.Version, req.Group, req.MemberID, req.RebalanceTimeoutMillis = 1, "g", client+"-id", 1000
		req.SubscribedTopicNames, req.Topics = []string{topic}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		require.Zero(t, rawclient.Dial(t, app.Process().Addrs()[0], client).Do(req).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	}
	k.Topic("u").Create(1)
	g.ReloadCoordinator() // creates __consumer_offsets, as FindCoordinator would
	r := NewRecorder(k, g.ID())
	join("y", "t")
	require.Equal(t, []string{"a"}, r.Chart().Members)
	join("x", "u")
	require.Equal(t, []string{"a#2", "a#1"}, r.Chart().Members)
	require.Equal(t, Of(k), []Chart{r.Chart()})
}

func TestStaticTakeoverLeavesNoGap(t *testing.T) {
	k, g := start(t, 1)
	for _, client := range []string{"old", "new"} {
		m := k.Join("g", fakekafka.Member{ClientID: client, InstanceID: "pod-0", Topics: []string{"t"}})
		m.AwaitOwned(t, map[string][]int32{"t": {0}})
		g.AwaitStable(t, 1)
	}
	c := Of(k)[0]
	require.Equal(t, []string{"pod-0"}, c.Members)
	require.Len(t, c.Lanes[0].Periods, 1)
	require.Empty(t, c.Lanes[0].Gaps)
}

func TestLongHistoryIsTrimmed(t *testing.T) {
	k, g := start(t, 1000)
	join(k, "a")
	g.AwaitStable(t, 1)
	for range 30 {
		g.Rebalance()
		g.AwaitStable(t, 1)
	}
	c := Of(k)[0]
	requireCurrent(t, g, c)
	require.True(t, c.Truncated)
	require.LessOrEqual(t, len(c.Lanes[0].Periods), maxPeriods/1000+1)
	require.Equal(t, 31, c.Rebalances[len(c.Rebalances)-1].Number)
}

func TestOwnersSurviveTheLossOfTheirEvents(t *testing.T) {
	k, g := start(t, 2, fakekafka.MaxMemory(1<<20))
	a := join(k, "a")
	g.AwaitStable(t, 1)
	for offset := range int64(5000) {
		a.Commit("t", 0, offset)
	}
	c := Of(k)[0]
	requireCurrent(t, g, c)
	require.True(t, c.Truncated)
	commits := c.Lanes[0].Commits
	require.LessOrEqual(t, len(commits), 400)
	require.EqualValues(t, 4999, commits[len(commits)-1].Offset)
}

func TestGapsAreTheGroupsInterruptions(t *testing.T) {
	for name, m := range map[string]fakekafka.Member{
		"eager": {}, "cooperative": {Assignors: []string{"cooperative-sticky", "range"}}, "kip848": {Protocol: fakekafka.Consumer},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := fakekafka.Start(t, fakekafka.Topic("t", 4))
			g := k.Group("g")
			static := func(client, instance string) *fakekafka.ScriptedMember {
				m := m
				m.ClientID, m.InstanceID, m.Topics = client, instance, []string{"t"}
				return k.Join("g", m)
			}
			old := static("old", "pod-a")
			g.AwaitStable(t, 1)
			if m.Protocol == fakekafka.Consumer {
				old.LeaveForAWhile()
			} else {
				old.FallSilent()
			}
			static("b", "pod-b")
			static("new", "pod-a")
			g.AwaitStable(t, 2)
			var want, got []int32
			for _, in := range g.Interruptions() {
				want = append(want, in.Partition)
			}
			for _, l := range Of(k)[0].Lanes {
				for range l.Gaps {
					got = append(got, l.Partition)
				}
			}
			require.Len(t, want, 2)
			require.Equal(t, want, got)
		})
	}
}

func TestPauseOfAProcessInAScopeIsShown(t *testing.T) {
	h := newHistory("scope1-g", display.NoNumbers, time.Time{})
	h.apply(&fakekafka.Event{Group: "scope1-g", Kind: groups.EventJoined, Member: "m", ClientID: "worker"})
	for _, client := range []string{"scope2-worker", "scope1-worker"} {
		h.apply(&fakekafka.Event{Kind: fakekafka.EventPaused, ClientID: client})
	}
	require.Len(t, h.snapshot(time.Time{}).Pauses, 1)
}
