package inject

import (
	"fmt"
	"net"
	"syscall"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// runCall runs a call of fakekafka.Process.Step, with the fault that is scheduled for it.
func (in *injector) runCall(p *fakekafka.Process, name string, call core.Call, fn func() error) (err error) {
	cl := in.clientOf(p)
	in.awaitTakeaway(cl, fakekafka.External)
	if err := in.awaitAlive(cl); err != nil {
		return err
	}
	defer func() {
		if err == nil {
			in.rec.noteCallSuccess(cl.incarnation, name, call)
		}
	}()
	if in.inFinalShutdown(cl) {
		return fn()
	}
	if in.failsInOutage(cl, fakekafka.External, name, nil) {
		return injectedError("dial", syscall.ECONNREFUSED)
	}
	in.beforeDataStep(cl)
	r := in.callStep(cl, name, call)
	defer in.finish(r)
	if call.Withheld != nil {
		call.Withheld.Store(r.fault.Kind != "" && !r.fault.Kind.Spec().After)
	}

	if err := in.interfere(r, false); err != nil {
		return err
	}
	result := fn()
	if result != nil {
		in.rec.noteCallError(&r.step, result)
	}
	if err := in.interfere(r, true); err != nil {
		return err
	}
	return result
}

// callStep records a call and finds its fault.
func (in *injector) callStep(cl *client, name string, call core.Call) *request {
	in.mu.Lock()
	defer in.mu.Unlock()
	byOrder, byContent := in.rec.nameCall(cl.incarnation, name, call)
	r := in.newRequest(cl, []schedule.Step{byOrder}, byContent, false)
	r.HTTP = call.HTTP
	cl.httpError.noteCall(name)
	if r.fault.Kind != "" && in.rec.calls.namedByContent(name) {
		r.fault.Call = r.Call
	}
	in.rec.begin(cl.incarnation, &r.step, "")
	return r
}

// interfere fires the fault of a call if it is due before or after it, and returns the error that
// the application gets instead of the call's result.
func (in *injector) interfere(r *request, after bool) error {
	if r.fault.Kind != "" && r.fault.Kind.Spec().After == after {
		in.fire(r)
	}
	if err := in.awaitAlive(r.client); err != nil {
		return err
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	switch {
	case !r.failed:
		return nil
	case r.fault.Kind == schedule.HTTPError:
		return core.ErrUnavailable
	case after:
		return injectedError("read", syscall.ECONNRESET)
	}
	return injectedError("dial", syscall.ECONNREFUSED)
}

// awaitAlive waits for the end of a pause, and returns an error if a real process would be dead.
// Calls after the final graceful stop pass, because the test may reuse the application's database
// handle for its assertions.
func (in *injector) awaitAlive(cl *client) error {
	in.awaitResume(cl)
	if p := cl.process; cl.Crashed() || cl.ended() && !p.Stopping() && cl.Running() {
		return fmt.Errorf("fakekafka: incarnation %d of process %q has ended", p.Incarnation(), p.Name())
	}
	return nil
}

// injectedError looks like a network failure, so an application that classifies its errors takes it
// for a transient one.
func injectedError(op string, errno syscall.Errno) error {
	return &net.OpError{Op: op, Net: "tcp", Err: fmt.Errorf("%w (injected by explore)", errno)}
}
