package eventloop

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

const (
	// callbackGrace is how long a closing cluster waits for its callbacks to return.
	callbackGrace = 5 * time.Second
	// reportGrace is how long it then waits for the logger, which may be blocked itself.
	reportGrace = time.Second
)

// callbackSet tracks the running callbacks of a cluster. Unlike with a sync.WaitGroup, a wait for
// them can time out without leaving a goroutine behind.
type callbackSet struct {
	mu      sync.Mutex
	running map[chan func()]string // descriptions, by result channel
	empty   chan struct{}          // closed when running becomes empty; nil without a waiter
}

func (s *callbackSet) add(result chan func(), where string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running == nil {
		s.running = map[chan func()]string{}
	}
	s.running[result] = where
}

func (s *callbackSet) remove(result chan func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.running, result)
	s.signalIfEmpty()
}

func (s *callbackSet) signalIfEmpty() {
	if len(s.running) == 0 && s.empty != nil {
		close(s.empty)
		s.empty = nil
	}
}

// wait waits up to limit for the set to become empty. It then stops tracking the callbacks that
// still run, and returns their descriptions.
func (s *callbackSet) wait(limit time.Duration) (abandoned []string) {
	s.mu.Lock()
	if len(s.running) == 0 {
		s.mu.Unlock()
		return nil
	}
	if s.empty == nil {
		s.empty = make(chan struct{})
	}
	empty := s.empty
	s.mu.Unlock()
	if !SleepUnless(limit, empty) {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	abandoned = slices.Compact(sorted.ValuesFunc(s.running, strings.Compare))
	clear(s.running)
	s.signalIfEmpty()
	return abandoned
}

// awaitCallbacks waits for the callbacks of a stopped runner, and reports those that do not return.
func (rn *Runner) awaitCallbacks() {
	abandoned := rn.callbacks.wait(callbackGrace)
	if len(abandoned) == 0 {
		return
	}
	rn.ReportUser(fmt.Sprintf("%s has not returned %s after Close, which no longer waits for it; a hook that blocks must return when Call.Context is done",
		strings.Join(abandoned, ", "), callbackGrace), nil)
	rn.callbacks.wait(reportGrace)
}
