package external

import (
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// exchange is one step of a relay.
//
// A command without a response does not end its step, because replay strings depend on the numbers of
// steps. The step is suspended until the next request instead, so that AwaitIdle does not wait for it.
type exchange struct {
	p        *fakekafka.Process
	name     string
	answered chan struct{} // closed when the server has sent bytes or closed the connection
	done     chan struct{} // closed when the step has succeeded

	mu          sync.Mutex
	staysActive bool   // it cannot be suspended any more
	resume      func() // nil unless it is suspended
}

// activate ends a suspension. If forGood is set, it also prevents later ones.
func (e *exchange) activate(forGood bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.staysActive = e.staysActive || forGood
	if e.resume != nil {
		e.resume()
		e.resume = nil
	}
}

// suspend suspends the step if that is still possible, and reports whether it is.
func (e *exchange) suspend() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.staysActive && e.resume == nil {
		e.resume = core.SuspendStep(e.p, e.name)
	}
	return !e.staysActive
}
