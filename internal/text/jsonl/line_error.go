package jsonl

import "fmt"

// LineError says why the record that starts on a line is invalid or was rejected.
type LineError struct {
	Line    int
	Element int // see Record.Element
	Err     error
}

func (e *LineError) Error() string {
	if e.Element > 0 {
		return fmt.Sprintf("line %d, element %d: %v", e.Line, e.Element, e.Err)
	}
	return fmt.Sprintf("line %d: %v", e.Line, e.Err)
}

func (e *LineError) Unwrap() error { return e.Err }
