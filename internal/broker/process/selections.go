package process

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Each selection is a pure function of a snapshot, and its result is sorted by name. The methods of
// Registry in this file run on the loop. TestProcessSelections compares them.
//
//	Selection   Used by                       Phases                        After StartLimit
//	Starting    waits for lag and idleness    starting, rejoining, cutOff   only cutOff
//	Newcomers   lockstep and ExpectMembers    starting, cutOff              the same
//	Restarts    static members' successors    starting, rejoining, working  none
//	Joiners     waits that have just passed   any without earlier groups    none
//	Consumers   waits for an empty group      any with that group           the same
//	Unstarted   waits for idleness            starting, ended unconnected   the same

// Starting is an application that is starting or restarting.
type Starting struct {
	Name, Scope string
	// Groups are those that it was in before and has yet to join again.
	Groups []string
	Again  bool // it has run before
}

// String describes the application for a failure message.
func (s Starting) String() string {
	if len(s.Groups) == 0 && s.Again {
		return fmt.Sprintf("process %q is restarting", s.Name)
	}
	if len(s.Groups) == 0 {
		return fmt.Sprintf("process %q is starting: it has not joined a group, fetched or produced yet", s.Name)
	}
	return fmt.Sprintf("process %q is restarting: it has not rejoined %q yet", s.Name, s.Groups)
}

// Starting returns the applications that are starting or restarting.
func (reg *Registry) Starting() []Starting {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	return reg.snapshot().starting()
}

