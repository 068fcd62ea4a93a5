package match

import (
	"cmp"
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Source is a cluster whose topics can be read.
type Source interface {
	// Extent returns the current size of a topic.
	Extent(topic string) (Extent, error)
	// Revision returns a number that changes whenever Extent may, or 0 if the source cannot tell.
	Revision(topic string) uint64
	// Scan calls yield for a partition's records from an offset on, without transaction markers, until
	// yield returns false. yield may keep the record.
	Scan(topic string, partition int32, from int64, yield func(*Record) bool) error
	// ScanHistory is Scan that also yields the deleted and compacted records of which the source has
	// copies. The open transaction of an instance that has ended counts as aborted.
	ScanHistory(topic string, partition int32, from int64, yield func(*Record) bool) error
	// Deleted returns, by partition and in order, the offsets of the other deleted and compacted
	// records. It begins at each partition's offset in from, which is 0 if it has none. It omits the
	// offsets that the test itself has deleted, those that are known to have held transaction markers,
	// and with readCommitted those of aborted records.
	Deleted(topic string, from map[int32]int64, readCommitted bool) (map[int32][]Span, error)
}

// Extent identifies a topic and says how far it can be read.
type Extent struct {
	ID         [16]byte
	Revision   uint64 // see Source
	Partitions []Offsets
	// Truncations lists, by partition, the end offset after each truncation, oldest first.
	Truncations map[int32][]int64
	// NeverGrown means that the topic is known to have had all its partitions from its creation.
	NeverGrown bool
}

// Offsets are a partition's log start, last stable and end offsets. Stable may be below Start.
type Offsets struct{ Start, Stable, End int64 }

// Topic is a topic as one handle sees it.
type Topic struct {
	Source        Source
	Tracker       *Tracker
	Name          string
	ReadCommitted bool
	Decode        *Decoder         // may be nil; a pointer tells decoders apart
	Schemas       schemas.Registry // nil if the cluster has none
	Audience      textfmt.Audience
	Memory        Memory
}

// present gives a record the decoders of the handle.
func (t Topic) present(r *Record) {
	r.decode, r.schemas, r.doc, r.key = t.Decode, t.Schemas, nil, nil
	r.audience = t.Audience
}

func (t Topic) visible(r *Record) bool { return !t.ReadCommitted || r.Hidden == "" }

// counts reports whether the handle sees a record now, or is certain to see it later.
func (t Topic) counts(r *Record) bool {
	return !t.ReadCommitted || r.Hidden != Aborted && !r.isUndecided()
}

// scan calls yield for a partition's records, visible or not, until yield returns false.
func (t Topic) scan(partition int32, from int64, yield func(*Record) bool) error {
	return t.Source.Scan(t.Name, partition, from, t.presenting(yield))
}

// presenting returns a function that prepares each record of a scan for yield.
func (t Topic) presenting(yield func(*Record) bool) func(*Record) bool {
	hasSubject := t.Schemas != nil && t.Schemas.Has(schemas.Value.Subject(t.Name))
	return func(r *Record) bool {
		t.present(r)
		r.hasSubject = hasSubject
		return yield(r)
	}
}

// Records returns all visible records, partition by partition.
func (t Topic) Records() ([]*Record, error) {
	extent, err := t.Source.Extent(t.Name)
	if err != nil {
		return nil, err
	}
	var all []*Record
	for p := range extent.Partitions {
		err := t.scan(int32(p), 0, func(r *Record) bool {
			if t.visible(r) {
				all = append(all, r)
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Search is one assertion in progress. Each Step reads only the records that are new.
type Search struct {
	topic       Topic
	expectation Expectation
	invalid     error // the expectation can never be evaluated, or not in the memory that is left
	err         error // of the last read

	hold   func(bytes int) error
	parses bool // the search parses values as JSON

	ignores func(*Record) bool // for NoMore: reports whether an earlier assertion accepts a record
	needs   func(*Record) bool // see Search.withholds
	began   []Offsets          // at the first read

	isNarrow bool    // the current read may skip the records that no pattern can match
	places   *places // of the other records; nil if the last read has skipped none

	state   *topicState
	version int
	extent  Extent
	next    map[int32]int64 // by partition, the offset below which the next read can skip
	eval    *evaluation
}

// Search begins an assertion.
func (t Topic) Search(e Expectation) *Search {
	if e.IsEmpty() {
		e.Kind = NoMore
	}
	s := t.newSearch(e)
	if s.invalid = t.Memory.Meter()(e.parsedSize()); s.invalid == nil {
		s.invalid = e.compile(t.Schemas)
	}
	return s
}

// newSearch is Search for an expectation that is compiled.
func (t Topic) newSearch(e Expectation) *Search {
	return &Search{topic: t, expectation: e, hold: t.Memory.Meter(), parses: e.comparesJSON()}
}

// Step reports whether the expectation holds now. If so, it marks and returns the accepted records.
func (s *Search) Step() (accepted []*Record, ok bool) {
	if s.invalid == nil && s.expectation.Kind == NoMore {
		s.err = s.readRest()
		return nil, s.err == nil && !s.eval.final && s.eval.withheld == nil
	}
	for s.invalid == nil {
		if s.err = s.readNeeded(); s.err != nil {
			break
		}
		if s.expectation.Kind == AtMostOnce && (!s.rulesOutCopies() || s.findsUnexpectedRepeat()) {
			break
		}
		before := accepted
		if accepted, ok = s.eval.result(); !ok {
			break
		}
		// Partitions are read one after another. A record that has since arrived in an earlier one may
		// precede an accepted record in both order and time. A second read with the same result rules
		// that out.
		isConfirmed := !s.dependsOnEarlierPartitions(accepted) || slices.Equal(before, accepted) || !s.Changed()
		if isConfirmed && s.rejectsSpreadKey(accepted) {
			break
		}
		if isConfirmed && s.commit(accepted) {
			return accepted, true
		}
	}
	return nil, false
}

func (s *Search) dependsOnEarlierPartitions(accepted []*Record) bool {
	isOrdered := s.expectation.Kind == InOrder || s.expectation.Kind == PerKey
	return isOrdered && slices.ContainsFunc(accepted, func(r *Record) bool { return r.Partition > 0 })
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
		for class := range s.eval.pairing.matchedClasses() {
			class.pattern.hadMatch = true
		}
		s.state.standing = append(s.state.standing, standing{s.topic, s.expectation, s.extent.Partitions, s.eval.hasMatchedAll()})
	}
	return true
}

// Restart makes the next Step read everything again, so that Diff shows the current state of
// transactions.
func (s *Search) Restart() { s.state = nil }

// Final reports whether waiting for more records is pointless.
func (s *Search) Final() bool { return s.invalid != nil || s.err == nil && s.eval.final }

// Valid reports whether the expectation can be evaluated.
func (s *Search) Valid() bool { return s.invalid == nil }

// Err returns why the last Step could not read the topic, or nil.
func (s *Search) Err() error { return s.err }

// Changed reports whether another Step could have a different result. It runs no user code.
func (s *Search) Changed() bool {
	extent, isSame := s.extent, true
	if extent.Revision == 0 || extent.Revision != s.topic.Source.Revision(s.topic.Name) {
		var err error
		if extent, err = s.topic.Source.Extent(s.topic.Name); err != nil {
			return false
		}
		if isSame = extent.ID == s.extent.ID && slices.Equal(extent.Partitions, s.extent.Partitions); isSame {
			s.extent.Revision = extent.Revision
		}
	}
	_, version := s.topic.Tracker.state(s.topic.Name, extent)
	return version != s.version || !isSame
}

// readNeeded is read, but AtMostOnce first tries only the offsets at which its records can be. The other
// records matter only for a failure, or as evidence that a pattern without a match is wrong.
func (s *Search) readNeeded() error {
	if s.expectation.Kind == AtMostOnce {
		s.isNarrow = true
		err := s.read()
		s.isNarrow = false
		if err != nil || s.places == nil || s.invalid != nil || s.eval.isSettled() {
			return err
		}
	}
	return s.read()
}

func (s *Search) read() error {
	extent, err := s.topic.Source.Extent(s.topic.Name)
	if err != nil {
		return err
	}
	before := s.extent.Partitions
	if s.extent = extent; s.began == nil {
		s.began = extent.Partitions
	}
	// A search that proves absence skips open transactions, so it must read their records again.
	isStale := s.err != nil || s.expectation.ProvesAbsence()
	if state, version := s.topic.Tracker.state(s.topic.Name, extent); state != s.state || version != s.version || isStale {
		s.state, s.version, s.next, s.eval, before = state, version, map[int32]int64{}, newEvaluation(s.expectation), nil
		s.eval.diffBytes = s.topic.diffBytes()
	}
	if s.places = nil; s.isNarrow {
		s.places = s.locate()
	}
	for p, offsets := range extent.Partitions {
		if p < len(before) && before[p] == offsets {
			continue
		}
		read := s.readPartition
		if s.expectation.ProvesAbsence() {
			read = s.readHistory
		}
		if err := cmp.Or(read(int32(p)), s.invalid); err != nil || s.eval.complete() {
			return err
		}
	}
	return nil
}

// readPartition adds the new unmatched records that a consumer receives now.
func (s *Search) readPartition(p int32) error {
	mu := &s.topic.Tracker.mu
	mu.Lock()
	matched := s.state.matched(p)
	from := max(s.next[p], matched.from)
	allMatched := from == matched.from // so far
	mu.Unlock()
	return s.topic.scan(p, from, func(r *Record) bool {
		mu.Lock()
		isMatched := matched.has(r.Offset)
		if allMatched = allMatched && isMatched; allMatched {
			matched.skipTo(r.Offset)
		}
		mu.Unlock()
		if !s.topic.visible(r) && r.Hidden != Aborted {
			return false // it may become visible later
		}
		s.next[p] = r.Offset + 1
		return isMatched || !s.topic.visible(r) || s.add(r)
	})
}

// readHistory adds the records that a consumer has received or will receive. NoMore needs only the
// unmatched ones, but a duplicate is a duplicate even if an earlier assertion has matched a copy.
func (s *Search) readHistory(p int32) error {
	mu, onlyUnmatched := &s.topic.Tracker.mu, s.expectation.Kind == NoMore
	mu.Lock()
	matched, from := s.state.matched(p), int64(0)
	if onlyUnmatched {
		from, _ = matched.firstUnmatched(Span{matched.checked[s.topic.ReadCommitted], math.MaxInt64})
	}
	s.next[p] = matched.from
	mu.Unlock()
	for _, span := range s.places.in(p, from) {
		err := s.topic.Source.ScanHistory(s.topic.Name, p, span.From, s.topic.presenting(func(r *Record) bool {
			mu.Lock()
			isSkipped := onlyUnmatched && matched.has(r.Offset)
			mu.Unlock()
			switch {
			case r.Offset >= span.To:
				return false
			case isSkipped:
			case s.topic.counts(r):
				return s.add(r)
			case s.eval.withheld == nil && s.withholds(r):
				s.eval.withheld = r
			}
			return true
		}))
		if err != nil || s.invalid != nil {
			return err
		}
	}
	return nil
}

// add passes a record to the evaluation, and reports whether the read must continue.
func (s *Search) add(r *Record) bool {
	if s.invalid = s.makeRoomFor(r); s.invalid != nil {
		return false
	}
	if s.ignores == nil || !s.ignores(r) {
		s.eval.add(r)
	}
	return !s.eval.complete()
}

// Diff explains why the last Step failed.
func (s *Search) Diff() string {
	switch err := cmp.Or(s.invalid, s.err); {
	case err != nil:
		return "    " + err.Error()
	case s.CannotCheck():
		return "    cannot check: " + cmp.Or(s.eval.unchecked, s.whyWithheld())
	case s.expectation.ProvesAbsence():
		return s.eval.diff()
	}
	return s.eval.diff() + textfmt.Lines(append(s.topic.notCounted(s.expectation), s.expectation.partitionFieldHint()...))
}

// EarlyDiff is Diff for a wait that ends because the search is Final. It says why, and calls no record
// missing, because the application has had no time to write it.
func (s *Search) EarlyDiff() string {
	if s.Valid() {
		s.eval.early = true
	}
	return s.Diff()
}
