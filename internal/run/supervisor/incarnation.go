package supervisor

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
)

// Incarnation is one execution of an application, from its start to its exit or crash.
type Incarnation struct {
	Number int              // from 1
	Label  goroutines.Label // of the goroutines that its function starts

	program                Program
	cfg                    *Config
	term                   *term
	running, alive         context.Context
	cancelRun, cancelAlive context.CancelFunc

	hasChild      atomic.Bool               // it runs a command
	child         concurrent.Pointer[child] // nil until the command has started
	handledStop   atomic.Bool               // the command has handled a request to stop and exited
	diedOfStop    atomic.Value              // see FatalStop
	unknownStatus string                    // see UnknownStatus
	race          error                     // see Race
	output        tail

	ending              sync.Once
	crashed, redeployed atomic.Bool

	mu       sync.Mutex
	cleanups []cleanup
	cleaned  bool
	failedIn *situation // nil unless the function has failed; see noteReturn

	// The fields below are valid after returned is closed.
	returned   chan struct{}
	err        error
	inShutdown bool // it returned after it was told to stop, or after the end of the test

	handled   chan struct{} // closed when Supervisor.Err reflects the result
	isHandled atomic.Bool   // the same, for a caller outside the channel's bubble
}

// A situation holds the facts that decide what the result of a function means.
type situation struct {
	stopping bool // the incarnation was told to stop
	ending   bool // the test has ended
	strict   bool // any error fails the test
}

func newIncarnation(number int, term *term, cfg *Config) *Incarnation {
	in := &Incarnation{Number: number, Label: goroutines.NewLabel(), cfg: cfg, term: term}
	in.returned, in.handled = make(chan struct{}), make(chan struct{})
	in.running, in.cancelRun = context.WithCancel(term.ctx)
	in.alive, in.cancelAlive = context.WithCancel(context.Background())
	return in
}

// Context is canceled when the incarnation has crashed or exited.
func (in *Incarnation) Context() context.Context { return in.alive }

// Stopping reports whether Stop was called, so that no incarnation will follow this one.
func (in *Incarnation) Stopping() bool {
	cause := context.Cause(in.term.ctx)
	return cause == errStopped || cause == errContextCanceled
}

// ToldToStop reports whether the incarnation is asked to stop gracefully, for good or for a restart,
// while the test runs. It is true before the application's context shows it.
func (in *Incarnation) ToldToStop() bool {
	return in.running.Err() != nil && in.alive.Err() == nil && !in.cfg.Ending()
}

// Crash ends the incarnation at once. The supervisor starts the next one unless it is stopping.
// If the function has already failed, that failure remains the end of the incarnation.
func (in *Incarnation) Crash() { in.end(true) }

// Crashed reports whether a crash has ended the incarnation.
func (in *Incarnation) Crashed() bool { return in.crashed.Load() }

// HasChild reports whether the incarnation has begun to run a command.
func (in *Incarnation) HasChild() bool { return in.hasChild.Load() }

// ChildHasStarted reports whether the system has started that command.
func (in *Incarnation) ChildHasStarted() bool { return concurrent.Load(&in.child) != nil }

// Output returns the end of what its command has printed without a writer, or to an Observed one.
func (in *Incarnation) Output() string { return in.output.String() }

// TermEnded is closed when the whole application is told to stop, restart or crash.
func (in *Incarnation) TermEnded() <-chan struct{} { return in.term.ctx.Done() }

// Redeploy asks the incarnation to stop gracefully. The supervisor starts the next one whatever it
// returns, unless the application is stopping.
func (in *Incarnation) Redeploy() {
	in.redeployed.Store(true)
	in.cfg.Note(Info, "was told to stop for a deployment", nil)
	in.cancelRun()
}

func (in *Incarnation) end(crash bool) {
	in.ending.Do(func() {
		in.mu.Lock()
		in.crashed.Store(crash && in.failedIn == nil)
		in.mu.Unlock()
		if c := concurrent.Load(&in.child); c != nil {
			c.kill()
		}
		in.program.CutOff()
		if in.Crashed() {
			in.cfg.Note(AbnormalEnd, "crashed", nil)
		}
		in.cancelAlive()
		in.cancelRun()
	})
}

func (in *Incarnation) run() {
	defer close(in.returned)
	defer in.program.Returned()
	finished := false
	defer func() {
		if finished {
			in.noteReturn()
			return
		}
		failure := &panicError{"the function called runtime.Goexit, as t.Fatal does; return an error or use t.Error"}
		in.err = failure
		in.noteReturn() // first, because a crash could arrive while the stack is printed
		if p := recover(); p != nil {
			failure.text = fmt.Sprintf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	in.err = in.program.Run(in.Label.Apply(in.running))
	in.inShutdown = in.running.Err() != nil || in.cfg.Ending()
	finished = true
}

func (in *Incarnation) situation() situation {
	return situation{stopping: in.running.Err() != nil, ending: in.cfg.Ending(), strict: in.cfg.errorsFail()}
}

// noteReturn records the situation in which the function has failed, so that a stop or a crash
// during Program.Drain cannot hide the failure.
//
// A cancellation is judged after Drain instead. A test's deferred cancel runs shortly before the
// stop or the crash that makes it acceptable.
func (in *Incarnation) noteReturn() {
	if in.err == nil || (in.cfg.Closing != nil && in.cfg.Closing()) {
		return
	}
	now := in.situation()
	in.mu.Lock()
	defer in.mu.Unlock()
	if !in.Crashed() && !in.returnedCancellation() {
		in.failedIn = &now
	}
}

// returnedCancellation ignores a panic and a child's failure, whose text can end with anything.
func (in *Incarnation) returnedCancellation() bool {
	_, panicked := in.err.(*panicError)
	return in.err != nil && !panicked && !in.HasChild() && isCancellation(in.err)
}

// failure returns the situation in which the function has failed, or nil.
func (in *Incarnation) failure() *situation {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.failedIn
}

// noteHandled may be called more than once, but only by the supervisor's goroutine.
func (in *Incarnation) noteHandled() {
	if !in.isHandled.Swap(true) {
		close(in.handled)
	}
}

// panicError is the result of a function that did not return.
type panicError struct{ text string }

func (e *panicError) Error() string { return e.text }
