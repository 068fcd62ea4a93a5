package process

import "slices"

// A service that returns nil at a record which it cannot handle leaves a group with lag and no members.
// The registry remembers such an end, because that group would otherwise count as idle.

// noteQuit records an application that has quit. It must be called while the
// application still counts as running, so that no wait sees it as neither.
func (l *Link) noteQuit() {
	l.reg.mu.Lock()
	defer l.reg.mu.Unlock()
	if l.HasQuit == nil || !l.HasQuit() || l.owner.InCleanup() {
		return
	}
	if len(l.groups()) > 0 {
		l.reg.quits = append(l.reg.quits, l)
	}
}

// forgetQuit undoes noteQuit. The caller holds Registry.mu.
func (reg *Registry) forgetQuit(l *Link) {
	reg.quits = slices.DeleteFunc(reg.quits, func(other *Link) bool { return other == l })
}

// Quitter returns the first process of a group that has finished unexpectedly.
func (reg *Registry) Quitter(group string) (name string, ok bool) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for _, l := range reg.quits {
		if l.groups()[group] && l.HasQuit() {
			return l.owner.Name, true
		}
	}
	return "", false
}
