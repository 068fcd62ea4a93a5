package jsonl

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// Shape says what each JSON value of the input is.
type Shape uint8

// The shapes.
const (
	Detect    Shape = iota // the first value decides
	Envelopes              // an object with a record's key, value, headers and so on
	Events                 // a record's value
)

// Format holds the user's decisions about ambiguous input. The zero value holds none, so a Reader
// warns or fails where it would have to guess. A pointer to it is a [flag.Value].
type Format struct {
	Shape    Shape
	KeyField string        // the field of an event that holds its key; dots separate nested fields
	TimeUnit time.Duration // of numeric timestamps; 0 means milliseconds, with a check of the range
	Lossy    bool          // replacement characters are expected
}

// FormatWords lists the words that [Format.Set] accepts, for help texts.
const FormatWords = "envelopes or events; key:FIELD; seconds, milliseconds, microseconds or nanoseconds; lossy"

var unitNames = map[time.Duration]string{
	time.Second: "seconds", time.Millisecond: "milliseconds", time.Microsecond: "microseconds", time.Nanosecond: "nanoseconds",
}

// Set adds the decisions in a comma-separated list of words. They replace earlier decisions.
func (f *Format) Set(words string) error {
	var given Format
	for word := range strings.SplitSeq(words, ",") {
		if err := given.add(strings.TrimSpace(word)); err != nil {
			return err
		}
	}
	if given.Shape != Detect {
		f.Shape, f.KeyField = given.Shape, given.KeyField
	}
	if given.TimeUnit != 0 {
		f.TimeUnit = given.TimeUnit
	}
	f.Lossy = f.Lossy || given.Lossy
	return nil
}

func (f *Format) add(word string) error {
	for unit, name := range unitNames {
		if word == name {
			if f.TimeUnit != 0 && f.TimeUnit != unit {
				return errors.New("give only one unit of time")
			}
			f.TimeUnit = unit
			return nil
		}
	}
	shape := Events
	switch name, isKey := strings.CutPrefix(word, "key:"); {
	case word == "lossy":
		f.Lossy = true
		return nil
	case word == "envelopes":
		shape = Envelopes
	case isKey && f.KeyField != "":
		return errors.New("give only one key:FIELD")
	case isKey && name != "":
		f.KeyField = name
	case word != "events":
		return fmt.Errorf("unknown format %.60q; the words are %s", word, FormatWords)
	}
	if f.Shape != Detect && f.Shape != shape {
		return errors.New("envelopes cannot be combined with events or key:FIELD")
	}
	f.Shape = shape
	return nil
}

// String returns the words that Set accepts for f.
func (f Format) String() string {
	var words []string
	switch {
	case f.KeyField != "":
		words = append(words, "key:"+f.KeyField)
	case f.Shape == Events:
		words = append(words, "events")
	case f.Shape == Envelopes:
		words = append(words, "envelopes")
	}
	if f.TimeUnit != 0 {
		words = append(words, unitNames[f.TimeUnit])
	}
	if f.Lossy {
		words = append(words, "lossy")
	}
	return strings.Join(words, ",")
}
