package fakekafka_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var randomScenarios = flag.Int("random-scenarios", long.Count(5, 50), "seeds of TestRandomScenarioRepeats")

// Each subtest is named after its seed. The bubble keeps a slow machine from reaching the limits that
// use real time, and its goroutines still race.
func TestRandomScenarioRepeats(t *testing.T) {
	t.Parallel()
	for seed := uint64(1); seed <= uint64(*randomScenarios); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				calls, first := playRandomScenario(t, seed)
				require.Contains(t, first, "worker-1")
				for range 2 {
					_, again := playRandomScenario(t, seed)
					require.Equal(t, first, again, calls)
				}
			})
		})
	}
}

// randomScenario makes random calls on a cluster with scripted members. Its choices depend only on
// the seed. It does not inspect the cluster between calls, because that would give a late effect
// time to finish.
type randomScenario struct {
	*rand.Rand
	k       *fakekafka.Cluster
	kinds   map[string][]string // for each group, the keys of memberKinds that it accepts
	members []*randomMember
	holds   []*fakekafka.Hold
	rules   []*fakekafka.FaultRule
	calls   []string
}

type randomMember struct {
	*fakekafka.ScriptedMember
	spec    fakekafka.Member
	group   *fakekafka.Group
	blocked bool // it may be paused or isolated
	left    bool
}

func pick[T any](s *randomScenario, list ...T) T { return list[s.IntN(len(list))] }

// playRandomScenario returns a scenario's calls, and its timeline and history.
func playRandomScenario(t *testing.T, seed uint64) (calls, result string) {
	tb := faketb.New(t) // many calls are invalid in the state that they find
	defer tb.End()
	s := &randomScenario{Rand: rand.New(rand.NewPCG(seed, 0)), kinds: map[string][]string{}}
	opts := []fakekafka.Option{
		fakekafka.ManualClock(startTime), fakekafka.Seed(seed), fakekafka.InMemoryNetwork(),
		fakekafka.Brokers(3), fakekafka.Topic("orders", 6), fakekafka.Topic("refunds", 3),
	}
	if s.IntN(5) == 0 {
		opts = append(opts, fakekafka.KafkaTimings())
	}
	s.k = fakekafka.Start(tb, opts...)
	for _, group := range []string{"billing", "audit"} {
		s.kinds[group] = pick(s, []string{"range"}, []string{"roundrobin"}, []string{"sticky"}, []string{"cooperative-sticky"},
			[]string{"consumer"}, []string{"consumer", "consumer range"}, []string{"consumer", "range"})
	}
	if s.IntN(2) == 0 { // any rule makes the members' requests leave the control loop
		s.k.On(fakekafka.AnyAPI).Observe(func(*fakekafka.Call) {})
		s.note("observe all requests")
	}
	s.join("billing")
	for range 40 {
		group := pick(s, "billing", "billing", "billing", "audit")
		pick(s, s.join, s.controlMember, s.controlMember, s.controlMember, s.controlGroup, s.controlGroup,
			s.controlCluster, s.block, s.unblock, s.skipTime)(group)
	}
	var out strings.Builder
	out.WriteString(s.k.Timeline())
	for _, m := range s.members {
		fmt.Fprintln(&out, m.spec.ClientID, m.ID(), m.Epoch(), m.Owned(), m.Err())
	}
	for _, e := range slices.Concat(s.k.Group("billing").History(), s.k.Group("audit").History()) {
		fmt.Fprintf(&out, "%+v\n", e)
	}
	return strings.Join(s.calls, "\n"), out.String() + tb.Errors()
}

func (s *randomScenario) note(args ...any) {
	s.calls = append(s.calls, strings.TrimSpace(fmt.Sprintln(args...)))
}

type randomCall struct {
	name string
	call func() error
}

func (s *randomScenario) callOne(subject string, calls []randomCall) {
	c := pick(s, calls...)
	s.note(subject, c.name)
	_ = c.call() // the fake test has the error
}

func (s *randomScenario) join(group string) {
	specs := make([]fakekafka.Member, 1+s.IntN(3))
	for i := range specs {
		kind := pick(s, s.kinds[group]...)
		m := memberKinds[kind]
		m.ClientID = fmt.Sprint("worker-", len(s.members)+i+1)
		m.Topics = pick(s, []string{"orders"}, []string{"orders", "refunds"})
		m.InstanceID = pick(s, "", "", "", "static-"+m.ClientID)
		if m.Protocol == fakekafka.Consumer && s.IntN(4) == 0 {
			m.Topics, m.Regex = nil, "orders|refunds"
		}
		m.ByHand = s.IntN(12) == 0
		specs[i] = m
		s.note(group, "Join", m.ClientID, kind, m.Topics, m.Regex, m.InstanceID, "by hand:", m.ByHand)
	}
	for i, m := range s.k.JoinAll(group, specs...) {
		s.members = append(s.members, &randomMember{ScriptedMember: m, spec: specs[i], group: s.k.Group(group)})
	}
}

