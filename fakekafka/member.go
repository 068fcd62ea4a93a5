package fakekafka

import (
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Member returns the handle of a member, named by client ID, group.instance.id or member ID. Each
// call on the handle looks the name up again. The client ID is that of the member's current
// process. After a static member is replaced, Kafka still describes a classic member by its first
// client ID, which is in [MemberState].DescribedClientID.
//
// The name of a process from [Cluster.Go] or [Cluster.Exec] stands for all members that its current
// incarnation has in the group, and a call such as Evict acts on them in one step. If the name
// matches several members and one belongs to an earlier incarnation, it is ambiguous.
//
// [Group.Owner], [Group.Assignment] and a member's State describe single members, so they use
// member IDs for a process that has several.
func (g *Group) Member(name string) *MemberHandle { return &MemberHandle{g, name} }

// MemberHandle inspects and controls one member of a group, or controls the members of one process.
type MemberHandle struct {
	g    *Group
	name string
}

// State returns a snapshot of the member. It returns an error for the name of a process with
// several members, which [Group.State] lists.
func (m *MemberHandle) State() (found MemberState, err error) {
	m.g.awaitOwnMembers()
	named, err := m.g.lookUp(m.name)
	switch {
	case err != nil:
		return found, err
	case len(named) > 1:
		return found, display.AmbiguousMember(m.g.id, m.name, named, "State describes one member of a process, so use an instance ID or member ID")
	}
	return named[0], nil
}

// ids returns the member IDs that the name stands for.
func (m *MemberHandle) ids() (ids []string, err error) {
	named, err := m.g.lookUp(m.name)
	for _, s := range named {
		ids = append(ids, s.ID)
	}
	return ids, err
}

// Evict removes the member as a session timeout would, without moving the clock. Its client rejoins
// as soon as it notices, unless it is paused or the group is in [Group.Lockstep]. The members of a
// process are removed together, so the group computes one assignment without them.
func (m *MemberHandle) Evict() error {
	m.g.k.helper.Helper()
	ids, err := m.ids()
	if err == nil {
		_, err = m.g.k.embedded().Controls.Evict(m.g.id, m.g.k.audience().Requested(), ids...)
	}
	return m.g.k.reportError(m.g.k.pick("Evict of member ", "cannot evict member ")+m.name, err)
}

// Fence makes the member's next request fail as if another process had replaced it. Waits for the
// group's members or assignment return only after that request, unless the member is paused. Under
// KIP-848 a dynamic member stays in the group and rejoins, so wait for the group's full size. Its
// commits get UNKNOWN_MEMBER_ID until the coordinator accepts a heartbeat, with or without a join.
//
// A static member gets FENCED_INSTANCE_ID and keeps its place:
//   - In a classic group, only that one request fails. franz-go and sarama join again, and the waits
//     allow half of [WaitLimit] for that. Java and librdkafka report a fatal error.
//   - Under KIP-848 it cannot rejoin, because its instance ID is still taken. Restart its client, or
//     evict it. librdkafka 2.14 only repeats its heartbeat, which succeeds and ends the fence.
//
// docs/faults.md shows how to replace a static member with a second client instead.
func (m *MemberHandle) Fence() error {
	m.g.k.helper.Helper()
	ids, err := m.ids()
	if err == nil {
		err = m.g.k.embedded().Controls.Fence(m.g.id, ids...)
	}
	return m.g.k.reportError(m.g.k.pick("Fence of member ", "cannot fence member ")+m.name, err)
}
