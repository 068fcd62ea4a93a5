package broker

import (
	"slices"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
)

// Gate is where requests wait until the test lets them go. The zero value is not useful: see NewGate.
type Gate struct {
	Name  string
	in    *injector
	mu    sync.Mutex
	open  chan struct{} // closed when the gate is open for good
	done  bool
	ever  int
	stood []*Call // who waits now
	// ordered are the requests of scripted members among them.
	ordered []peer
}

// NewGate makes a closed gate.
func (in *injector) NewGate(name string) *Gate {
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
	return slices.Clone(g.stood)
}

// Ever is how many requests have stood at the gate.
func (g *Gate) Ever() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.ever
}

func (g *Gate) enter(call *Call, f peer) (open <-chan struct{}, leave func()) {
	g.mu.Lock()
	if f.Ordered() {
		g.ordered = append(g.ordered, f)
	}
	g.stood = append(g.stood, call)
	g.ever++
	g.mu.Unlock()
	g.in.Loop.Notify()
	return g.open, func() {
		g.mu.Lock()
		g.ordered = slices.DeleteFunc(g.ordered, func(o peer) bool { return o == f })
		g.stood = slices.DeleteFunc(g.stood, func(o *Call) bool { return o == call })
		g.mu.Unlock()
		g.in.Loop.Notify()
	}
}

// orphan says what becomes of a waiting request when its client ends the connection.
type orphan bool

const (
	// sent: the request has been sent and takes effect all the same, as in Kafka.
	sent orphan = true
	// unhandled: it is dropped. The client's process or network is what hangs; it never got here.
	unhandled orphan = false
)

// wait keeps the request at a gate. The connection reads one frame ahead meanwhile, so that a client that gives up is noticed.
func (g *Gate) wait(r *request, o orphan) error {
	r.session.standing.Store(int32(r.key) + 1) // before the gate tells that somebody came, or a wait that looks then finds the client still busy
	open, leave := g.enter(newCall(r), r.peer)
	defer leave()
	defer r.session.standing.Store(0)
	defer r.peer.Park()()
	return r.waitFor(open, o)
}

// sleep waits for d of real time.
func (r *request) sleep(d time.Duration) error {
	over := make(chan struct{})
	t := time.AfterFunc(d, func() { close(over) })
	defer t.Stop()
	defer r.peer.Park()()
	return r.waitFor(over, sent)
}

func (r *request) waitFor(ready <-chan struct{}, o orphan) error {
	select {
	case <-ready:
		return nil
	default:
	}
	r.peer.HoldUntil(ready)
	var ahead chan frameOrError
	if o == unhandled {
		ahead = r.peer.ReadAhead()
	}
	for {
		select {
		case <-ready:
			return nil
		case <-r.peer.Done():
			return eventloop.ErrClosed
		case f := <-ahead:
			ahead <- f // left for conn.next
			if f.err != nil {
				return f.err
			}
			ahead = nil
		}
	}
}
