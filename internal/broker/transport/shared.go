package transport

import (
	"net"
	"slices"
)

// Sharing lets supervised processes use the configured listeners, whose addresses they have in their
// own configuration. Both fields are required, and any goroutine may call them.
type Sharing struct {
	// Identify returns the Owner.Handle of the process that opened a connection, or nil for another
	// client. If it reports false, the connection is closed.
	Identify func(net.Conn) (handle any, ok bool)
	// BindFailed is called when a broker cannot listen on an address of a configured listener.
	BindFailed func(error)
}

// ownerOf returns the owner of a new connection, and reports whether the connection may stay.
func (l *Listener) ownerOf(nc net.Conn) (*Owner, bool) {
	if !l.shared() {
		return l.Owner, true
	}
	handle, ok := l.set.sharing.Identify(nc)
	if !ok || handle == nil {
		return nil, ok
	}
	l.set.opening.Lock()
	defer l.set.opening.Unlock()
	for _, own := range l.set.added {
		if own.Owner != nil && own.Owner.Handle == handle {
			return own.Owner, true
		}
	}
	return nil, false // the process has ended
}

func (l *Listener) shared() bool { return l.set.sharing != nil && slices.Contains(l.set.listeners, l) }

// FixedPorts reports whether the configuration chooses a port on which a broker listens.
func (ns *Servers) FixedPorts() bool {
	for _, l := range ns.listeners {
		for _, n := range ns.All() {
			if l.initial(n.ID).Bind.Port != 0 {
				return true
			}
		}
	}
	return false
}
