// Package malformed marks the errors that a user's option, flag or file causes by itself. The
// command has an exit code for them, and another for failures such as a port in use.
package malformed

import "errors"

type marked struct{ error }

func (m marked) Unwrap() error { return m.error }

// Mark returns an error with the same text, for which [Is] is true. It returns nil for nil.
func Mark(err error) error {
	if err == nil {
		return nil
	}
	return marked{err}
}

// Is reports whether err or an error that it wraps is marked.
func Is(err error) bool { return errors.As(err, new(marked)) }

// Reword returns an error with another text, which is marked if err is.
func Reword(err error, text string) error {
	if Is(err) {
		return Mark(errors.New(text))
	}
	return errors.New(text)
}
