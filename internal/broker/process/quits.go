package process

import (
	"maps"
	"time"
)

// A service that returns nil at a record which it cannot handle leaves a group with lag and no members.
// The registry remembers such an end, because that group would otherwise count as idle.

// quit is the end of an application that has finished by itself.
type quit struct {
	link *Link
	at   time.Time
}

// noteQuit records the application's end for each of its groups. The caller holds Registry.mu.
func (l *Link) noteQuit() {
	if l.HasQuit == nil || !l.HasQuit() || l.owner.InCleanup() {
		return
	}
	for group := range l.joined {
		l.reg.quits[group] = quit{l, time.Now()}
	}
}

// forgetQuit undoes noteQuit. The caller holds Registry.mu.
func (reg *Registry) forgetQuit(l *Link) {
	maps.DeleteFunc(reg.quits, func(_ string, q quit) bool { return q.link == l })
}

// Quitter returns the latest process that has joined a group and then finished unexpectedly, if it did so
// after the group had become empty.
func (reg *Registry) Quitter(group string, emptySince time.Time) (name string, ok bool) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	q, ok := reg.quits[group]
	if !ok || q.at.Before(emptySince) || !q.link.HasQuit() {
		return "", false
	}
	return q.link.owner.Name, true
}
