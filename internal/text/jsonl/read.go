package jsonl

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
)

// Options configure a Reader.
type Options struct {
	Format Format
	// Setting shows users how to choose a format. It has one verb for the format's word, as in
	// "-load-format %s", which is the default.
	Setting string
	// Warn receives each kind of warning once. The text starts with "line N". It may be nil.
	Warn func(text string)
}

// Reader reads records one by one. It accepts JSON Lines, indented objects and arrays, with a byte
// order mark, in UTF-16, and with any line ending.
type Reader struct {
	options Options
	scanner *scanner
	shape   Shape
	fields  []field // reused
	warned  warning
	err     error
}

// NewReader returns a Reader that has not read anything yet.
func NewReader(input io.Reader, o Options) *Reader {
	return &Reader{options: o, scanner: newScanner(input), shape: o.Format.Shape}
}

// Next returns the next record, which owns its memory, as soon as the input has its last byte, or
// the end of its line if it is a scalar. The test for a byte order mark needs the first three bytes.
// Next returns io.EOF at the end. Any other error starts with "line N", and later calls repeat it.
func (r *Reader) Next() (Record, error) {
	var value []byte
	if r.err == nil {
		value, r.err = r.scanner.next()
	}
	if r.err != nil {
		return Record{}, r.err
	}
	record, err := r.parse(value)
	if err != nil {
		r.err = r.scanner.invalid(err)
		return Record{}, r.err
	}
	record.Line, record.Element = r.scanner.start, r.scanner.element
	return record, nil
}

func (r *Reader) parse(value []byte) (_ Record, err error) {
	r.fields = r.fields[:0]
	if value[0] == '{' {
		r.fields = appendFields(r.fields, value)
	} else if r.options.Format.Shape != Events {
		return Record{}, errors.New(`expected a JSON object, such as {"key":"k","value":"v"}` + r.orEvents())
	}
	if r.shape == Detect {
		if r.shape, err = r.detect(r.fields); err != nil {
			return Record{}, err
		}
	}
	if r.shape == Events {
		return r.event(value, r.fields)
	}
	return r.envelope(value, r.fields)
}

// warning is a set of kinds of warnings.
type warning uint8

const (
	warnShape warning = 1 << iota
	warnUnit
	warnLossy
	warnArrays
)

func (r *Reader) warn(kind warning, format string, args ...any) {
	if r.warned&kind == 0 && r.options.Warn != nil {
		r.options.Warn(r.scanner.invalid(fmt.Errorf(format, args...)).Error())
	}
	r.warned |= kind
}

// setting returns the flag or call that selects a format.
func (r *Reader) setting(word string) string {
	return fmt.Sprintf(cmp.Or(r.options.Setting, "-load-format %s"), word)
}

// orEvents returns the end of an error about an invalid envelope.
func (r *Reader) orEvents() string {
	if r.options.Format.Shape != Detect {
		return ""
	}
	return "; for plain events use " + r.setting("events")
}

// checkText warns of U+FFFD, which rpk and jq write in place of bytes that are not UTF-8.
func (r *Reader) checkText(f field, data []byte) {
	if !r.options.Format.Lossy && bytes.Contains(data, []byte("\ufffd")) && !strings.HasSuffix(f.name, "_base64") {
		r.warn(warnLossy, "%q has replacement characters (U+FFFD), so the export has probably lost binary data; export it with kcat -J and without jq, or accept the text with %s",
			f.name, r.setting("lossy"))
	}
}
