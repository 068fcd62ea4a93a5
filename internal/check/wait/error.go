package wait

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Error is the error of a wait whose context has ended.
type Error struct {
	Text  string
	Saw   string // the state that the wait saw last, or ""
	Cause error  // the context's error
}

func (e *Error) Error() string { return e.Text }
func (e *Error) Unwrap() error { return e.Cause }

// errorOf returns the error of an evaluation that has ended with err.
func (e *evaluation) errorOf(err error, began time.Time) error {
	if err == nil && e.result == Met {
		return nil
	}
	wanted, got := display.OneLine(e.Wanted), "got:"+e.saw
	hasOwnLines := strings.HasPrefix(e.saw, "\n")
	if e.saw != "" && !hasOwnLines {
		got = "got: " + e.saw
	}
	switch {
	case err == nil:
		return fmt.Errorf("wanted %s; %s", wanted, got)
	case errors.Is(err, context.DeadlineExceeded):
		elapsed := time.Since(began).Round(time.Millisecond)
		return &Error{fmt.Sprintf("wanted %s; after %s %s", wanted, elapsed, got), e.saw, err}
	case errors.Is(err, context.Canceled):
		return &Error{fmt.Sprintf("wanted %s; when the wait was canceled, %s", wanted, got), e.saw, err}
	case hasOwnLines:
		return fmt.Errorf("wanted %s: %w%s", wanted, cmp.Or(e.Ended(), err), e.saw)
	}
	return fmt.Errorf("wanted %s: %w", wanted, cmp.Or(e.Ended(), err))
}

// WithCauses puts lines below the first line of an error, and more at its end. Like WithSuffix, it
// bounds the length of the text.
func WithCauses(err error, below, atEnd []string) error {
	first, rest, more := strings.Cut(err.Error(), "\n")
	if more {
		rest = "\n" + rest
	}
	text := textfmt.Shorten(first + textfmt.Lines(below) + rest + textfmt.Lines(atEnd))
	return &explained{func() string { return text }, err}
}

// WithSuffix extends the text of an error. It calls suffix when the text is first read, so a test that
// only polls a context form does not pay for it. Wrapping the result with fmt.Errorf reads the text.
func WithSuffix(err error, suffix func() string) error {
	return &explained{sync.OnceValue(func() string { return textfmt.Shorten(err.Error() + suffix()) }), err}
}

type explained struct {
	text func() string
	err  error
}

func (e *explained) Error() string { return e.text() }
func (e *explained) Unwrap() error { return e.err }

// GoString keeps the text in the output of assertion libraries that print errors with %#v.
func (e *explained) GoString() string { return strconv.Quote(e.text()) }
