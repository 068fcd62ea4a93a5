package servicetest

import (
	"fmt"
	"net"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// callKinds is a set of the kinds of calls that a service makes through package external or
// Process.Step.
type callKinds int

const (
	httpCalls callKinds = 1 << iota
	otherCalls
)

// calls sees the calls of the instances to other systems, and can delay or fail them. A search does not use it.
type calls struct {
	mu    sync.Mutex
	kinds callKinds
	hold  *callHold // the latest one, or nil
	// impairment returns the delay of a call, and the error that then replaces it. It may be nil.
	impairment func(core.Call) (time.Duration, error)
	repaired   chan struct{} // ends those delays
	isStall    bool          // they last until the repair
}

// A callHold blocks one call before its effect.
type callHold struct {
	instance       string
	skips          int // the number of names that it lets pass
	skipped        map[string]bool
	name           string      // of the call; valid once held is closed
	isAbandoned    func() bool // likewise; may be nil
	showsTimeout   bool        // likewise; any timeout would abandon it
	limit          time.Duration
	release        func()
	held, released chan struct{}
}

func (h *callHold) isHeld() bool { return concurrent.Closed(h.held) }

// isBlocking reports whether a call is waiting for the release. h may be nil.
func (h *callHold) isBlocking() bool { return h != nil && h.isHeld() && !concurrent.Closed(h.released) }

// isOver reports whether the caller of a held call has stopped waiting.
func (h *callHold) isOver() bool {
	return concurrent.Closed(h.released) || (h.isAbandoned != nil && h.isAbandoned())
}

func (c *calls) seen() callKinds {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.kinds
}

func (c *calls) isDelaying() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.impairment != nil || c.hold.isBlocking()
}

// isStalling is like isDelaying, but ignores the delays that end by themselves within a moment.
func (c *calls) isStalling() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.isStall || c.hold.isBlocking()
}

// holdNext holds a call of an instance until its release, for at most limit. With a skips of 0, that is
// the next call. With 1, it is the next that has a second name, and so on.
func (c *calls) holdNext(instance string, skips int, limit time.Duration) *callHold {
	h := &callHold{
		instance: instance, skips: skips, skipped: map[string]bool{}, limit: limit,
		held: make(chan struct{}), released: make(chan struct{}),
	}
	h.release = sync.OnceFunc(func() { close(h.released) })
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hold = h
	return h
}

// impair applies fn to the calls of all instances, until the call of end.
func (c *calls) impair(fn func(core.Call) (time.Duration, error)) (end func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.impairment, c.repaired = fn, make(chan struct{})
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.impairment, c.isStall = nil, false
		close(c.repaired)
	}
}

// stall holds the calls of all instances until the call of end, each for at most limit.
func (c *calls) stall(limit time.Duration) (end func()) {
	c.mu.Lock()
	c.isStall = true
	c.mu.Unlock()
	return c.impair(func(core.Call) (time.Duration, error) { return limit, nil })
}

func (c *calls) impairmentOf(call core.Call) (delay time.Duration, repaired chan struct{}, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.impairment != nil {
		delay, err = c.impairment(call)
	}
	return delay, c.repaired, err
}

func callError(hasStatus bool) error {
	if hasStatus {
		return core.ErrUnavailable
	}
	return &net.OpError{Op: "dial", Net: "tcp", Err: fmt.Errorf("%w (injected by servicetest)", syscall.ECONNREFUSED)}
}

// before implements core.Harness.BeforeStep.
func (c *calls) before(process core.Process, name string, call core.Call) error {
	if strings.HasPrefix(name, schemas.StepPrefix) { // the schema registry stores no result
		return nil
	}
	p := process.(*fakekafka.Process)
	delay, released, err := c.impairmentOf(call)
	if h := c.note(p.Name(), name, call); h != nil {
		defer h.release()
		delay, released = h.limit, h.released // the test may be blocked by a lock that the caller has
	}
	if delay == 0 {
		return err
	}
	if call.Withheld != nil {
		call.Withheld.Store(true)
	}
	select {
	case <-time.After(delay):
	case <-released:
	case <-p.Context().Done():
	}
	if p.Context().Err() != nil { // a real process would be gone
		return fmt.Errorf("fakekafka: incarnation %d of process %q has ended", p.Incarnation(), p.Name())
	}
	if call.IsAbandoned != nil && call.IsAbandoned() { // a late effect would hide that the service has dropped it
		return net.ErrClosed
	}
	return err
}

// note records a call, and returns the hold that it must wait for, or nil.
func (c *calls) note(instance, name string, call core.Call) *callHold {
	c.mu.Lock()
	defer c.mu.Unlock()
	if call.HTTP {
		c.kinds |= httpCalls
	} else {
		c.kinds |= otherCalls
	}
	h := c.hold
	if h == nil || h.instance != instance || h.skipped[name] || h.isHeld() || concurrent.Closed(h.released) {
		return nil
	}
	if len(h.skipped) < h.skips {
		h.skipped[name] = true
		return nil
	}
	// A driver or a database server can have a timeout of its own, and so can the function of a step.
	h.name, h.isAbandoned, h.showsTimeout = name, call.IsAbandoned, call.HTTP && !call.HidesTimeout
	close(h.held)
	return h
}
