package ports

import "sync"

// history records the ports that a program has used. It is safe for concurrent use.
type history struct {
	mu    sync.Mutex
	fresh []int32 // nil until it is needed; may include ports that have been used since
	old   []int32 // the claimed ports, oldest first
	used  [1 << 16]bool
}

// exclude keeps a port that the user has chosen from being chosen for another server.
func (h *history) exclude(port int32) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.used[port] = true
}

// claim records the use of a port, and reports whether it is the first.
func (h *history) claim(port int32) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.claimLocked(port)
}

func (h *history) claimLocked(port int32) bool {
	if h.used[port] {
		return false
	}
	h.used[port] = true
	h.old = append(h.old, port)
	return true
}

// next claims an unused port, or else the oldest one. The port counts as used even if another socket
// turns out to have it, so it is not tried again before all the others.
func (h *history) next() (port int32, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.fresh == nil {
		h.fresh = dynamicPorts()
	}
	for len(h.fresh) > 0 {
		port, h.fresh = h.fresh[0], h.fresh[1:]
		if h.claimLocked(port) {
			return port, true
		}
	}
	if len(h.old) == 0 {
		return 0, false
	}
	port = h.old[0]
	h.old = append(h.old[1:], port)
	return port, true
}
