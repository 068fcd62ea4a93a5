package servicetest

import (
	"fmt"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/schemas"
)

// callKinds is a set of the kinds of calls that a service makes through package external or
// Process.Step.
type callKinds int

const (
	httpCalls callKinds = 1 << iota
	otherCalls
)

// calls sees the calls of the instances to other systems, and can hold one. A search does not use it.
type calls struct {
	mu    sync.Mutex
	kinds callKinds
	hold  *callHold // nil unless it is waiting for its call
}

// A callHold blocks one call before its effect.
type callHold struct {
	instance       string
	skips          int // the number of names that it lets pass
	skipped        map[string]bool
	name           string // of the call; valid once held is closed
	held, released chan struct{}
}

func (h *callHold) isHeld() bool { return concurrent.Closed(h.held) }

func (c *calls) seen() callKinds {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.kinds
}

// holdNext holds a call of an instance until release is called. It first lets the calls with a number
// of different names pass.
func (c *calls) holdNext(instance string, skips int) (_ *callHold, release func()) {
	h := &callHold{instance: instance, skips: skips, skipped: map[string]bool{}, held: make(chan struct{}), released: make(chan struct{})}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hold = h
	return h, sync.OnceFunc(func() { close(h.released) })
}

// before implements core.Harness.BeforeStep.
func (c *calls) before(process core.Process, name string, call core.Call) error {
	if strings.HasPrefix(name, schemas.StepPrefix) { // the schema registry stores no result
		return nil
	}
	p := process.(*fakekafka.Process)
	h := c.note(p.Name(), name, call)
	if h == nil {
		return nil
	}
	select {
	case <-h.released:
	case <-p.Context().Done():
	}
	if p.Context().Err() != nil { // a real process would be gone
		return fmt.Errorf("fakekafka: incarnation %d of process %q has ended", p.Incarnation(), p.Name())
	}
	return nil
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
	if h == nil || h.instance != instance || h.skipped[name] || concurrent.Closed(h.released) {
		return nil
	}
	if len(h.skipped) < h.skips {
		h.skipped[name] = true
		return nil
	}
	c.hold, h.name = nil, name
	close(h.held)
	return h
}
