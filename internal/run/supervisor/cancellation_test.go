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

func TestOnlyCancellation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, dial := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:0")
	cancellations := []error{ctx.Err(), errStopped, dial, fmt.Errorf("consumer: fetching message: %w", ctx.Err())}
	failure := errors.New("flush failed")

	for _, format := range []string{"%v", "polling: %q", "stopped (%v)", "[a] poll: %v.", "%v\n", "errors (1/1), all: [%v]", "%v while waiting for a commit"} {
		for _, c := range cancellations {
			assert.True(t, onlyCancellation(fmt.Errorf(format, c)), format, c)
		}
		assert.False(t, onlyCancellation(fmt.Errorf(format, failure)), format, failure)
	}
	for name, join := range map[string]func(a, b error) error{
		"Join":           func(a, b error) error { return errors.Join(a, b) },
		"formatted Join": func(a, b error) error { return fmt.Errorf("closing: %v", errors.Join(a, b)) },
		"quoted Join":    func(a, b error) error { return fmt.Errorf("%q", errors.Join(a, b)) },
		"slice":          func(a, b error) error { return fmt.Errorf("[worker 1] %v", []error{a, nil, b}) },
		"pair":           func(a, b error) error { return fmt.Errorf("%v", []error{a, b}) },
		"chain":          func(a, b error) error { return chain{a, b} },
		"structs":        func(a, b error) error { return fmt.Errorf("poll: %v", []fetchError{{"orders", 0, a}, {"", -1, b}}) },
		"fields":         func(a, b error) error { return fmt.Errorf("%+v", []fetchError{{"orders", 0, a}, {"", -1, b}}) },
		"quoted":         func(a, b error) error { return fmt.Errorf("%q", []error{a, b}) },
		"commas":         func(a, b error) error { return fmt.Errorf("[%v, %v]", a, b) },
		"semicolons":     func(a, b error) error { return fmt.Errorf("(%v; %v)", a, b) },
		"bullets":        func(a, b error) error { return fmt.Errorf("2 errors occurred:\n\t* %v\n\t* %v\n\n", a, b) },
	} {
		for _, c := range cancellations {
			assert.True(t, onlyCancellation(join(c, dial)), "%s: %v", name, join(c, dial))
			assert.False(t, onlyCancellation(join(c, failure)), "%s: %v", name, join(c, failure))
			assert.False(t, onlyCancellation(join(failure, c)), "%s: %v", name, join(failure, c))
		}
	}
	for text, want := range map[string]bool{
		"[context canceled context canceled]":                    true,
		"{ -1 context canceled}":                                 true,
		"map[0:context canceled 1:context canceled]":             true,
		"dial tcp [::1]:9092: operation was canceled":            true,
		"[dial tcp [::1]:9092: operation was canceled]":          true,
		"stopping; reason: context canceled":                     true,
		"[flush failed context canceled]":                        false,
		"[context canceled flush failed]":                        false,
		"[commit: disk full poll: context canceled]":             false,
		"map[0:flush failed 1:context canceled]":                 false,
		"[{orders 0 flush failed}] and [{ -1 context canceled}]": false,
		"context canceled: flush failed":                         false,
		"context canceled (flush failed)":                        false,
		"context canceled while flushing: disk full":             false,
		"flush failed:":                    false,
		"{A:disk full B:context canceled}": false,
		"[<nil>]":                          false,
		"[]":                               false,
		"":                                 false,
	} {
		assert.Equal(t, want, onlyCancellation(errors.New(text)), text)
	}
}
