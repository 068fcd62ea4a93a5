package fakekafka

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/concurrent"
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

// client returns the first member that the name stands for, and the name by which pauses know its
// client: its client ID, or for a supervised process, its name with the prefix of its scope.
func (m *MemberHandle) client() (s MemberState, fullName string, err error) {
	named, err := m.g.lookUp(m.name)
	if err != nil {
		return s, "", err
	}
	s, fullName = named[0], named[0].ClientID
	m.g.k.core.Backend.Look(func() {
		if owner := m.g.processOf(s); owner != nil {
			fullName = owner.FullName
		}
	})
	return s, fullName, nil
}

// PauseScope selects the requests that a pause blocks.
type PauseScope int

const (
	// Everything blocks all requests, as if the process hung.
	Everything PauseScope = iota
	// GroupTraffic blocks only heartbeats, joins and commits. The client still fetches and produces,
	// like a zombie, except on a connection on which a group request is blocked. A share consumer
	// still acknowledges.
	GroupTraffic
)

// Pause blocks the requests of the member's client until Resume. The default scope is Everything.
// The session keeps ageing, so FastForward past the session timeout removes the member.
//
// A pause applies to all clients with the same client ID, or to all clients of the member's
// supervised process. It does not pass to a process that replaces the member. It ends after the test
// function returns and before cleanups run. A client that is closed in a defer is still paused and
// may block forever in LeaveGroup.
func (m *MemberHandle) Pause(scope ...PauseScope) error {
	m.g.k.helper.Helper()
	faults := m.g.k.embedded().Faults
	s, client, err := m.client()
	everything := len(scope) == 0 || len(scope) == 1 && scope[0] == Everything
	groupOnly := len(scope) == 1 && scope[0] == GroupTraffic
	switch {
	case err != nil:
	case !everything && !groupOnly:
		err = fmt.Errorf("the scope %v: pass Everything, GroupTraffic or no scope", scope)
	case s.ClientID == "":
		err = fmt.Errorf("the client of %s has no client.id, which a pause requires: set one", s.ID)
	case !m.g.k.owns(client):
		err = fmt.Errorf("a pause stops every client with the ID %q, in all scopes; give the client an ID from the scope's Name method",
			s.ClientID)
	default:
		err = faults.Pause(client, s.ClientID, m.g.id, m.name, groupOnly)
		if err = m.g.k.notePause(err, func() error { return faults.Resume(client, m.g.id, m.name) }); err == nil {
			m.noteReach(s)
		}
	}
	call := fmt.Sprintf(m.g.k.pick("Pause of member %s", "cannot pause member %s"), m.name)
	return m.g.k.reportError(call, err)
}

// noteReach records a pause that has stopped other members than the named ones, for later failures.
func (m *MemberHandle) noteReach(paused MemberState) {
	k, hint := m.g.k, ""
	k.core.Backend.Look(func() {
		co, process := k.embedded().Groups, m.g.processOf(paused)
		if process != nil && (process.Name == m.name || process.FullName == m.name) {
			return
		}
		// A whole process is expected to hang, so only its members in this group are a surprise.
		ids, why := []string{m.g.id}, fmt.Sprintf("a pause stops the whole process %q", display.Bounded(paused.ClientID))
		if process == nil {
			ids, why = co.IDs(), fmt.Sprintf("they share the client ID %q; give each client its own, or run each instance %s",
				display.Bounded(paused.ClientID), k.pick("with Go or Exec", "on an instance's address"))
		}
		reached, inGroups := 0, []string{}
		for _, id := range ids {
			s, _ := co.State(id)
			same := slices.DeleteFunc(s.Members, func(o MemberState) bool { return o.ClientID != paused.ClientID || co.OwnerOf(id, o.ID) != process })
			if reached += len(same); len(same) > 0 {
				inGroups = append(inGroups, display.Name(id))
			}
		}
		if listed, more := display.First(inGroups); reached > 1 {
			hint = fmt.Sprintf("the pause of member %s reached %d members, in group %s%s: %s",
				display.Name(m.name), reached, strings.Join(listed, ", group "), more, why)
		}
	})
	if hint != "" {
		concurrent.Store(&k.sharedPause, &hint)
	}
}

// sharedPauseHint returns what noteReach last recorded. It outlasts the pause, because the members
// that expired meanwhile may be why a later wait fails.
func (k *Cluster) sharedPauseHint() []string {
	if hint := concurrent.Load(&k.sharedPause); hint != nil {
		return []string{*hint}
	}
	return nil
}

// Resume unblocks the member's client and any client that was paused under this name. A client
// that has lost its membership continues as a zombie.
func (m *MemberHandle) Resume() error {
	m.g.k.helper.Helper()
	_, client, err := m.client()
	if err != nil { // the member may have expired during the pause
		client = m.name
	}
	err = m.g.k.embedded().Faults.Resume(m.g.k.Name(client), m.g.id, m.name)
	return m.g.k.reportError(fmt.Sprintf(m.g.k.pick("Resume of member %s", "cannot resume member %s"), m.name), err)
}

// Evict removes the member as a session timeout would, without moving the clock. Its client rejoins
// as soon as it notices, unless it is paused or the group is in [Group.Lockstep]. The members of a
// process are removed together, so the group computes one assignment without them.
func (m *MemberHandle) Evict() error {
	m.g.k.helper.Helper()
	ids, err := m.ids()
	if err == nil {
		_, err = m.g.k.embedded().Controls.Evict(m.g.id, "by the test", ids...)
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
