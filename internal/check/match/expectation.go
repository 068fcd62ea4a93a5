package match

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// Kind selects how an expectation treats order and duplicates. Its value appears in messages.
type Kind string

// The kinds of expectation.
const (
	InOrder     Kind = "in order"
	PerKey      Kind = "in order for each key"
	AnyOrder    Kind = "in any order"
	AtLeastOnce Kind = "at least once each"
	AtMostOnce  Kind = "at most once each"
	Count       Kind = "with any content"
	NoMore      Kind = "no more records"
)

// Expectation is a list of expected records.
type Expectation struct {
	Kind     Kind
	Patterns []Pattern
	N        int // the number of records, for Count
}

// IsEmpty reports whether the expectation has no records. Every kind then means the same as NoMore.
func (e Expectation) IsEmpty() bool { return e.Kind != "" && len(e.Patterns)+e.N == 0 }

// ProvesAbsence reports whether a record anywhere in the topic's history can make the expectation fail.
func (e Expectation) ProvesAbsence() bool { return e.Kind == AtMostOnce || e.IsEmpty() }

func (e Expectation) compile(registry schemas.Registry) error {
	switch {
	case e.Kind == "":
		return errors.New("the Expectation is the zero value: create it with InOrder, PerKey, AnyOrder, AtLeastOnce or AtMostOnce")
	case e.N < 0:
		return errors.New("the number of records must not be negative")
	}
	for i := range e.Patterns {
		p := &e.Patterns[i]
		err := p.compile(registry)
		switch {
		case e.Kind == PerKey && p.AnyKey:
			err = errors.New("PerKey needs its key: add WithKey")
		case e.Kind == AtMostOnce && p.Offset != 0:
			err = errors.New("a duplicate has another offset, so leave the Offset field 0")
		}
		if err != nil {
			return fmt.Errorf("expected record %d (%s) is invalid: %w", i+1, p, err)
		}
	}
	return nil
}

// evaluation checks one expectation against records as they arrive, each partition in offset order.
type evaluation struct {
	Expectation
	retained
	final bool // no further record can satisfy the expectation
	early bool // see Search.EarlyDiff

	unchecked string // why the search cannot tell whether the expectation holds; see unchecked.go
	// The patterns that compare JSON, and those that compare text. mayBeCopy builds them.
	jsonOutlines, textOutlines outlines

	withheld *Record  // the first record that the search needs, and whose transaction is open
	misses   misses   // for AtMostOnce
	spread   string   // why PerKey fails; see Search.rejectsSpreadKey
	broken   []string // for NoMore: the diffs of the earlier AtMostOnce that no longer hold

	pairing  *pairing                    // for the kinds that ignore order
	queues   map[string][]int            // for the ordered kinds: positions in Patterns, by plainQueue
	encoded  map[string]map[string][]int // likewise for encoded keys, by dialect and keyName
	checked  map[string]int              // how much of each queue partition 0 has filled
	jsonKeys map[string]bool             // for PerKey: the jsonName of each JSON key
}

func newEvaluation(e Expectation) *evaluation {
	v := &evaluation{Expectation: e}
	switch e.Kind {
	case InOrder, PerKey:
		v.queues, v.encoded, v.checked = map[string][]int{}, map[string]map[string][]int{}, map[string]int{}
		v.jsonKeys = map[string]bool{}
		for i := range e.Patterns {
			if p := &e.Patterns[i]; p.JSONKey {
				v.jsonKeys[jsonName(p.key.root)] = true
			}
		}
		for i := range e.Patterns {
			q := v.plainQueue(e.Patterns[i].Key)
			v.queues[q] = append(v.queues[q], i)
		}
	case AnyOrder, AtLeastOnce, AtMostOnce:
		v.pairing = &pairing{index: newIndex(e.Patterns), duplicates: e.Kind == AtLeastOnce}
		v.misses.patterns = e.Patterns
	}
	return v
}

// queueOf names the sequence within which a record's order matters, and returns its patterns.
func (v *evaluation) queueOf(r *Record) (name string, patterns []int) {
	if v.Kind != PerKey || !r.keyForm().decoded() {
		name = v.plainQueue(r.Key)
		return name, v.queues[name]
	}
	got := r.keyForm()
	if v.encoded[got.dialect] == nil {
		v.encoded[got.dialect] = v.queuesFor(got)
	}
	shown := got.shown() // It stays the same if a new version of the schema adds a logical type.
	patterns = v.encoded[got.dialect][keyName(got.text, got.root)]
	if patterns == nil && len(v.jsonKeys) > 0 { // a number may have another spelling
		patterns = v.encoded[got.dialect][jsonName(got.document().root)]
	}
	return keyName(shown, container(shown)), patterns
}

// queuesFor groups the patterns by what their keys mean in the dialect of a record's key.
func (v *evaluation) queuesFor(got *keyForm) map[string][]int {
	queues := map[string][]int{}
	add := func(name string, i int) {
		if q := queues[name]; len(q) == 0 || q[len(q)-1] != i {
			queues[name] = append(q, i)
		}
	}
	for i := range v.Patterns {
		if v.Patterns[i].Key == nil {
			continue
		}
		for _, key := range v.Patterns[i].keysFor(got.origin).list {
			if v.Patterns[i].JSONKey {
				add(jsonName(key.root), i)
				key.root = container(key.text)
			}
			add(keyName(key.text, key.root), i)
		}
	}
	return queues
}

// plainQueue names the queue of a key that is not encoded. All spellings of a JSON key share one.
func (v *evaluation) plainQueue(key []byte) string {
	if v.Kind == InOrder || key == nil {
		return ""
	}
	if len(v.jsonKeys) > 0 {
		if root, err := parseJSON(key); err == nil && v.jsonKeys[jsonName(root)] {
			return jsonName(root)
		}
	}
	return "=" + string(key)
}

