// Package supervisor runs an application, restarts it when it fails, and crashes it on request.
// It knows nothing about Kafka. It never blocks while holding a mutex, so it works in a synctest
// bubble.
package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

const (
	minBackoff = time.Millisecond
	maxBackoff = time.Second
	// healthyAfter is how long an incarnation must run to reset the backoff.
	healthyAfter = 10 * time.Second
	// crashGrace bounds the wait for a crashed function to return. A goroutine cannot be killed.
	crashGrace = time.Second
	// killGrace bounds the wait for a killed process group, which may be stuck in the kernel.
	killGrace = 10 * time.Second
)

// EventKind says whether a lifecycle event reports the end of an incarnation.
type EventKind int

// The kinds of lifecycle events.
const (
	Info        EventKind = iota // not an end
	NormalEnd                    // an exit without an error that counts
	AbnormalEnd                  // a crash, an error or a panic
)

// Config describes an application.
type Config struct {
	// Open prepares a new incarnation. An error ends supervision.
	Open func(*Incarnation) (Program, error)
	// Note receives lifecycle events, such as "crashed", and the error that caused them, if any.
	// It receives the end of an incarnation before the next one is opened.
	Note func(kind EventKind, event string, err error)
	// Fail receives panics and errors that a restart cannot fix.
	Fail func(error)
	// ErrorsFail, if set, reports whether any error is passed to Fail instead of causing a restart.
	ErrorsFail func() bool
	// RacesFail passes a child's data race to Fail, even after a crash, and ends supervision.
	RacesFail bool
	// Ended is called when the result of Supervisor.Running may have changed to false.
	Ended func()
	// Ending reports whether the test has ended, so that Stop is about to be called. From then on
	// nothing is restarted automatically, and only a panic or a program that cannot start is a failure,
	// unless ErrorsFail is true.
	Ending func() bool
	// Closing, if set, reports whether all applications are being crashed. The crash of one can make
	// another fail, so from then on a crash during Program.Drain discards an error.
	Closing func() bool
	// AwaitRestart, if set, is called before each automatic restart. It may block until ctx ends. If it
	// returns true, it replaces the backoff.
	AwaitRestart func(ctx context.Context) bool
	// Describe, if set, returns the State of a StuckError.
	Describe func() string
	// SlowCleanup receives the location of a cleanup that is still running after SlowCleanupTime.
	SlowCleanup func(location string)
	// StopLimit bounds a graceful stop.
	StopLimit time.Duration
	// Limit returns a context that ends when StopLimit has passed.
	Limit func(time.Duration) (context.Context, context.CancelFunc)

	stopGrace     time.Duration // the constant of this name, except in tests
	stopSignal    func() os.Signal
	cleanupFailed func(error)
}

func (c *Config) errorsFail() bool { return c.ErrorsFail != nil && c.ErrorsFail() }

// Program is the work of one incarnation.
type Program struct {
	// Run does the work until ctx is canceled.
	Run func(ctx context.Context) error
	// AnnounceStop is called before a stop that the context of its command begins.
	AnnounceStop func()
	// Drain runs before CutOff if Run returned without a crash.
	Drain func()
	// CutOff disconnects the incarnation for good. It must not block.
	CutOff func()
	// Returned is called when Run has returned or will never be called. That can be long after CutOff.
	Returned func()
	// Replaced runs before the next incarnation is opened.
	Replaced func()
}

// Supervisor runs at most one incarnation of an application at a time.
type Supervisor struct {
	cfg        Config
	restarting chan struct{} // a semaphore that serializes Restart
	panicked   atomic.Bool   // only the first panic is passed to Fail

	mu        sync.Mutex
	term      *term
	current   *Incarnation
	signal    os.Signal // that stops a child
	err       error
	ends      Ends
	lingering []chan struct{} // closed when crashed functions return
}

// A term lasts from Start or Restart until the application is stopped or finishes.
type term struct {
	ctx     context.Context
	cancel  context.CancelCauseFunc
	done    chan struct{}
	crashed bool // guarded by Supervisor.mu
}

func (t *term) over() bool { return t.crashed || t.ctx.Err() != nil }