func (s snapshot) starting() (all []Starting) {
	for _, p := range s.processes {
		switch {
		case p.phase == cutOff:
			all = append(all, Starting{p.owner.Name, p.Scope, sorted.Keys(p.groups()), true})
		case (p.phase == starting || p.phase == rejoining) && !p.overdue:
			missing := slices.DeleteFunc(sorted.Keys(p.expected), func(g string) bool { return p.joined[g] })
			all = append(all, Starting{p.owner.Name, p.Scope, missing, p.restart})
		}
	}
	sorted.Func(all, func(a, b Starting) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Unstarted is an application that has not begun, and whose earlier incarnations never connected. It is
// running, or has finished by itself without ever connecting.
type Unstarted struct {
	Name, Scope string
	HasDialed   bool
	HasFinished bool
	ServedAt    time.Time // as in transport.Owner; zero if it has never got that far
}

// Unstarted returns such applications, except those that the test stops.
func (reg *Registry) Unstarted() []Unstarted {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	return reg.snapshot().unstarted()
}

func (s snapshot) unstarted() (all []Unstarted) {
	for _, p := range s.processes {
		isStarting := p.phase == starting && !p.connectedBefore && !p.isStopping
		if !isStarting && !p.finishedUnconnected {
			continue
		}
		u := Unstarted{Name: p.owner.Name, Scope: p.Scope, HasDialed: p.owner.Connected.Load(), HasFinished: p.finishedUnconnected}
		if at := p.owner.ServedAt.Load(); at != 0 {
			u.ServedAt = time.Unix(0, at)
		}
		all = append(all, u)
	}
	sorted.Func(all, func(a, b Unstarted) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Newcomers returns the processes in a group's scope that have not begun and can be expected to.
func (reg *Registry) Newcomers(group string) []*transport.Owner {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	return reg.snapshot().newcomers(group)
}

func (s snapshot) newcomers(group string) (all []*transport.Owner) {
	for _, p := range s.processes {
		if !p.isAvailableTo(group) {
			continue
		}
		if p.phase == cutOff || (p.phase == starting && !s.isBlocked(p.owner)) {
			all = append(all, p.owner)
		}
	}
	sorted.Func(all, func(a, b *transport.Owner) int { return strings.Compare(a.FullName, b.FullName) })
	return all
}

// isAvailableTo reports whether the application runs in a group's scope, and is not being stopped.
func (p state) isAvailableTo(group string) bool {
	return strings.HasPrefix(group, p.Scope) && p.phase != ended && !p.isStopping
}

// Restarts returns until when each restarted process counts as starting, by its full name. It omits those
// that the test blocks or stops.
func (reg *Registry) Restarts() map[string]time.Time {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	return reg.snapshot().restarts()
}

func (s snapshot) restarts() map[string]time.Time {
	all := map[string]time.Time{}
	for _, p := range s.processes {
		isRunning := p.phase == starting || p.phase == rejoining || p.phase == working
		if isRunning && p.restart && !p.overdue && !p.isStopping && !s.isBlocked(p.owner) {
			all[p.owner.FullName] = p.limitAt
		}
	}
	return all
}

// Joiner is a new process that may be about to join a group.
type Joiner struct {
	*transport.Owner
	Scope   string
	Started time.Time
}

// Joiners returns the new processes of a group's scope that may be about to join it. It omits those
// that the test blocks, and those passed to Disregard.
func (reg *Registry) Joiners(group string) []Joiner {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	return reg.snapshot().joiners(group)
}

func (s snapshot) joiners(group string) (all []Joiner) {
	var members *memberStarts
	for _, p := range s.processes {
		if !p.isNewTo(group) || !p.isAvailableTo(group) {
			continue
		}
		if members == nil {
			members = s.memberStarts(group)
		}
		mayJoin := !p.hasBegun || members.include(p)
		if mayJoin && !s.isBlocked(p.owner) {
			all = append(all, Joiner{p.owner, p.Scope, p.started})
		}
	}
	sorted.Func(all, func(a, b Joiner) int { return strings.Compare(a.FullName, b.FullName) })
	return all
}

// isNewTo reports whether a group's waits still expect the first join of the process.
func (p state) isNewTo(group string) bool {
	isRuledOut := p.overdue || slices.Contains(p.disregardedBy, group) || slices.Contains(p.neverJoins, group)
	return len(p.expected) == 0 && !p.joined[group] && !isRuledOut
}

// memberStarts describes how the processes that have joined one group have started.
type memberStarts struct {
	byGroup     map[string][]*startup // those that have also joined another group
	workedFirst bool                  // one of them produced before it joined this group, or fetched before it joined any
}

func (s snapshot) memberStarts(group string) *memberStarts {
	m := &memberStarts{byGroup: map[string][]*startup{}}
	for _, p := range s.processes {
		if !p.joined[group] {
			continue
		}
		m.workedFirst = m.workedFirst || p.workedFirst || p.producedFirst[group]
		for other := range p.joined {
			if other != group {
				m.byGroup[other] = append(m.byGroup[other], p.startup)
			}
		}
	}
	return m
}

// include reports whether a member has also done all that another process has done so far. Both may
// then be instances of a service that has several groups, or that produces or fetches before it joins.
func (m *memberStarts) include(p state) bool {
	if len(p.joined) == 0 {
		return m.workedFirst
	}
	var fewest []*startup
	for group := range p.joined {
		switch candidates := m.byGroup[group]; {
		case len(candidates) == 0:
			return false
		case fewest == nil || len(candidates) < len(fewest):
			fewest = candidates
		}
	}
	return slices.ContainsFunc(fewest, p.hasOnlyGroupsOf)
}

func (p state) hasOnlyGroupsOf(other *startup) bool {
	for group := range p.joined {
		if !other.joined[group] {
			return false
		}
	}
	return true
}

// Consumer is a running application that is or was in a group.
type Consumer struct {
	Name string
	// HasJoined is false if it has restarted and has not joined any group since.
	HasJoined bool
}

// Consumers returns the applications that belong to a group and are neither paused nor held.
func (reg *Registry) Consumers(group string) []Consumer {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	return reg.snapshot().consumers(group)
}

func (s snapshot) consumers(group string) (all []Consumer) {
	for _, p := range s.processes {
		belongs := p.joined[group] || (len(p.joined) == 0 && p.expected[group])
		if belongs && p.phase != ended && !s.isBlocked(p.owner) {
			all = append(all, Consumer{p.owner.Name, p.joined[group]})
		}
	}
	sorted.Func(all, func(a, b Consumer) int { return strings.Compare(a.Name, b.Name) })
	return all
}
