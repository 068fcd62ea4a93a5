package supervisor

import (
	"context"
	"errors"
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
	IsFailed      bool // its error has ended the application
	IsCanceled    bool // the context of its command has stopped the application
}

// Ends returns how the application's incarnations have ended so far.
func (s *Supervisor) Ends() Ends {
	s.mu.Lock()
	defer s.mu.Unlock()
	ends := s.ends
	ends.IsCanceled = context.Cause(s.term.ctx) == errContextCanceled
	return ends
}

// EndedUnasked reports whether the application has ended without an error, a stop or a crash. It has
// then finished, or the context of its command has stopped it.
func (s *Supervisor) EndedUnasked() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	cause := context.Cause(s.term.ctx)
	return cause == errContextCanceled || (cause == nil && s.ends.IsFinished)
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
	isCancellation := in.returnedCancellation()
	if err == nil || (isCancellation && (stopping || ending)) {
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
	panicked := errors.As(err, new(*panicError))
	summary := Summary(err)
	isFinal := errors.As(err, new(startError)) || isRace(err) // no restart can help
	countsAtEnd := strict || panicked || isFinal
	if ending && !countsAtEnd {
		s.cfg.Note(NormalEnd, "exited at the end of the test: "+summary, nil)
		return false
	}
	s.noteFailure(err, strict || isFinal)
	in.noteHandled() // the test's logger may call Err
	if failsTest := strict || isFinal || (panicked && !s.panicked.Swap(true)); failsTest {
		s.cfg.Note(AbnormalEnd, "failed: "+summary, nil) // Fail prints the error
		if !panicked && !isFinal {
			err = RestartableError{err, in.inShutdown, isCancellation}
		}
		s.cfg.Fail(err)
	} else {
		s.cfg.Note(AbnormalEnd, "failed", err)
	}
	return !isFinal && !strict
}

// RestartableError is passed to Config.Fail for an error that counts only because of Config.ErrorsFail.
type RestartableError struct {
	error
	InShutdown     bool // the application was told to stop, or the test had ended
	IsCancellation bool // it has returned a cancellation without being told to stop
}

func (e RestartableError) Unwrap() error { return e.error }
