package external_test

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

var errInjected = &net.OpError{Op: "read", Net: "tcp", Err: errors.New("injected")}

// A fault takes the place of a step's function.
type fault func(fn func() error) error

func failBefore(func() error) error { return errInjected }

func failAfter(fn func() error) error {
	_ = fn()
	return errInjected
}

// harness is a running process whose steps are recorded and can be faulted, as in a search.
type harness struct {
	k   *fakekafka.Cluster
	app *fakekafka.App
	p   *fakekafka.Process

	mu     sync.Mutex
	names  []string
	calls  []core.Call
	faults map[string]fault
}

func start(t *testing.T, opts ...fakekafka.Option) *harness {
	h := &harness{faults: map[string]fault{}}
	h.k = fakekafka.Start(t, append(opts, core.InSearch(hooks{h: h}))...)
	h.app = h.k.Go("worker", idle)
	h.p = h.app.Process()
	return h
}

func idle(ctx context.Context, _ *fakekafka.Process) error {
	<-ctx.Done()
	return nil
}

// inject applies f to the next step of that name.
func (h *harness) inject(name string, f fault) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.faults[name] = f
}

func (h *harness) steps() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.names)
}

// hooks implements the methods of a search that these tests reach.
type hooks struct {
	core.Run
	h *harness
}

func (hooks) GateRetention(_ bool, check func() bool) { check() }

func (hooks) WaitEnded(bool) {}

func (hooks) Disturbing() bool { return false }

func (hooks) Stopping() bool { return false }

func (hooks) HasFaults() bool { return false }

func (hooks) Started(core.Process, core.Controls) {}

func (hooks) Limit(d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), d)
}

func (s hooks) Step(_ core.Process, name string, call core.Call, fn func() error) error {
	s.h.mu.Lock()
	s.h.calls = append(s.h.calls, call)
	s.h.names = append(s.h.names, name)
	f := s.h.faults[name]
	delete(s.h.faults, name)
	s.h.mu.Unlock()
	if f != nil {
		return f(fn)
	}
	return fn()
}
