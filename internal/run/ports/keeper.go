package ports

import (
	"io"
	"net"
	"sync"
)

// Keeper holds the ports of a cluster while they have no listener. A held port refuses connections,
// and the system does not offer it to any program. A listener that asks for that very port with
// SO_REUSEADDR, as Go's do, still gets it. Only Linux supports this; elsewhere no port is held.
//
// A held port uses one descriptor in place of each listener that has closed. Only retired ports add
// to the descriptors of a running cluster. The zero value is ready, and safe for concurrent use.
type Keeper struct {
	mu      sync.Mutex
	held    map[int32][]io.Closer // has a key for each adopted port
	retired []address             // oldest first
	closed  bool
}

// address has no host if its listener takes the port on all hosts.
type address struct {
	host string
	port int32
}

// Adopt makes Keep apply to a port. Call it only for a port that Listen has chosen.
func (k *Keeper) Adopt(port int32) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.held == nil {
		k.held = map[int32][]io.Closer{}
	}
	closeAll(k.held[port])
	k.held[port] = nil
}

// IsAdopted reports whether Keep applies to a port.
func (k *Keeper) IsAdopted(port int32) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	_, adopted := k.held[port]
	return adopted
}

// Keep holds the ports of listeners that are about to close, if they are adopted.
func (k *Keeper) Keep(listeners ...*net.TCPListener) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, l := range listeners {
		held, adopted := k.held[portOf(l)]
		if !adopted || k.closed {
			continue
		}
		sharePort(l)
		if socket, err := bindOnly(l.Addr().(*net.TCPAddr).AddrPort(), true); err == nil {
			k.held[portOf(l)] = append(held, socket)
		}
	}
}

// Reopened undoes Keep for a port that has a listener again.
func (k *Keeper) Reopened(port int32) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if held := k.held[port]; held != nil {
		closeAll(held)
		k.held[port] = nil
	}
}

// Retire records that an address will get no other listener. The host "" stands for all hosts.
// With keep, the port stays adopted until maxRetired later ones have been retired.
func (k *Keeper) Retire(host string, port int32, keep bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !keep {
		k.free(port)
	}
	k.retired = append(k.retired, address{host, port})
	if len(k.retired) > maxRetired() {
		k.free(k.retired[0].port)
		k.retired = k.retired[1:]
	}
}

func maxRetired() int { return MaxHeld(256) }

// MaxHeld lowers a limit on held ports in a narrow range, where clients need the ports for their own
// connections.
func MaxHeld(limit int) int {
	first, last := dynamicRange()
	return min(limit, 1+int(last-first)/8)
}

// IsRetired reports whether an address overlaps one of the latest that were retired.
func (k *Keeper) IsRetired(host string, port int32) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, old := range k.retired {
		sharesHost := old.host == host || old.host == "" || host == ""
		if old.port == port && sharesHost {
			return true
		}
	}
	return false
}

// Close frees all ports. Keep has no effect afterwards.
func (k *Keeper) Close() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.closed = true
	for port := range k.held {
		k.free(port)
	}
}

// free requires k.mu.
func (k *Keeper) free(port int32) {
	closeAll(k.held[port])
	delete(k.held, port)
}

func closeAll(sockets []io.Closer) {
	for _, socket := range sockets {
		socket.Close()
	}
}
