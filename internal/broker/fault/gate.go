package fault

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Gate blocks requests until the test opens it. Create one with NewGate.
type Gate struct {
	Name       string
	in         *Injector
	mu         sync.Mutex
	open       chan struct{} // closed by Open
	done       bool
	total      int
	newestConn uint64  // the highest ID of a connection that has reached it
	blocked    []*Call // the requests that are waiting now
	// ordered holds the peers of the waiting requests of scripted members.
	ordered []transport.Peer
}

// NewGate returns a closed gate.
func (in *Injector) NewGate(name string) *Gate {
	return &Gate{Name: name, in: in, open: make(chan struct{})}
}

// Open releases the waiting requests and lets all later ones pass.
// The caller must then wait for the scripted members.
func (g *Gate) Open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.done {
		g.done = true
		for _, f := range g.ordered {
			f.Wake()
		}
		close(g.open)
	}
}

// Waiting returns the requests that are blocked at the gate, except those that were discarded.
func (g *Gate) Waiting() []*Call {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(g.blocked), func(c *Call) bool { return concurrent.Closed(c.Peer.Done()) })
}

// Total returns the number of requests that have ever reached the gate.
func (g *Gate) Total() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.total
}

// wasReachedAfter reports whether a connection with a higher ID than conn has reached the gate.
func (g *Gate) wasReachedAfter(conn uint64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.newestConn > conn
}

func (g *Gate) enter(call *Call, f transport.Peer) (open <-chan struct{}, leave func()) {
	g.mu.Lock()
	if f.Ordered() {
		g.ordered = append(g.ordered, f)
	}
	g.blocked = append(g.blocked, call)
	g.total++
	g.newestConn = max(g.newestConn, call.Session.ID)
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

// wait blocks a request until the gate opens. With DropRequest, the connection reads one frame
// ahead meanwhile to detect a disconnect.
func (g *Gate) wait(r *transport.Request, o transport.OnDisconnect) error {
	g.in.affected.note(r)
	// Set this before enter notifies the waits, or they would see the client as still busy.
	r.Session.Blocked.Begin(r.Key, transactionalIDs(r.Body))
	r.Peer.Waits(transport.ForTest, g.open)
	defer r.Peer.Continues()
	g.in.Groups.Blocked(r)
	r.NoteDelay(transport.Delay{Kind: transport.ByRule, Name: g.Name})
	defer r.EndDelay()
	open, leave := g.enter(newCall(r), r.Peer)
	defer leave()
	defer r.Session.Blocked.End()
	if !concurrent.Closed(open) { // a scripted request that need not wait keeps its turn
		defer r.Peer.Park()()
	}
	return r.WaitFor(transport.ForTest, open, o)
}
