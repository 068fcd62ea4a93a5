package fakekafka

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// target returns the first member that the name stands for, and its target. A pause knows a supervised
// process by its name with the prefix of its scope. sharesID means that the member belongs to no
// process, and that another member of its group has its client ID.
func (m *MemberHandle) target() (s MemberState, t fault.Target, sharesID bool, err error) {
	t = fault.Target{Client: m.name, Group: m.g.id, Called: m.name}
	named, err := m.g.lookUp(m.name)
	if err != nil {
		return s, t, false, err
	}
	s = named[0]
	t.Client, t.Shown = s.ClientID, s.ClientID
	m.g.k.core.Backend.Look(func() {
		if owner := m.g.processOf(s); owner != nil {
			t.Client = owner.FullName
			return
		}
		group, _ := m.g.k.core.Backend.GroupState(m.g.id)
		sharesID = slices.ContainsFunc(group.Members, func(o MemberState) bool { return o.ID != s.ID && o.ClientID == s.ClientID })
	})
	return s, t, sharesID, nil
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
// The pause of a member of a supervised process applies to all clients of that process. It does not
// pass to a process that replaces the member.
//
// Any other pause applies to all clients with the member's client ID, in any group. If another member of
// the group has that ID, Everything therefore fails, and GroupTraffic blocks only the requests with
// this member's ID.
//
// A pause ends after the test function returns and before cleanups run. A client that is closed in a
// defer is still paused and may block forever in LeaveGroup.
func (m *MemberHandle) Pause(scope ...PauseScope) error {
	m.g.k.helper.Helper()
	faults := m.g.k.embedded().Faults
	s, t, sharesID, err := m.target()
	everything := len(scope) == 0 || len(scope) == 1 && scope[0] == Everything
	t.GroupOnly = len(scope) == 1 && scope[0] == GroupTraffic
	if sharesID {
		t.Member = s.ID
	}
	switch {
	case err != nil:
	case !everything && !t.GroupOnly:
		err = fmt.Errorf("the scope %v: pass Everything, GroupTraffic or no scope", scope)
	case sharesID && everything:
		err = fmt.Errorf("another member has the client ID %q, so the pause would block it too; give each client its own client.id, %s",
			display.Bounded(s.ClientID), m.g.k.pick(
				"run each with Go or Exec, or use Pause(GroupTraffic), which blocks only this member's group requests; to block them all, use Isolate",
				`run each on an instance's address, or pause with the scope "group", which blocks only this member's group requests`))
	case s.ClientID == "" && !sharesID:
		err = fmt.Errorf("the client of %s has no client.id, which a pause requires: set one", s.ID)
	case !m.g.k.owns(t.Client) && !sharesID:
		err = fmt.Errorf("a pause stops every client with the ID %q, in all scopes; give the client an ID from the scope's Name method",
			s.ClientID)
	default:
		err = m.g.k.notePause(faults.Pause(t), func() error { return faults.Resume(t) })
		if err == nil && !sharesID {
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
	s, t, _, _ := m.target() // the member may have expired during the pause
	t.Client, t.Member = m.g.k.Name(t.Client), s.ID
	err := m.g.k.embedded().Faults.Resume(t)
	return m.g.k.reportError(fmt.Sprintf(m.g.k.pick("Resume of member %s", "cannot resume member %s"), m.name), err)
}
