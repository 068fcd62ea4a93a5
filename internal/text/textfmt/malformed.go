package textfmt

import "errors"

type malformed struct{ error }

func (m malformed) Unwrap() error { return m.error }

// Malformed marks an error that a user's option, flag or file causes by itself. The command has an
// exit code for such errors, and another for failures such as a port in use. Malformed keeps the
// text, and returns nil for nil.
func Malformed(err error) error {
	if err == nil {
		return nil
	}
	return malformed{err}
}

// IsMalformed reports whether err or an error that it wraps is marked.
func IsMalformed(err error) bool { return errors.As(err, new(malformed)) }

// Reword returns an error with another text, which is marked if err is.
func Reword(err error, text string) error {
	if IsMalformed(err) {
		return Malformed(errors.New(text))
	}
	return errors.New(text)
}