// ending is the reason why a term ends. It matches context.Canceled, because an application may
// return context.Cause of its context.
type ending string

func (e ending) Error() string      { return string(e) }
func (ending) Is(target error) bool { return target == context.Canceled }

const (
	errStopped   ending = "the process is stopping"
	errRestarted ending = "the process is restarting"
	errCrashed   ending = "the process crashed"

	errContextCanceled ending = "the context of the command was canceled"
)

// New returns a supervisor whose application is not running. Restart starts it.
func New(cfg Config) *Supervisor {
	cfg.stopGrace = stopGrace
	s := &Supervisor{cfg: cfg, restarting: make(chan struct{}, 1), term: newTerm(), signal: syscall.SIGTERM}
	s.cfg.stopSignal, s.cfg.cleanupFailed = s.StopSignal, s.cleanupFailed
	close(s.term.done)
	return s
}

// StopSignal returns the signal that asks a child to stop.
func (s *Supervisor) StopSignal() os.Signal {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.signal
}

// SetStopSignal replaces SIGTERM as the signal that asks a child to stop.
func (s *Supervisor) SetStopSignal(signal os.Signal) error {
	if signal == nil || signalName(signal) == "" {
		return fmt.Errorf("%v is not a signal of this system", signal)
	}
	if signal == os.Kill {
		return errors.New("no program can handle SIGKILL; use Crash")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.signal = signal
	return nil
}

func newTerm() *term {
	t := &term{done: make(chan struct{})}
	t.ctx, t.cancel = context.WithCancelCause(context.Background())
	return t
}

func (s *Supervisor) state() (*term, *Incarnation) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.term, s.current
}

// Done is closed when the application has ended and will not be restarted automatically.
func (s *Supervisor) Done() <-chan struct{} {
	t, _ := s.state()
	return t.done
}

// Running reports whether the application runs or is about to be restarted.
func (s *Supervisor) Running() bool {
	return len(s.restarting) > 0 || !concurrent.Closed(s.Done())
}

