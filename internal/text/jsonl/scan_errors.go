package jsonl

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
)

// hint ends each error about input that is not JSON.
const hint = "each record must be one complete JSON object, on its own lines or in an array; " +
	"remove titles and comments, and convert CSV, key|value lines or compressed data to JSON in UTF-8"

// maxQuoted is the number of bytes of a line that an error shows.
const maxQuoted = 60

// invalid adds the position of the last value to an error.
func (s *scanner) invalid(err error) error {
	return &LineError{Line: s.start, Element: s.element, Err: err}
}

// endError returns the reason why the decoder has found no further token.
func (s *scanner) endError() error {
	switch {
	case s.in.err != nil:
		return &LineError{Line: s.line, Err: s.in.err}
	case s.arrayLine > 0:
		return &LineError{Line: s.arrayLine, Err: errors.New("the input ends inside the array that starts here")}
	}
	return io.EOF
}

// unexpected describes text that is in the wrong place on the current line.
func (s *scanner) unexpected(expected string, text []byte) error {
	return &LineError{Line: s.line, Err: fmt.Errorf("expected %s, got %#q; %s", expected, text, hint)}
}

// syntaxError describes a value that is invalid at an offset. It names the value's first line,
// because an incomplete line is noticed only on a later one.
func (s *scanner) syntaxError(buffered []byte, at int) error {
	// The decoder's own message can quote half a character or escape, if its buffer ends there.
	err := json.Unmarshal(s.extend(buffered, at, unitEscapeSize), new(json.RawMessage))
	text := s.lineText(buffered)
	switch s.count(buffered[:at]); {
	case s.line > s.start:
		return s.invalid(fmt.Errorf("%w on line %d, in the record that starts with %#q; %s", err, s.line, text, hint))
	case s.element > 0:
		return s.invalid(fmt.Errorf("%w: %#q; %s", err, text, hint))
	}
	return fmt.Errorf("line %d, byte %d: %w: %#q; %s", s.start, at+1, err, text, hint)
}

// lineText returns the first line of the end of the decoder's buffer, up to maxQuoted bytes.
func (s *scanner) lineText(buffered []byte) []byte {
	text := s.extend(buffered, 0, maxQuoted)
	text = text[:min(len(text), maxQuoted)]
	if end := bytes.IndexAny(text, "\r\n"); end >= 0 {
		return text[:end]
	}
	return text
}

// extend returns the end of the decoder's buffer with enough further input that n bytes or the end
// of a line follow the offset. It consumes no input.
func (s *scanner) extend(buffered []byte, offset, n int) []byte {
	var more []byte
	var err error
	for tail := buffered[offset:]; err == nil && len(tail)+len(more) < n; {
		if bytes.ContainsAny(tail, "\r\n") || bytes.ContainsAny(more, "\r\n") {
			break
		}
		more, err = s.in.text.Peek(len(more) + 1) // the text reader repeats an error
	}
	return append(slices.Clip(buffered), more...)
}