func (v *evaluation) add(r *Record) {
	switch {
	case v.pairing != nil:
		var matches bool
		matches, r.accepted = v.pairing.add(r)
		if v.Kind == AtMostOnce {
			v.misses.observe(v.pairing.index, r, matches)
			v.unchecked = cmp.Or(v.unchecked, v.blindTo(r))
			v.final = v.final || v.unchecked != "" || (matches && !r.accepted)
			if !matches {
				return
			}
		}
		r.doc = nil // it is many times larger than the value
	case v.queues != nil && r.Partition == 0:
		// Only here is a mismatch final: a record can still arrive ahead of a later partition.
		q, patterns := v.queueOf(r)
		if n := v.checked[q]; n < len(patterns) {
			v.checked[q]++
			v.final = v.final || !v.fits(patterns[n], r)
		}
	}
	v.retain(r)
}

// hasMatchedAll reports whether each pattern of a kind that ignores order has matched a record.
func (v *evaluation) hasMatchedAll() bool {
	return len(v.pairing.matchedClasses()) == len(v.pairing.index.classes)
}

// isSettled reports whether AtMostOnce holds, and would with any further records that resemble no pattern.
func (v *evaluation) isSettled() bool {
	return !v.final && v.withheld == nil && v.misses.looseCopy == "" && v.hasMatchedAll()
}

// fits reports whether the pattern at position i matches r. It remembers the result in place of the
// parsed value, unless a predicate could change it.
func (v *evaluation) fits(i int, r *Record) bool {
	p := &v.Patterns[i]
	if len(p.Predicates) > 0 {
		return p.matches(r)
	}
	if r.tried != int32(i+1) {
		r.tried, r.fits = int32(i+1), p.matches(r)
		r.doc = nil
	}
	return r.fits
}

// blindTo explains why the patterns cannot be compared with a record of a topic that has a schema, or
// returns "". AtMostOnce would otherwise pass because nothing matches.
func (v *evaluation) blindTo(r *Record) string {
	if err := v.pairing.index.tableFor(r).err; err != nil {
		return fmt.Sprintf("the record at %s may be a duplicate, but the expected JSON cannot be compared: %v", r.location(), err)
	}
	if r.lacksEncoding() {
		plain := *r
		plain.hasSubject, plain.doc = false, nil
		if x := v.pairing.index; x.comparesJSON && len(x.lookup(&plain)) > len(x.lookup(r)) {
			return fmt.Sprintf("the record at %s has the expected JSON, but %v", r.location(), r.document().err)
		}
	}
	if !r.encoded() {
		return ""
	}
	switch err := r.document().err; {
	case err != nil && v.mayBeCopy(r, &v.jsonOutlines, (*Pattern).isJSON):
		return fmt.Sprintf("the record at %s may be a duplicate, but %v", r.location(), err)
	case err == nil && v.mayBeCopy(r, &v.textOutlines, (*Pattern).isText):
		return fmt.Sprintf("the record at %s may be a duplicate, but %s", r.location(), useJSON(r))
	}
	return ""
}

// outlines holds patterns without their values.
type outlines struct{ withKeys, withoutKeys *index }

// mayBeCopy reports whether r has the key, the partition and the HasHeaders of a selected pattern.
// A null key excludes no record, because V has one by default. An undecodable key may be any key.
func (v *evaluation) mayBeCopy(r *Record, o *outlines, selects func(*Pattern) bool) bool {
	if o.withKeys == nil {
		*o = outlines{newIndex(nil), newIndex(nil)}
		for _, p := range v.Patterns {
			if !selects(&p) {
				continue
			}
			p.Mode, p.Predicates, p.Timestamp, p.Headers = AnyValue, nil, time.Time{}, nil
			p.AnyKey = p.AnyKey || p.Key == nil
			o.withKeys.add(&p)
			o.withoutKeys.add(p.withAnyKey())
		}
	}
	if o.withKeys.comparesKeys && r.keyForm().err != nil {
		return len(o.withoutKeys.lookup(r)) > 0
	}
	return len(o.withKeys.lookup(r)) > 0
}

// result reports whether the expectation holds. It returns the accepted records in the order of
// the patterns, followed by the duplicates that AtLeastOnce allows.
func (v *evaluation) result() (accepted []*Record, ok bool) {
	switch {
	case v.final:
		return nil, false
	case v.Kind == AtMostOnce:
		partners, _ := v.pairing.partners()
		return slices.DeleteFunc(partners, func(r *Record) bool { return r == nil }), true
	case len(v.records) < len(v.Patterns)+v.N:
		return nil, false
	case v.Kind == Count:
		return v.sorted()[:v.N], true
	case v.pairing == nil:
		partners, _ := v.orderedPartners()
		return partners, !slices.Contains(partners, nil)
	case v.pairing.paired < len(v.Patterns):
		return nil, false
	}
	partners, surplus := v.pairing.partners()
	if v.Kind == AtLeastOnce {
		partners = append(partners, surplus...)
	}
	return partners, true
}

// orderedPartners returns, for each pattern, the record at its position if that record matches.
// misfit is the first record that does not, or nil.
func (v *evaluation) orderedPartners() (partners []*Record, misfit *Record) {
	partners, next := make([]*Record, len(v.Patterns)), map[string]int{}
	for _, r := range v.sorted() {
		q, patterns := v.queueOf(r)
		if n := next[q]; n < len(patterns) {
			next[q]++
			if i := patterns[n]; v.fits(i, r) {
				partners[i] = r
			} else if misfit == nil {
				misfit = r
			}
		}
	}
	return partners, misfit
}
