package supervisor

import (
	"context"
	"errors"
	"os/exec"
	"time"
)

// Ends counts how an application's incarnations have ended by themselves. It omits crashes, and stops
// without an error.
type Ends struct {
	Failures      int
	LastFailure   string // its text, without the stack of a panic
	LastFailureAt time.Time
	Finishes      int
	IsFinished    bool // the latest incarnation has returned nil without being told to stop
	IsFailed      bool // its error has ended the application, because of Config.ErrorsFail
}

// Ends returns how the application's incarnations have ended so far.
func (s *Supervisor) Ends() Ends {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ends
}

// noteFailure records an error for Err and Ends.
func (s *Supervisor) noteFailure(err error, isFinal bool) {
	text := err.Error()
	if errors.As(err, new(*panicError)) || PanicLine(err) != "" {
		text = Summary(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err, s.ends.LastFailure, s.ends.IsFailed = err, text, isFinal
	s.ends.LastFailureAt = time.Now()
	s.ends.Failures++
}

// handleResult handles the result of an incarnation that has not crashed, and reports whether it needs
// a successor.
func (s *Supervisor) handleResult(in *Incarnation, at situation) (restart bool) {
	err, stopping, ending, strict := in.err, at.stopping, at.ending, at.strict
	exited := err == nil || (stopping && errors.Is(err, context.Canceled) && mayBeCancellation(err))
	canceled := errors.As(err, new(canceledError))
	if strict && err != nil {
		exited = (stopping || ending) && (canceled || onlyCancellation(err))
	}
	if exited {
		restart = in.redeployed.Load()
		if !restart && !stopping && !ending {
			s.mu.Lock()
			s.ends.Finishes++
			s.ends.IsFinished = true
			s.mu.Unlock()
		}
		s.cfg.Note(NormalEnd, "exited", nil)
		return restart
	}
	if strict && canceled {
		s.noteCanceled()
		return false
	}
	panicked := errors.As(err, new(*panicError))
	summary := Summary(err)
	countsAtEnd := strict || panicked || errors.Is(err, exec.ErrNotFound) || errors.Is(err, errNilCommand)
	if ending && !countsAtEnd {
		s.cfg.Note(NormalEnd, "exited at the end of the test: "+summary, nil)
		return false
	}
	s.noteFailure(err, strict)
	in.noteHandled() // the test's logger may call Err
	permanent := errors.As(err, new(startError))
	cannotStart := permanent && !canceled
	if failsTest := strict || cannotStart || (panicked && !s.panicked.Swap(true)); failsTest {
		s.cfg.Note(AbnormalEnd, "failed: "+summary, nil) // Fail prints the error
		if in.inShutdown && !panicked && !permanent {
			err = ShutdownError{err}
		}
		s.cfg.Fail(err)
	} else {
		s.cfg.Note(AbnormalEnd, "failed", err)
	}
	return !permanent && !strict
}

// ShutdownError is passed to Config.Fail for an error that counts only because of Config.ErrorsFail,
// if the application returned it after it was told to stop or after the test had ended.
type ShutdownError struct{ error }

func (e ShutdownError) Unwrap() error { return e.error }

// noteCanceled ends an application whose command the test has canceled. That is no failure of the
// test, because a deferred cancel runs before the test's end can be detected. If the test continues,
// its failed waits name the cause.
func (s *Supervisor) noteCanceled() {
	const text = "the test has canceled the context of its command"
	s.mu.Lock()
	s.ends.LastFailure, s.ends.IsFailed = text, true
	s.ends.Failures++
	s.mu.Unlock()
	s.cfg.Note(AbnormalEnd, "ended, because "+text, nil)
}
