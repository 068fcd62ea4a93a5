package process

import (
	"maps"
	"sync"
)

// joinOutcomes lets a search learn which waits for a join are futile. It has its own mutex, because
// the search reads it while it holds a mutex that fault rules need.
type joinOutcomes struct {
	mu        sync.Mutex
	hasJoined map[string]bool // see Link.JoinOutcomes
}

func (o *joinOutcomes) note(group string, hasJoined bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.hasJoined == nil {
		o.hasJoined = map[string]bool{}
	}
	o.hasJoined[group] = o.hasJoined[group] || hasJoined
}

// NoteMissedJoin records that a process has used up its time to join a group.
func (reg *Registry) NoteMissedJoin(j Joiner, group string) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if l := reg.latest[j.Owner]; l != nil {
		l.outcomes.note(group, false)
	}
}

// JoinOutcomes returns true for each group that the incarnation has joined, and false for each other
// group that was passed to NoteMissedJoin.
func (l *Link) JoinOutcomes() map[string]bool {
	l.outcomes.mu.Lock()
	defer l.outcomes.mu.Unlock()
	return maps.Clone(l.outcomes.hasJoined)
}

// ExpectNoJoin removes the incarnation, but not its successors, from the Joiners of the groups.
func (l *Link) ExpectNoJoin(groups []string) {
	l.reg.mu.Lock()
	defer l.reg.mu.Unlock()
	l.neverJoins = groups
}

// Disregard removes a process from the Joiners of a group, until the test starts it again.
func (reg *Registry) Disregard(j Joiner, group string) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if l := reg.latest[j.Owner]; l != nil {
		l.disregardedBy = append(l.disregardedBy, group)
	}
}
