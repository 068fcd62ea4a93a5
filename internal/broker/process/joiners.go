package process

import (
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// Joiner is a new process that may be about to join a group.
type Joiner struct {
	*transport.Owner
	Scope   string
	Started time.Time
}

// Joiners returns the new processes of a group's scope that may be about to join it, sorted by name.
// It omits those that the test blocks, and those passed to Disregard. It runs on the loop.
func (reg *Registry) Joiners(group string) (all []Joiner) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	var candidates, members []*Link
	for _, l := range reg.latest {
		isNew := len(l.expected) == 0 && !l.overdue && !slices.Contains(l.disregardedBy, group)
		switch {
		case l.joined[group]:
			members = append(members, l)
		case isNew && l.isAvailableTo(group) && !slices.Contains(l.neverJoins, group):
			candidates = append(candidates, l)
		}
	}
	for _, l := range candidates {
		mayJoin := !l.hasBegun() || slices.ContainsFunc(members, l.startsLike)
		if mayJoin && !reg.blocked(l.owner) {
			all = append(all, Joiner{l.owner, l.Scope, l.started})
		}
	}
	sorted.Func(all, func(a, b Joiner) int { return strings.Compare(a.FullName, b.FullName) })
	return all
}

// startsLike reports whether another process has also done all that this one has done so far. Both may
// then be instances of a service that has several groups, or that produces or fetches before it joins.
func (l *Link) startsLike(other *Link) bool {
	for group := range l.joined {
		if !other.joined[group] {
			return false
		}
	}
	return len(l.joined) > 0 || other.workedFirst
}

// Disregard removes a process from the Joiners of a group, until the test starts it again.
func (reg *Registry) Disregard(j Joiner, group string) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if l := reg.latest[j.Owner]; l != nil {
		l.disregardedBy = append(l.disregardedBy, group)
	}
}
