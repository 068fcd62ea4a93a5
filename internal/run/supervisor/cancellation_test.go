package supervisor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
)

// fetchError has the fields of franz-go's FetchError.
type fetchError struct {
	Topic     string
	Partition int32
	Err       error
}

// chain unwraps to one error after another.
type chain []error

func (c chain) Error() string { return c[0].Error() }

func (c chain) Unwrap() error {
	if len(c) == 1 {
		return nil
	}
	return c[1:]
}

// uncounted is a slice whose text omits its elements, as that of sarama's ProducerErrors does.
type uncounted []error

func (u uncounted) Error() string { return fmt.Sprintf("Failed to deliver %d messages.", len(u)) }

// opaque wraps an error without showing its text.
type opaque struct{ cause error }

func (opaque) Error() string   { return "the consumer has ended" }
func (e opaque) Unwrap() error { return e.cause }

func TestIsCancellation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, dial := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:0")
	cancellations := []error{ctx.Err(), errStopped, errRestarted, dial, fmt.Errorf("consumer: fetching message: %w", ctx.Err())}
	failure := errors.New("flush failed")

	for _, format := range []string{
		"%v", "polling: %w", "polling: %v", "polling: %q", "stopped (%v)", "[a] poll: %v.", "%v\n", "errors (1/1), all: [%v]",
		"%w while waiting for a commit", "1 error occurred:\n\t* %v\n\n",
	} {
		for _, c := range cancellations {
			assert.True(t, isCancellation(fmt.Errorf(format, c)), format, c)
		}
		assert.False(t, isCancellation(fmt.Errorf(format, failure)), format, failure)
	}
	for name, join := range map[string]func(a, b error) error{
		"Join":            func(a, b error) error { return errors.Join(a, b) },
		"wrapped Join":    func(a, b error) error { return fmt.Errorf("closing: %w", errors.Join(a, b)) },
		"formatted Join":  func(a, b error) error { return fmt.Errorf("closing: %v", errors.Join(a, b)) },
		"chain":           func(a, b error) error { return chain{a, b} },
		"slice in a Join": func(a, b error) error { return fmt.Errorf("send: %w", errors.Join(a, uncounted{nil, b})) },
		"semicolons":      func(a, b error) error { return fmt.Errorf("(%v; %v)", a, b) },
		"one is wrapped":  func(a, b error) error { return fmt.Errorf("%w; flush: %v", a, b) },
		"newline":         func(a, b error) error { return fmt.Errorf("flush: %v\n%w", a, b) },
		"bullets":         func(a, b error) error { return fmt.Errorf("2 errors occurred:\n\t* %v\n\t* %v\n\n", a, b) },
	} {
		for _, c := range cancellations {
			assert.True(t, isCancellation(join(c, dial)), "%s: %v", name, join(c, dial))
			assert.False(t, isCancellation(join(c, failure)), "%s: %v", name, join(c, failure))
			assert.False(t, isCancellation(join(failure, c)), "%s: %v", name, join(failure, c))
		}
	}
	for err, want := range map[error]bool{
		opaque{ctx.Err()}: true,
		fmt.Errorf("consume: %w, close: %w", ctx.Err(), failure):                         false,
		fmt.Errorf("%w, last err: %w", ctx.Err(), errors.New("CONCURRENT_TRANSACTIONS")): true,
		fmt.Errorf("%w, last err: %w", errors.New("records have timed out"), failure):    false,
		fmt.Errorf("gave up, last err: %v", ctx.Err()):                                   true,
		opaque{failure}: false,
		fmt.Errorf("%w: %w", errors.New("polling"), ctx.Err()):       true,
		fmt.Errorf("%v", []fetchError{{"", -1, ctx.Err()}}):          true,
		fmt.Errorf("%+v", []fetchError{{"", -1, ctx.Err()}}):         true,
		fmt.Errorf("%v", []fetchError{{"orders", 0, failure}}):       false,
		fmt.Errorf("%v", []error{ctx.Err(), ctx.Err()}):              true,
		fmt.Errorf("%v", []error{fmt.Errorf("poll: %w", ctx.Err())}): true,
		fmt.Errorf("%v", []error{failure, ctx.Err()}):                false,
		fmt.Errorf("%v", []error{ctx.Err(), failure}):                false,
		fmt.Errorf("%v: flush failed", ctx.Err()):                    false,
		fmt.Errorf("%w: %w", (*net.AddrError)(nil), ctx.Err()):       true,
		context.DeadlineExceeded:                                     false,
		errors.New(""):                                               false,
	} {
		assert.Equal(t, want, isCancellation(err), err)
	}
}
