package fault

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// Gate is where requests wait until the test lets them go. The zero value is not useful: see NewGate.
type Gate struct {
	Name    string
	in      *Injector
	mu      sync.Mutex
	open    chan struct{} // closed when the gate is open for good
	done    bool
	ever    int
	blocked []*Call // who waits now
	// ordered are the requests of scripted members among them.
	ordered []transport.Peer
}

// NewGate makes a closed gate.
func (in *Injector) NewGate(name string) *Gate {
	return &Gate{Name: name, in: in, open: make(chan struct{})}
}

// Open lets everybody go, now and later.
func (g *Gate) Open() {
	g.mu.Lock()
	if !g.done {
		g.done = true
		for _, f := range g.ordered {
			f.Wake()
		}
		close(g.open)
	}
	g.mu.Unlock()
	g.in.Scripts.AwaitIdle()
}

// Waiting are the requests that stand at the gate.
func (g *Gate) Waiting() []*Call {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Clone(g.blocked)
}

// Total is how many requests have stood at the gate.
func (g *Gate) Total() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.ever
}

func (g *Gate) enter(call *Call, f transport.Peer) (open <-chan struct{}, leave func()) {
	g.mu.Lock()
	if f.Ordered() {
		g.ordered = append(g.ordered, f)
	}
	g.blocked = append(g.blocked, call)
	g.ever++
	g.mu.Unlock()
	g.in.Loop.Notify()
	return g.open, func() {
		g.mu.Lock()
		g.ordered = slices.DeleteFunc(g.ordered, func(o transport.Peer) bool { return o == f })
		g.blocked = slices.DeleteFunc(g.blocked, func(o *Call) bool { return o == call })
		g.mu.Unlock()
		g.in.Loop.Notify()
	}
}

// wait keeps the request at a gate. The connection reads one frame ahead meanwhile, so that a client that gives up is noticed.
func (g *Gate) wait(r *transport.Request, o transport.OnDisconnect) error {
	r.Session.Blocked.Store(int32(r.Key) + 1) // before the gate tells that somebody came, or a wait that looks then finds the client still busy
	open, leave := g.enter(newCall(r), r.Peer)
	defer leave()
	defer r.Session.Blocked.End()
	defer r.Peer.Park()()
	return r.WaitFor(open, o)
}
