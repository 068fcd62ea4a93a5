package coordinator

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/lockstep"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// In lockstep, a group grows only when the test asks for a size. A gate in front of the group's
// shard keeps all other joins out, so the protocols know nothing of it. This file has the test's
// side, lockstep_wait.go what a waiting client sees, and lockstep_admit.go how it enters.

// gate keeps the joins of non-members out of one group. It survives a move of the coordinator.
type gate struct {
	group   string
	settled func() bool // the group has finished its last rebalance

	waits    []int // the sizes that the waits in progress ask for
	expected int   // the size that ExpectMembers asks for until the next admission, or 0
	// asked is the latest size that the test asked for since the last wait passed, and askedAt
	// is when it first did. A test that polls with short waits does not restart that time.
	asked   int
	askedAt time.Time

	candidates []*candidate // in order of arrival
	entering   []*candidate // admitted, in order of client ID; see admit
	enterBy    time.Time    // when entering no longer waits for a client's second JoinGroup

	timer   *time.Timer // wakes the loop at wakesAt
	wakesAt time.Time
}

// size returns the number of members that the test asks for, or 0.
func (g *gate) size() int { return slices.Max(append([]int{g.expected}, g.waits...)) }

func (g *gate) ask(size int) {
	if g.asked != size {
		g.asked, g.askedAt = size, time.Now()
	}
}

// Lockstep puts a group in lockstep until EndLockstep. The group need not exist. settled runs on
// the loop, and reports whether the group may admit members.
func (co *Groups) Lockstep(group string, settled func() bool) error {
	return co.Control(group, func(now time.Time, s *groups.Shard) (groups.Effects, error) {
		if err := co.checkLockstepProtocol(group); err != nil || co.gates[group] != nil {
			return groups.Effects{}, err
		}
		g := &gate{group: group, settled: settled}
		co.gates[group] = g
		// The gate takes over an earlier ExpectMembers, unless members have entered and wait for more.
		if _, started := s.Expecting(group); started || co.expected[group].Missed != "" {
			return groups.Effects{}, nil
		}
		g.expected = co.expected[group].N
		delete(co.expected, group)
		return s.ExpectMembers(now, group, 0, 0), nil
	})
}

func (co *Groups) checkLockstepProtocol(group string) error {
	if s, _ := co.State(group); s.Protocol == "share" || s.Protocol == "streams" {
		return fmt.Errorf("lockstep supports only classic and KIP-848 groups, and this is a %s group%s", s.Protocol, co.Audience.Pick("; use ExpectMembers", ""))
	}
	return nil
}

// CheckLockstep returns an error if a group that was put in lockstep has turned out to be of a kind
// that does not support it. It runs on the loop.
func (co *Groups) CheckLockstep(group string) error {
	if !co.InLockstep(group) {
		return nil
	}
	return co.checkLockstepProtocol(group)
}

// InLockstep reports whether a group is in lockstep. It runs on the loop.
func (co *Groups) InLockstep(group string) bool { return co.gates[group] != nil }

// groupConfig implements groups.Config.GroupConfig.
func (co *Groups) groupConfig(group, name string) (string, bool) {
	if name == lockstep.Config {
		return "", co.InLockstep(group)
	}
	return co.Meta.Configs.GroupSetting(group, name)
}

// EndLockstep opens the gates of the selected groups.
func (co *Groups) EndLockstep(selected func(group string) bool) {
	co.Loop.Do(func() {
		for _, group := range sorted.Keys(co.gates) {
			if g := co.gates[group]; selected(group) {
				delete(co.gates, group)
				co.open(g)
			}
		}
	})
}

// Admit lets a group in lockstep grow to n members, until the returned function is called. It
// replaces an ExpectMembers. For other groups it does nothing.
func (co *Groups) Admit(group string, n int) (end func()) {
	var g *gate
	co.Loop.Do(func() {
		if g = co.gates[group]; g != nil {
			g.waits, g.expected = append(g.waits, n), 0
			g.ask(n)
		}
	})
	if g == nil {
		return func() {}
	}
	return func() {
		co.Loop.Do(func() {
			i := slices.Index(g.waits, n)
			g.waits = slices.Delete(g.waits, i, i+1)
		})
	}
}

// Waiting is a client that lockstep keeps out of a group.
type Waiting struct {
	Client  string
	Returns bool // it was a member, and did not ask to leave
}

// WaitingToJoin returns the clients that lockstep keeps out of a group, in the order in which it
// would admit them. It omits paused ones. It runs on the loop.
func (co *Groups) WaitingToJoin(group string) (all []Waiting) {
	if g := co.gates[group]; g != nil {
		for _, c := range slices.Concat(g.entering, g.eligible()) {
			all = append(all, Waiting{c.client.ClientID(), c.returns})
		}
	}
	return all
}

// Departed reports whether a dynamic member of a group in lockstep has closed its connection by
// itself. Its LeaveGroup may still be on its way, or may never come. It runs on the loop.
func (co *Groups) Departed(group string, m groups.MemberState) bool {
	client, ok := co.clients[memberKey{group, m.ID}].(*connClient)
	if !ok || !co.InLockstep(group) || m.InstanceID != "" || client.paused() || client.crashed() {
		return false
	}
	return client.conn.DroppedAt().IsZero() && (!client.conn.IsOpen() || client.conn.Abandoned())
}

// LockstepGroups returns the sorted IDs of the groups in lockstep. It runs on the loop.
func (co *Groups) LockstepGroups() []string { return sorted.Keys(co.gates) }

// KeepsOut reports whether lockstep keeps a client out of a group. It runs on the loop.
func (co *Groups) KeepsOut(group string, client MemberClient) bool {
	g := co.gates[group]
	return g != nil && candidateOf(g.candidates, client) != nil
}

// Withdraw forgets a client that lockstep keeps out of a group, and reports whether it did. It runs
// on the loop.
func (co *Groups) Withdraw(group string, client MemberClient) bool {
	g := co.gates[group]
	if !co.KeepsOut(group, client) {
		return false
	}
	c := candidateOf(g.candidates, client)
	g.candidates = slices.DeleteFunc(g.candidates, func(other *candidate) bool { return other == c })
	if c.join != nil {
		c.reject(wire.NotCoordinator)
	}
	return true
}
