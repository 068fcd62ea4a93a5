package process

// An instance of the HTTP API runs outside the supervisor, so the test reports its stops and starts.
// It keeps its incarnation across them, because a service is usually configured with one address.

// Stopped ends a stop after the instance's clients have closed. The waits then ignore the instance
// until it joins a group, or until StartAgain.
func (l *Link) Stopped() {
	l.Drain()           // some clients close without waiting for the response to their leave
	if !l.connected() { // otherwise a live client may yet commit its transactions
		l.owner.Stops.Add(1)
	}
	l.EndStop()
	l.reg.mu.Lock()
	l.limit.Stop()
	if l.beforeStop == nil || len(l.joined) > 0 {
		l.beforeStop = &Link{owner: l.owner, startup: l.startup}
	}
	l.expected, l.joined, l.overdue = nil, map[string]bool{}, true
	l.owner.Working.Store(false)
	l.owner.Produced.Store(false)
	l.reg.mu.Unlock()
	l.reg.Loop.Notify()
}

// StartAgain treats a stopped instance as restarting. It does nothing if the instance has not
// stopped, or has been at work since.
func (l *Link) StartAgain() {
	l.reg.mu.Lock()
	previous, atWork := l.beforeStop, l.hasBegun()
	l.beforeStop = nil
	l.reg.mu.Unlock()
	if previous == nil || atWork {
		return
	}
	if !l.connected() { // otherwise its members and transactions may belong to a live client
		l.owner.Restarts.Add(1)
		l.makeWay()
	}
	s := previous.Supervision
	s.Restarts++
	l.Supervise(previous, s)
}

// KeepPorts makes the cluster hold the instance's ports after its crash. Its clients run in another
// program, so the crash does not end them.
func (l *Link) KeepPorts() { l.listener.KeepPorts.Store(true) }
