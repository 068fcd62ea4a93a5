// Package symptom says what a failed assertion has found, as a value that travels with its error.
// A search reads it to look for the cause, so the wording of a message does not affect that.
package symptom

import "errors"

// Symptom is what may be wrong with an application's effects. The zero value names nothing.
type Symptom struct {
	Topic                        string // empty if the assertion is not about one topic
	Missing, Repeated, Reordered bool
	WrongValue                   bool // a record may have a value that no run without faults writes
	// Opaque means that the assertion is the user's own, so it may be about anything.
	Opaque bool
	// Detail is a pointer that the search passes on with its finding, for the code that made the
	// assertion.
	Detail any
}

// OwnCheck is the symptom of the user's own assertion or check command.
var OwnCheck = Symptom{Missing: true, Repeated: true, Opaque: true}

type failure struct {
	error
	symptom Symptom
}

func (f *failure) Unwrap() error { return f.error }

// Attach returns an error with the text of err and a symptom. It returns nil if err is nil.
func Attach(err error, s Symptom) error {
	if err == nil {
		return nil
	}
	return &failure{err, s}
}

// Of returns the symptom of err or of an error that it wraps.
func Of(err error) (_ Symptom, ok bool) {
	defer func() { _ = recover() }() // a test may print a nil pointer whose Unwrap method panics
	var f *failure
	if errors.As(err, &f) {
		return f.symptom, true
	}
	return Symptom{}, false
}
