package match

import (
	"errors"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/schemas"
	"github.com/fakekafka/fakekafka/internal/text/audience"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Source is a cluster whose topics can be read.
type Source interface {
	// Extent returns the current size of a topic.
	Extent(topic string) (Extent, error)
	// Read returns a partition's records from an offset on, without transaction markers.
	Read(topic string, partition int32, from int64) ([]Record, error)
}

// Extent identifies a topic and says how far it can be read.
type Extent struct {
	ID         [16]byte
	Partitions []Offsets
	// Truncations lists, by partition, the end offset after each truncation, oldest first.
	Truncations map[int32][]int64
}

// Offsets are a partition's log start, last stable and end offsets.
type Offsets struct{ Start, Stable, End int64 }

// Topic is a topic as one handle sees it.
type Topic struct {
	Source        Source
	Tracker       *Tracker
	Name          string
	ReadCommitted bool
	Decode        Decoder
	Schemas       schemas.Registry // nil if the cluster has none
	Audience      audience.Audience
}

// present gives a record the decoders of the handle.
func (t Topic) present(r *Record) {
	r.decode, r.schemas, r.doc, r.key = t.Decode, t.Schemas, nil, nil
	r.audience = t.Audience
}

func (t Topic) visible(r *Record) bool { return !t.ReadCommitted || r.Hidden == "" }

// Records returns all visible records, partition by partition.
func (t Topic) Records() ([]*Record, error) {
	extent, err := t.Source.Extent(t.Name)
	if err != nil {
		return nil, err
	}
	var all []*Record
	for p := range extent.Partitions {
		records, err := t.Source.Read(t.Name, int32(p), 0)
		if err != nil {
			return nil, err
		}
		for i := range records {
			if r := &records[i]; t.visible(r) {
				t.present(r)
				all = append(all, r)
			}
		}
	}
	return all, nil
}

// Search is one assertion in progress. Each Step reads only the records that are new.
type Search struct {
	topic       Topic
	expectation Expectation
	invalid     error // the expectation can never be evaluated
	err         error // of the last read

	state   *topicState
	version int
	extent  Extent
	next    map[int32]int64
	eval    *evaluation
}

// Search begins an assertion.
func (t Topic) Search(e Expectation) *Search {
	return &Search{topic: t, expectation: e, invalid: e.compile(t.Schemas)}
}

// Step reports whether the expectation holds now. If so, it marks and returns the accepted records.
func (s *Search) Step() (accepted []*Record, ok bool) {
	for s.invalid == nil {
		if s.err = s.read(); s.err != nil {
			break
		}
		if accepted, ok = s.eval.result(); !ok {
			break
		}
		if s.commit(accepted) {
			return accepted, true
		}
	}
	return nil, false
}

// commit fails if a concurrent assertion has marked records since this one started reading.
func (s *Search) commit(accepted []*Record) bool {
	s.topic.Tracker.mu.Lock()
	defer s.topic.Tracker.mu.Unlock()
	if s.state.version != s.version {
		return false
	}
	s.state.mark(accepted)
	if kind := s.expectation.Kind; kind == AtLeastOnce || kind == AtMostOnce {
		s.state.standing = append(s.state.standing, standing{s.topic, s.expectation})
	}
	return true
}

// Restart makes the next Step read everything again, so that Diff shows the current state of
// transactions.
func (s *Search) Restart() { s.state = nil }

// Final reports whether waiting for more records is pointless.
func (s *Search) Final() bool { return s.invalid != nil || s.err == nil && s.eval.final }

// Changed reports whether another Step could have a different result. It runs no user code.
func (s *Search) Changed() bool {
	extent, err := s.topic.Source.Extent(s.topic.Name)
	if err != nil {
		return false
	}
	_, version := s.topic.Tracker.state(s.topic.Name, extent)
	return version != s.version || extent.ID != s.extent.ID || !slices.Equal(extent.Partitions, s.extent.Partitions)
}

func (s *Search) read() error {
	extent, err := s.topic.Source.Extent(s.topic.Name)
	if err != nil {
		return err
	}
	before := s.extent.Partitions
	s.extent = extent
	if state, version := s.topic.Tracker.state(s.topic.Name, extent); state != s.state || version != s.version || s.err != nil {
		s.state, s.version, s.next, s.eval, before = state, version, map[int32]int64{}, newEvaluation(s.expectation), nil
	}
	for p, offsets := range extent.Partitions {
		if p < len(before) && before[p] == offsets {
			continue
		}
		records, err := s.readPartition(int32(p))
		if err != nil {
			return err
		}
		for _, r := range records {
			s.eval.add(r)
		}
	}
	return nil
}

func (s *Search) readPartition(p int32) (fresh []*Record, err error) {
	// A duplicate is a duplicate even if an earlier assertion has matched the first copy.
	includeMatched := s.expectation.Kind == AtMostOnce
	mu := &s.topic.Tracker.mu
	mu.Lock()
	matched, from := s.state.matched(p), s.next[p]
	if !includeMatched {
		from = max(from, matched.from)
	}
	mu.Unlock()
	records, err := s.topic.Source.Read(s.topic.Name, p, from)
	if err != nil {
		return nil, err
	}
	mu.Lock()
	defer mu.Unlock()
	if from <= matched.from {
		matched.skipGaps(records)
	}
	for i := range records {
		r := &records[i]
		if !s.topic.visible(r) && r.Hidden != Aborted {
			break // it may become visible later
		}
		s.next[p] = r.Offset + 1
		if s.topic.visible(r) && (includeMatched || !matched.has(r.Offset)) {
			s.topic.present(r)
			fresh = append(fresh, r)
		}
	}
	return fresh, nil
}

// Diff explains why the last Step failed.
func (s *Search) Diff() string {
	if err := errors.Join(s.invalid, s.err); err != nil {
		return "    " + err.Error()
	}
	return s.eval.diff() + textfmt.Lines(append(s.topic.notCounted(s.expectation), s.topic.Uncommitted()...))
}

// Unmatched describes the records that no assertion has accepted, and the duplicates that an
// earlier AtMostOnce forbids. It returns "" if there are none.
func (t Topic) Unmatched() (string, error) {
	s := t.Search(Expectation{Kind: Count})
	if err := s.read(); err != nil {
		return "", err
	}
	t.Tracker.mu.Lock()
	standing := slices.Clone(s.state.standing)
	t.Tracker.mu.Unlock()
	// Every AtMostOnce is checked against the whole topic, whichever assertions accepted the copies.
	var broken []string
	holding := standing[:0]
	for _, e := range standing {
		if e.Kind == AtMostOnce {
			again := &Search{topic: e.topic, expectation: e.Expectation}
			if err := again.read(); err != nil {
				return "", err
			}
			if again.Final() {
				broken = append(broken, t.Audience.Pick("an earlier AtMostOnce no longer holds: ", "an earlier at_most_once no longer holds: ")+
					strings.TrimSpace(again.eval.diff()))
				continue
			}
		}
		holding = append(holding, e)
	}
	left := s.eval.records
	for _, e := range holding {
		if len(left) == 0 {
			break
		}
		x := newIndex(e.Patterns)
		left = slices.DeleteFunc(left, func(r *Record) bool {
			seen := *r // as the handle of that assertion sees it
			e.topic.present(&seen)
			return e.topic.visible(r) && len(x.lookup(&seen)) > 0
		})
	}
	switch {
	case len(left) == 0 && len(broken) == 0:
		return "", nil
	case len(left) == 0:
		return "a duplicate:" + textfmt.Lines(append(broken, t.Uncommitted()...)), nil
	}
	return textfmt.Count(len(left), "record") + ":" + textfmt.Lines(slices.Concat(list(left, "", s.eval.actual), broken, t.Uncommitted())), nil
}