// controlMember omits the calls that would wait for WaitLimit: a request that the test itself blocks,
// and a ComeBack that leaves the former member in the group, where FastForward would wait for it.
func (s *randomScenario) controlMember(string) {
	m := pick(s, s.members...)
	name := m.spec.ClientID
	handle := m.group.Member(name)
	calls := []randomCall{
		{"Evict", handle.Evict},
		{"Fence", handle.Fence},
		{"Pause", func() error { m.blocked = true; return handle.Pause() }},
		{"Pause group traffic", func() error { m.blocked = true; return handle.Pause(fakekafka.GroupTraffic) }},
		{"Isolate", func() error { m.blocked = true; return s.k.Broker(1 + s.IntN(3)).Isolate(name) }},
		{"Resume", handle.Resume},
		{"Admit", func() error { return m.group.Admit(name) }},
		{"FallSilent", m.FallSilent},
		{"Speak", m.Speak},
		{"RefuseRevoke", func() error { return m.RefuseRevoke(s.IntN(2) == 0) }},
	}
	if m.left || (m.spec.InstanceID != "" && m.spec.Protocol == fakekafka.Classic) {
		calls = append(calls, randomCall{"ComeBack", func() error { m.left = false; return m.ComeBack() }})
	}
	if !m.blocked && len(s.holds) == 0 {
		calls = append(calls,
			randomCall{"Leave", func() error { m.left = m.Leave() == fakekafka.NoError; return nil }},
			randomCall{"LeaveForAWhile", func() error { m.left = m.LeaveForAWhile() == fakekafka.NoError; return nil }},
			randomCall{"Commit", func() error { m.Commit("orders", s.Int32N(6), s.Int64N(10)); return nil }},
		)
		if m.spec.ByHand {
			calls = append(calls, randomCall{"Heartbeat", func() error { m.Heartbeat(); return nil }})
		}
	}
	s.callOne(name, calls)
}

func (s *randomScenario) controlGroup(group string) {
	g := s.k.Group(group)
	s.callOne(group, []randomCall{
		{"Rebalance", g.Rebalance},
		{"ReloadCoordinator", g.ReloadCoordinator},
		{"MoveCoordinator", func() error { return g.MoveCoordinator(1 + s.IntN(3)) }},
		{"Lockstep", g.Lockstep},
		{"ExpectMembers", func() error { return g.ExpectMembers(1 + s.IntN(len(s.members))) }},
		{"Stable", func() error { // the group may never reach that size, so check only once
			ctx, cancel := context.WithCancel(context.Background())
			cancel()
			return g.Stable(ctx, 1+s.IntN(len(s.members)))
		}},
	})
}

func (s *randomScenario) controlCluster(string) {
	b, refunds := s.k.Broker(1+s.IntN(3)), s.k.Topic("refunds")
	s.callOne(fmt.Sprint("broker ", b.ID(), " or topic:"), []randomCall{
		{"Restart", b.Restart},
		{"Stop", b.Stop},
		{"Kill", b.Kill},
		{"Start", b.Start},
		{"Start", b.Start}, // as often as Stop and Kill
		{"Heal", b.Heal},
		{"RestartAtNewAddress", b.RestartAtNewAddress},
		{"Remove", b.Remove},
		{"Add", func() error { return b.Add("") }},
		{"AddPartitions", func() error { return s.k.Topic(pick(s, "orders", "refunds")).AddPartitions(1) }},
		{"Delete", refunds.Delete},
		{"Create", func() error { return refunds.Create(2) }},
	})
}

// block adds a hold or a fault rule.
func (s *randomScenario) block(group string) {
	if s.IntN(3) == 0 {
		step := pick(s, fakekafka.JoinBarrier, fakekafka.Join, fakekafka.Sync, fakekafka.Assign, fakekafka.RevokeAck, fakekafka.Beat)
		s.note(group, "Hold", step)
		s.holds = append(s.holds, s.k.Group(group).Hold(step))
		return
	}
	api := pick(s, fakekafka.JoinGroup, fakekafka.SyncGroup, fakekafka.Heartbeat, fakekafka.ConsumerGroupHeartbeat)
	times := 1 + s.IntN(3)
	if s.IntN(4) == 0 {
		api = pick(s, fakekafka.LeaveGroup, fakekafka.OffsetCommit)
	}
	rule := s.k.On(api).Times(times)
	s.callOne(fmt.Sprint(api, " x", times), []randomCall{
		{"Fail", func() error { return rule.Fail(fakekafka.CoordinatorNotAvailable).Err() }},
		{"FailReply", func() error { return rule.FailReply(fakekafka.NotCoordinator).Err() }},
		{"Drop", func() error { return rule.Drop().Err() }},
		{"LoseReply", func() error { return rule.LoseReply().Err() }},
		{"Hold", func() error { s.holds = append(s.holds, rule.Hold()); return nil }},
		{"HoldReply", func() error { s.holds = append(s.holds, rule.HoldReply()); return nil }},
	})
	s.rules = append(s.rules, rule)
}

func (s *randomScenario) unblock(string) {
	switch {
	case s.IntN(3) == 0:
		s.note("ReleaseAll")
		s.k.ReleaseAll()
		s.holds = nil
		for _, m := range s.members {
			m.blocked = false
		}
	case len(s.holds) > 0:
		i := s.IntN(len(s.holds))
		s.note("Release", s.holds[i].Name())
		s.holds[i].Release()
		s.holds = slices.Delete(s.holds, i, i+1)
	case len(s.rules) > 0:
		s.note("Remove a rule")
		pick(s, s.rules...).Remove()
	}
}

func (s *randomScenario) skipTime(string) {
	d := pick(s, 100*time.Millisecond, 3*time.Second, 45*time.Second, time.Minute, 5*time.Minute)
	s.note("FastForward", d)
	_ = s.k.FastForward(d)
}
