package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/promise"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// reference compares the output of a run with that of the first run, for one promise.
type reference struct {
	Promise
	*promise.Reference
	first   output
	setting func(string) string

	matcher func() *promise.DeadLetters // only a failure or a dead-letter topic needs it
	parked  func() *promise.Parked      // the dead letters of the first run
}

func newReference(p Promise, first output, setting func(string) string) (*reference, error) {
	identify, _ := promise.ParseIdentity(p.ID) // Validate has accepted it
	records, build := first.records[p.Topic], promise.NewReference
	if p.Guarantee == LastPerKey {
		build = promise.NewTable
	}
	compared, err := build(records, identify)
	if err != nil {
		return nil, err
	}
	ref := &reference{Promise: p, Reference: compared, first: first, setting: setting}
	ref.matcher = sync.OnceValue(func() *promise.DeadLetters { return promise.NewDeadLetters(compared, p.ID, first.inputs) })
	ref.parked = sync.OnceValue(func() *promise.Parked { return ref.matcher().Match(first.letters(p.deadLetters()), first.inputs, nil) })
	if p.Guarantee != OrderPerKey {
		return ref, nil
	}
	if key, split := promise.SplitKey(records); split {
		return nil, fmt.Errorf("the records of key %s are in several partitions, so they have no order", key)
	}
	return ref, ref.CheckOrdered()
}

// comparison is the output of one run beside the reference. Each text lists records, or is empty.
type comparison struct {
	missing, surplus string // for last-per-key, missing lists the keys with another last value
	lost, repeated   string // among the records that the first run parks
	unmatched        string
	parked           bool // the run has parked other records than the first one
	unchecked        bool // see promise.Parked.LastDiffers
}

func (ref *reference) compare(out output) (c comparison) {
	records := out.records[ref.Topic]
	switch {
	case ref.DeadLetter != "":
		return ref.compareWith(out, ref.matcher().Match(out.letters(ref.deadLetters()), out.inputs, ref.parked()))
	case ref.Guarantee == LastPerKey:
		return comparison{missing: ref.LastDiffers(records)}
	}
	return comparison{missing: ref.Missing(records), surplus: ref.Surplus(records)}
}

func (ref *reference) compareWith(out output, parked *promise.Parked) comparison {
	records := out.records[ref.Topic]
	c := comparison{lost: parked.Lost(), repeated: parked.Repeated(), unmatched: parked.Unmatched(), parked: parked.Any()}
	if ref.Guarantee == LastPerKey {
		c.missing, c.unchecked = parked.LastDiffers(records)
	} else {
		c.missing, c.surplus = parked.Missing(records), parked.Surplus(records)
	}
	return c
}

// complete reports whether there is nothing left to wait for.
func (ref *reference) complete(out output) bool {
	c := ref.compare(out)
	return c.missing == "" && c.lost == ""
}

// violation describes how the output breaks the promise, or returns nil. The first line of its text has
// no details, because failures are grouped by it.
func (ref *reference) violation(out output, c comparison) *capture.Message {
	records := out.records[ref.Topic]
	broken := func(how, details string, s symptom.Symptom) *capture.Message {
		s.Topic = ref.Topic
		text := fmt.Sprintf("topic %s breaks the promise %s: %s:%s", textfmt.Printable(ref.Topic), ref.Guarantee, how, details)
		return &capture.Message{Text: text, Symptom: s}
	}
	if ref.Guarantee == OrderPerKey {
		if details := ref.Reordered(records); details != "" {
			return broken("records are out of order", details, symptom.Symptom{Reordered: true})
		}
	}
	if key, split := promise.SplitKey(records); split && (ref.Guarantee == OrderPerKey || ref.Guarantee == LastPerKey) {
		return broken("a key is in several partitions", "\n  - "+key, symptom.Symptom{})
	}
	switch {
	case ref.Guarantee == OrderPerKey:
	case c.missing != "" && ref.Guarantee == LastPerKey:
		return broken("keys end with another value", c.missing+ref.aboutDeadLetters(out, c),
			symptom.Symptom{Missing: true, Reordered: true, WrongValue: true})
	case c.missing != "":
		return broken("records are missing", c.missing+cmp.Or(ref.aboutDeadLetters(out, c), ref.aboutNewValues(out)),
			symptom.Symptom{Missing: true, WrongValue: true})
	case c.lost != "":
		return broken("records that the run without faults parks are missing from "+topicList(ref.deadLetters()),
			c.lost+ref.aboutUnmatched(c), symptom.Symptom{})
	case ref.Guarantee == ExactlyOnce && c.surplus+c.repeated != "":
		return broken("there are too many records", c.surplus+c.repeated+ref.aboutNewValues(out),
			symptom.Symptom{Repeated: true, WrongValue: true})
	}
	return nil
}

// variation explains how a second run without faults differs, or returns "".
func (ref *reference) variation(out output) string {
	vary := ref.Variation
	if ref.Guarantee == LastPerKey {
		vary = ref.LastVariation
	}
	text, stable := vary(out.records[ref.Topic])
	if len(stable) > 0 {
		for i, id := range stable {
			stable[i] = textfmt.Printable(id)
		}
		text += "\nidentify the records by a field that does not vary: set " + ref.setting("Promise.ID") + " to " + strings.Join(stable, " or ")
	}
	if text != "" && ref.Guarantee != LastPerKey {
		text += ref.aboutLastValues(out)
	}
	return text
}

// aboutLastValues suggests last-per-key if the output would keep that promise. The records of a relay
// are no intermediate values, even if it transforms them.
func (ref *reference) aboutLastValues(out output) string {
	if !ref.OnlyEarlierValuesDiffer(out.records[ref.Topic]) || ref.matcher().Relays() {
		return ""
	}
	return "\nthe last value of each key is right; if the topic holds an aggregation or a table, use the promise " + string(LastPerKey)
}

// aboutNewValues is aboutLastValues for a broken promise. It needs a value that the reference lacks,
// because a plain loss also leaves the last values right, and the weaker promise would hide it.
func (ref *reference) aboutNewValues(out output) string {
	if !ref.HasNew(out.records[ref.Topic]) {
		return ""
	}
	return ref.aboutLastValues(out)
}

func (ref *reference) aboutUnmatched(c comparison) string {
	if c.unmatched == "" {
		return ""
	}
	return fmt.Sprintf("\nthese parked records could not be matched with a record of %s:%s\nset %s to a field of the output that is unique and comes from the input record",
		textfmt.Printable(ref.Topic), c.unmatched, ref.setting("Promise.ID"))
}

// aboutDeadLetters names the parked records that have no match, and another topic whose new records
// account for missing ones.
func (ref *reference) aboutDeadLetters(out output, c comparison) string {
	text := ref.aboutUnmatched(c)
	for _, topic := range slices.Sorted(maps.Keys(out.records)) {
		if topic == ref.Topic || slices.Contains(ref.deadLetters(), topic) || len(out.records[topic]) <= len(ref.first.records[topic]) {
			continue
		}
		topics := append(ref.deadLetters(), topic)
		clean := ref.matcher().Match(ref.first.letters(topics), ref.first.inputs, nil)
		if with := ref.compareWith(out, ref.matcher().Match(out.letters(topics), out.inputs, clean)); with.missing != c.missing && !with.unchecked {
			return fmt.Sprintf("%s\nmissing records are in topic %s; if the application parks records there, name it in %s",
				text, textfmt.Printable(topic), ref.setting("Promise.DeadLetter"))
		}
	}
	return text
}
