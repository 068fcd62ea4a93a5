package fakekafka

import (
	"errors"
	"sync"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// apps holds the applications of a cluster or a scope.
type apps struct {
	mu     sync.Mutex
	byName map[string]*App
	ofTest concurrent.List[*App] // that the end of a test has yet to stop, in the order of their starts
}

func (r *apps) register(a *App) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if other := r.byName[a.name]; other != nil && other != a && !concurrent.Closed(other.s.Done()) {
		return errors.New("a process of this name is already running; give each instance its own name")
	}
	if r.byName == nil {
		r.byName = map[string]*App{}
	}
	r.byName[a.name] = a
	return nil
}

// named returns the latest application with a name, or nil.
func (r *apps) named(name string) *App {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byName[name]
}

func (r *apps) has(name string) bool { return r.named(name) != nil }

// marksCaller reports whether an application has started the calling goroutine.
func (r *apps) marksCaller() bool {
	for _, a := range concurrent.Values(&r.ofTest) {
		if p := a.Process(); p != nil && p.in.Label.MarksCaller() {
			return true
		}
	}
	return false
}

// crashAll starts the crash of each application in wg.
func (r *apps) crashAll(wg *sync.WaitGroup) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range r.byName {
		wg.Go(a.Crash)
	}
}
