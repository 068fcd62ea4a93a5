package match

import (
	"bytes"
	"fmt"
	"slices"
)

// Memory is the guard of the process's memory; see package memguard.
type Memory interface {
	Meter() (hold func(bytes int) error)
	Capacity() int64 // 0 for no limit
}

// These are estimates of memory, without the data. They decide only when the guard measures, and
// how much room it asks for.
const (
	recordMemory  = 256
	headerMemory  = 48
	patternMemory = 1 << 10
	elementMemory = 64  // of a parsed array or object
	objectMemory  = 320 // of a parsed object
)

// diffShare is the part of the capacity that a diff may parse, with about ten times that in memory.
const diffShare = 64

func (t Topic) diffBytes() int { return int(t.Memory.Capacity() / diffShare) }

// size estimates the memory of a record whose data does not point into the log.
func (r *Record) size() int {
	n := recordMemory + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		n += headerMemory + len(h.Key) + len(h.Value)
	}
	return n
}

// parsedSize estimates the memory that parsing a JSON text takes.
func parsedSize(text []byte) int {
	return 3*len(text) + elementMemory*bytes.Count(text, []byte(",")) + objectMemory*bytes.Count(text, []byte("{"))
}

func (e Expectation) parsedSize() (n int) {
	for i := range e.Patterns {
		p := &e.Patterns[i]
		if n += patternMemory + parsedSize(p.Key); p.isJSON() {
			n += parsedSize(p.Value)
		}
	}
	return n
}

func (e Expectation) comparesJSON() bool {
	return slices.ContainsFunc(e.Patterns, func(p Pattern) bool { return p.isJSON() })
}

// makeRoomFor returns an error unless the search can examine and keep one more record.
func (s *Search) makeRoomFor(r *Record) error {
	n := s.eval.bytes + r.size()
	if s.parses {
		n += parsedSize(r.Value)
	}
	if err := s.hold(n); err != nil {
		return fmt.Errorf("cannot check: %w", err)
	}
	return nil
}