// Err returns the most recent error of the application. If its function has just failed, Err waits
// for Program.Drain, so that a caller who sees the error also sees the end of the incarnation.
func (s *Supervisor) Err() error {
	if _, in := s.state(); in != nil && !in.isHandled.Load() && in.failure() != nil {
		<-in.handled
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// Stop cancels the application's context and waits for it. After StopLimit it crashes the
// application and returns an error. A child on Windows is killed after stopGrace instead, which is
// no error. The cleanups of an incarnation that has ended have no limit.
func (s *Supervisor) Stop() error { return s.stop(errStopped) }

func (s *Supervisor) stop(cause error) error {
	t, _ := s.state()
	t.cancel(cause)
	began := time.Now()
	limit, cancel := s.cfg.Limit(s.cfg.StopLimit)
	defer cancel()
	select {
	case <-t.done:
	case <-limit.Done():
	}
	if concurrent.Closed(t.done) { // select chooses at random if the limit has passed too
		return nil
	}
	_, in := s.state()
	if isCleaningUp := in != nil && in.alive.Err() != nil; isCleaningUp {
		<-t.done
		return nil
	}
	// StopLimit may be shorter than the grace period.
	if in != nil && in.mayIgnoreStop() && concurrent.ClosedWithin(t.done, s.cfg.stopGrace+killGrace) {
		return nil
	}
	stuck := &StuckError{waited: min(s.cfg.StopLimit, time.Since(began).Round(time.Millisecond))}
	if s.cfg.Describe != nil {
		stuck.State = s.cfg.Describe()
	}
	s.Crash()
	return stuck
}

// StuckError means that an application has not stopped within StopLimit.
type StuckError struct {
	State  string // from before the crash that ended it; not part of the error's text
	waited time.Duration
}

func (e *StuckError) Error() string {
	return fmt.Sprintf("the process is stuck: it was still running %s after it was told to stop", e.waited)
}

// Crash crashes the current incarnation and starts no other.
func (s *Supervisor) Crash() {
	s.mu.Lock()
	t, in := s.term, s.current
	t.crashed = true
	s.mu.Unlock()
	// The cut comes before the cancellation, or the application would shut down gracefully.
	if in != nil {
		in.Crash()
	}
	t.cancel(errCrashed)
	<-t.done
}

// Restart stops the application if it is running and starts a new incarnation.
func (s *Supervisor) Restart() error {
	s.restarting <- struct{}{}
	defer s.cfg.Ended()
	defer func() { <-s.restarting }()
	stuck := s.stop(errRestarted)
	t := newTerm()
	s.mu.Lock()
	s.term = t
	s.mu.Unlock()
	in, err := s.launch(t)
	go s.supervise(t, in)
	return errors.Join(stuck, err)
}

// AwaitCrashed waits up to limit for the functions that kept running after their crash.
func (s *Supervisor) AwaitCrashed(limit time.Duration) {
	s.mu.Lock()
	lingering := s.lingering
	s.mu.Unlock()
	end := time.Now().Add(limit)
	for _, returned := range lingering {
		concurrent.ClosedWithin(returned, time.Until(end))
	}
}

// launch starts the next incarnation. It returns nil if the term has ended.
func (s *Supervisor) launch(t *term) (*Incarnation, error) {
	s.mu.Lock()
	previous, over := s.current, t.over()
	s.mu.Unlock()
	if over {
		return nil, nil
	}
	number := 1
	if previous != nil {
		number = previous.Number + 1
		previous.program.Replaced()
	}
	in := newIncarnation(number, t, &s.cfg)
	var err error
	if in.program, err = s.cfg.Open(in); err != nil {
		in.cancelRun()
		s.noteFailure(err, true)
		return nil, err
	}
	s.mu.Lock()
	s.current, s.ends.IsFinished, s.ends.IsFailed = in, false, false
	over = t.over()
	s.mu.Unlock()
	if over {
		in.program.Returned()
		in.end(false)
		in.cleanUp()
		return nil, nil
	}
	s.cfg.Note(Info, fmt.Sprintf("started incarnation %d", number), nil)
	go in.run()
	return in, nil
}

func (s *Supervisor) supervise(t *term, in *Incarnation) {
	defer s.cfg.Ended()
	defer close(t.done)
	for backoff := minBackoff; in != nil; backoff = min(4*backoff, maxBackoff) {
		began := time.Now()
		if !s.await(in) || s.cfg.Ending() {
			return
		}
		if time.Since(began) > healthyAfter {
			backoff = minBackoff
		}
		if s.cfg.AwaitRestart != nil && s.cfg.AwaitRestart(t.ctx) {
			backoff = minBackoff
		}
		if concurrent.ClosedWithin(t.ctx.Done(), backoff) || s.cfg.Ending() {
			return
		}
		var err error
		if in, err = s.launch(t); err != nil && !s.cfg.Ending() {
			s.cfg.Fail(err)
		}
	}
}

// await waits for the end of an incarnation and reports whether it needs a successor.
func (s *Supervisor) await(in *Incarnation) (restart bool) {
	defer in.cleanUp()
	defer in.noteHandled()
	var ending bool
	select {
	case <-in.returned:
		ending = s.cfg.Ending()
		in.program.Drain()
	case <-in.alive.Done():
	}
	stopping := in.running.Err() != nil
	if in.end(false); in.Crashed() {
		// What a function returns after its crash is ignored: a real process would be dead.
		grace := crashGrace
		if in.hasChild.Load() {
			grace = killGrace
		}
		if !concurrent.ClosedWithin(in.returned, grace) {
			s.mu.Lock()
			s.lingering = append(s.lingering, in.returned)
			s.mu.Unlock()
			s.cfg.Note(Info, fmt.Sprintf("incarnation %d is still running after its crash", in.Number), nil)
		} else if isRace(in.err) { // it has happened before the crash
			s.noteFailure(in.err, true)
			in.noteHandled() // the test's logger may call Err
			s.cfg.Fail(in.err)
			return false
		}
		return true
	}
	if failedIn := in.failure(); failedIn != nil {
		<-in.returned // a crash may have ended the select first
		return s.handleResult(in, *failedIn)
	}
	return s.handleResult(in, situation{stopping: stopping, ending: ending, strict: s.cfg.errorsFail()})
}
