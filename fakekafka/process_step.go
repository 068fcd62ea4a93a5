package fakekafka

import (
	"errors"
	"fmt"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// External is the API of the steps that [Process.Step] creates in a search. It is no Kafka API, so
// fault rules and request queries do not accept it.
const External API = -2

// Step runs fn, a call to another system such as a database, and returns its error. After the
// incarnation has crashed, Step returns an error without calling fn, so a crashed function has no
// further effect there. [Cluster.AwaitIdle] waits for a step that has not finished.
//
// In a search of package [github.com/fakekafka/fakekafka/explore], the call is a step with the API
// [External]. The search can stall it, fail it before or after fn has taken effect, fail it for a
// while, or crash the process around it. An injected error is a *net.OpError. Give the same call
// the same name in every run, and leave record IDs out of the name.
//
// Package [github.com/fakekafka/fakekafka/external] makes steps of SQL statements, HTTP requests
// and TCP traffic.
//
// With the build tag faketime, the clock runs no faster than real time during fn.
func (p *Process) Step(name string, fn func() error) error {
	if fn == nil {
		return errors.New("fakekafka: Step: the function is nil")
	}
	describe := func() string { return fmt.Sprintf("the step %.100q of process %q", name, p.Name()) }
	return p.step(name, core.Call{}, func() error {
		defer p.app.k.core.AwaitCalls(describe)()
		return fn()
	})
}

// processHandle lets package external describe its calls. The alias keeps the field unexported.
type processHandle = core.ProcessHandle

func (p *Process) step(name string, about core.Call, fn func() error) error {
	if p.in.Crashed() {
		faketime.Latency()
		return fmt.Errorf("fakekafka: incarnation %d of process %q has crashed", p.Incarnation(), p.Name())
	}
	return p.link.Step(name, fn, func(call func() error) error {
		defer faketime.Latency()
		if search := p.app.k.core.Options.Search; search != nil {
			return search.Step(p, name, about, call)
		}
		if h := p.app.k.core.Options.Harness; h != nil && h.BeforeStep != nil {
			if err := h.BeforeStep(p, name, about); err != nil {
				return err
			}
		}
		return call()
	})
}

func (p *Process) suspendStep(name string) (resume func()) { return p.link.SuspendStep(name) }
