package supervisor

import (
	"context"
	"errors"
	"os/exec"
	"slices"
	"strings"
)

// Ends counts how an application's incarnations have ended by themselves. It omits crashes, and stops
// without an error.
type Ends struct {
	Failures    int
	LastFailure string // its text, without the stack of a panic
	Finishes    int
	IsFinished  bool // the latest incarnation has returned nil without being told to stop
	IsFailed    bool // its error has ended the application, because of Config.ErrorsFail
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
	if errors.As(err, new(*panicError)) {
		text, _, _ = strings.Cut(text, "\n")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err, s.ends.LastFailure, s.ends.IsFailed = err, text, isFinal
	s.ends.Failures++
}

// handleResult handles the result of an incarnation that has not crashed, and reports whether it needs
// a successor. stopping means that it was told to stop, and ending that the test had ended.
func (s *Supervisor) handleResult(in *Incarnation, stopping, ending bool) (restart bool) {
	err, strict := in.err, s.cfg.ErrorsFail != nil && s.cfg.ErrorsFail()
	exited := err == nil || (stopping && errors.Is(err, context.Canceled))
	if strict && err != nil {
		exited = (stopping || ending) && onlyCancellation(err)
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
	panicked := errors.As(err, new(*panicError))
	firstLine, _, _ := strings.Cut(err.Error(), "\n")
	countsAtEnd := strict || panicked || errors.Is(err, exec.ErrNotFound) || errors.Is(err, errNilCommand)
	if ending && !countsAtEnd {
		s.cfg.Note(NormalEnd, "exited at the end of the test: "+firstLine, nil)
		return false
	}
	s.noteFailure(err, strict && !stopping)
	permanent := errors.As(err, new(startError))
	// A test can cancel a command's context in a deferred call, before its end can be detected.
	cannotStart := permanent && !errors.Is(err, context.Canceled)
	if failsTest := strict || cannotStart || (panicked && !s.panicked.Swap(true)); failsTest {
		s.cfg.Note(AbnormalEnd, "failed: "+firstLine, nil) // Fail prints the error
		s.cfg.Fail(err)
	} else {
		s.cfg.Note(AbnormalEnd, "failed", err)
	}
	return !permanent && !strict
}

// onlyCancellation reports whether an error says nothing but that a context was canceled. Unlike
// errors.Is, it is false if the cancellation is joined with another error.
func onlyCancellation(err error) bool {
	switch wrapper := err.(type) {
	case interface{ Unwrap() []error }:
		return !slices.ContainsFunc(wrapper.Unwrap(), func(err error) bool { return err != nil && !onlyCancellation(err) })
	case interface{ Unwrap() error }:
		if inner := wrapper.Unwrap(); inner != nil {
			// Some lists of errors unwrap to their next element, of which their own text says nothing.
			describesInner := inner == context.Canceled || strings.Contains(err.Error(), inner.Error())
			return describesInner && onlyCancellation(inner)
		}
	}
	// Many libraries format the context's error or its cause instead of wrapping it.
	text := err.Error()
	isFormatted := !strings.Contains(text, "\n") && slices.ContainsFunc([]error{context.Canceled, errStopped, errRestarted},
		func(cause error) bool { return strings.HasSuffix(text, cause.Error()) })
	return errors.Is(err, context.Canceled) || isFormatted
}
