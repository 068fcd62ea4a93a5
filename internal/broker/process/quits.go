package process

import "maps"

// A service that returns nil at a record which it cannot handle leaves a group with lag and no members.
// The registry remembers such an end, because that group would otherwise count as idle.

// noteQuit records an application that has quit for each of its groups. It must be called while the
// application still counts as running, so that no wait sees it as neither.
func (l *Link) noteQuit() {
	l.reg.mu.Lock()
	defer l.reg.mu.Unlock()
	if l.HasQuit == nil || !l.HasQuit() || l.owner.InCleanup() {
		return
	}
	for group := range l.joined {
		l.reg.quits[group] = l
	}
}

// forgetQuit undoes noteQuit. The caller holds Registry.mu.
func (reg *Registry) forgetQuit(l *Link) {
	maps.DeleteFunc(reg.quits, func(_ string, other *Link) bool { return other == l })
}

// Quitter returns the latest process that has joined a group and then finished unexpectedly.
func (reg *Registry) Quitter(group string) (name string, ok bool) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if l := reg.quits[group]; l != nil && l.HasQuit() {
		return l.owner.Name, true
	}
	return "", false
}
