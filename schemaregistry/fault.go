package schemaregistry

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

// Fault makes the registry fail or stall until it is released, or until the function of the test
// that started the registry returns. It affects only HTTP requests, so the test can still read and
// write records. If several faults are active, the oldest applies.
//
// Clients cache schemas, so they may never notice a fault. Under [Start], a fault that no request
// meets therefore fails the test, unless it is Optional. The failure of a wait names the faults that
// are active.
type Fault struct {
	r       *Registry
	name    string
	status  int // 0 stalls
	active  context.Context
	release context.CancelFunc
	met     chan struct{} // closed by the first request

	// Guarded by faults.mu.
	optional bool
	requests int
}

// Fail responds to every request with an HTTP status from 400 to 599, such as 503. The requests
// have no effect.
func (r *Registry) Fail(status int) *Fault {
	r.mark.Helper()
	f := r.newFault(fmt.Sprintf("Fail(%d)", status), status)
	if status < 400 || status > 599 {
		f.Release()
		_ = r.report(f.name, errors.New("the status must be from 400 to 599"))
		return f
	}
	return r.faults.add(f)
}

// Stall blocks every request until the fault is released. A request whose client gives up has no
// effect.
func (r *Registry) Stall() *Fault { return r.faults.add(r.newFault("Stall()", 0)) }

func (r *Registry) newFault(name string, status int) *Fault {
	f := &Fault{r: r, name: name, status: status, met: make(chan struct{})}
	f.active, f.release = context.WithCancel(r.host.TestContext(r.tb))
	return f
}

// Optional allows the fault to end without a request.
func (f *Fault) Optional() *Fault {
	f.r.faults.mu.Lock()
	defer f.r.faults.mu.Unlock()
	f.optional = true
	return f
}

// Await waits until a request has met the fault, for at most the cluster's WaitLimit.
func (f *Fault) Await(tb testing.TB) {
	tb.Helper()
	f.r.host.Within(tb, func(ctx context.Context) error {
		select {
		case <-f.met:
		case <-f.active.Done():
		case <-ctx.Done():
		}
		if f.wasMet() {
			return nil
		}
		f.Optional() // one failure is enough
		if active := f.r.faults.active(); len(active) > 0 && active[0] != f && f.active.Err() == nil {
			return fmt.Errorf("schemaregistry: no request met %s, because the older %s is still in effect", f.name, active[0].name)
		}
		return fmt.Errorf("schemaregistry: no request met %s; a client asks the registry only for a schema that it has not cached", f.name)
	})
}

// Release ends the fault. Stalled requests continue.
func (f *Fault) Release() { f.release() }

func (f *Fault) wasMet() bool { return concurrent.Closed(f.met) }

// faults holds a registry's faults that are active or unused, oldest first.
type faults struct {
	mu   sync.Mutex
	list []*Fault
}

func (fs *faults) add(f *Fault) *Fault {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	fs.list = slices.DeleteFunc(fs.list, func(old *Fault) bool { return old.active.Err() != nil && (old.optional || old.wasMet()) })
	fs.list = append(fs.list, f)
	return f
}

// meet returns the fault that applies to a request, or nil.
func (fs *faults) meet() *Fault {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	for _, f := range fs.list {
		if f.active.Err() == nil {
			if f.requests++; f.requests == 1 {
				close(f.met)
			}
			return f
		}
	}
	return nil
}

// apply waits for the end of any stall, and returns the error that the request gets.
func (fs *faults) apply(request context.Context) error {
	for f := fs.meet(); f != nil; f = fs.meet() {
		if f.status != 0 {
			return store.Errorf(store.Code(f.status), "%s (injected by the test)", http.StatusText(f.status))
		}
		select {
		case <-f.active.Done():
		case <-request.Done():
			return request.Err()
		}
	}
	return nil
}

func (fs *faults) active() []*Fault {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(fs.list), func(f *Fault) bool { return f.active.Err() != nil })
}

// ActiveFaults implements [schemas.Faulty].
func (c *codec) ActiveFaults() (described []schemas.Fault) {
	active := c.r.faults.active()
	c.r.faults.mu.Lock()
	defer c.r.faults.mu.Unlock()
	for _, f := range active {
		described = append(described, schemas.Fault{Name: f.name, Stalls: f.status == 0, Requests: f.requests, Release: f.Release})
	}
	return described
}

func (fs *faults) unused() (names []string) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	for _, f := range fs.list {
		if !f.optional && !f.wasMet() {
			names = append(names, f.name)
		}
	}
	return names
}
