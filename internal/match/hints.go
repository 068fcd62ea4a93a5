package match

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/schemas"
)

func (t Topic) readCommittedHint() string {
	return t.Audience.Pick("; did you mean ReadCommitted()?", "; did you mean read_committed?")
}

// log returns all records, visible or not, and which of them are matched. It serves hints only, so
// a topic that cannot be read has no records.
func (t Topic) log() (all []*Record, matched map[*Record]bool, state *topicState) {
	t.ReadCommitted = false
	extent, err := t.Source.Extent(t.Name)
	if err != nil {
		return nil, nil, nil
	}
	all, _ = t.Records()
	state, _ = t.Tracker.state(t.Name, extent)
	t.Tracker.mu.Lock()
	defer t.Tracker.mu.Unlock()
	matched = map[*Record]bool{}
	for _, r := range all {
		if state.matched(r.Partition).has(r.Offset) {
			matched[r] = true
		}
	}
	return all, matched, state
}

// notCounted explains why records that fit the expectation were left out.
func (t Topic) notCounted(e Expectation) []string {
	if e.Kind == AtMostOnce {
		return nil
	}
	all, matched, _ := t.log()
	x := newIndex(e.Patterns)
	skipped := slices.DeleteFunc(all, func(r *Record) bool {
		return !matched[r] && t.visible(r) || e.Kind != Count && len(x.lookup(r)) == 0
	})
	return list(skipped, "", func(r *Record) string {
		why := r.Hidden
		if matched[r] {
			why = t.Audience.Pick("an earlier Await or Require call has matched it", "an earlier wait or assertion has matched it") +
				", and each record counts once"
		}
		return fmt.Sprintf("%s at partition %d offset %d doesn't count: %s", r, r.Partition, r.Offset, why)
	})
}

// Uncommitted returns a hint if earlier assertions matched records of aborted or open transactions.
func (t Topic) Uncommitted() []string {
	if t.ReadCommitted {
		return nil
	}
	all, matched, state := t.log()
	var parts []string
	for _, kind := range []struct{ hidden, word string }{{Aborted, "aborted"}, {InOpenTransaction, "open"}} {
		records := slices.DeleteFunc(slices.Clone(all), func(r *Record) bool { return !matched[r] || r.Hidden != kind.hidden })
		if n := len(records); n > 0 {
			parts = append(parts, fmt.Sprintf("%d of the records matched before %s", n, belongs(n, kind.word, records[0])))
		}
	}
	if len(parts) == 0 {
		return nil
	}
	t.Tracker.mu.Lock()
	defer t.Tracker.mu.Unlock()
	state.warned = true
	return []string{strings.Join(parts, "; ") + t.readCommittedHint()}
}

// AbortedWarning returns, once per topic, a warning that an assertion passed on aborted records.
func (t Topic) AbortedWarning() string {
	t.Tracker.mu.Lock()
	defer t.Tracker.mu.Unlock()
	s := t.Tracker.topics[t.Name]
	if s == nil || s.aborted == 0 || s.warned {
		return ""
	}
	s.warned = true
	return fmt.Sprintf("%d of the matched records of topic %s %s%s", s.aborted, t.Name, belongs(s.aborted, "aborted", s.firstAborted), t.readCommittedHint())
}

func belongs(n int, state string, first *Record) string {
	at := fmt.Sprintf("%s at partition %d offset %d", first, first.Partition, first.Offset)
	if n == 1 {
		return fmt.Sprintf("belongs to an %s transaction (%s)", state, at)
	}
	return fmt.Sprintf("belong to %s transactions (the first is %s)", state, at)
}

// AllRecords makes [Topic.Unencoded] examine the whole topic.
const AllRecords = math.MaxInt64

// Unencoded returns a hint for the keys and one for the values that are not in the schema registry's
// wire format, although the topic has a subject for them. It examines the last records of each
// partition, except those that an assertion has matched.
func (t Topic) Unencoded(last int64) (hints []string) {
	for _, part := range []schemas.Part{schemas.Key, schemas.Value} {
		subject := part.Subject(t.Name)
		if t.Schemas == nil || part == schemas.Value && t.Decode != nil || !t.Schemas.Has(subject) {
			continue
		}
		if r := t.firstUnencoded(part, last); r != nil {
			hints = append(hints, fmt.Sprintf("the %s at partition %d offset %d of topic %s lacks the schema registry's prefix "+
				"(a zero byte and a schema ID), although the subject %q exists; write it with a serializer%s",
				part, r.Partition, r.Offset, t.Name, subject, t.Audience.Pick(" or Registry.Attach", "")))
		}
	}
	return hints
}

// firstUnencoded serves a hint, so it ignores errors.
func (t Topic) firstUnencoded(part schemas.Part, last int64) *Record {
	extent, err := t.Source.Extent(t.Name)
	if err != nil {
		return nil
	}
	state, _ := t.Tracker.state(t.Name, extent)
	for p, offsets := range extent.Partitions {
		records, _ := t.Source.Read(t.Name, int32(p), max(0, offsets.End-last))
		t.Tracker.mu.Lock()
		matched := state.matched(int32(p))
		i := slices.IndexFunc(records, func(r Record) bool {
			data := r.Value
			if part == schemas.Key {
				data = r.Key
			}
			return data != nil && !part.Framed(data, r.Headers) && t.visible(&r) && !matched.has(r.Offset)
		})
		t.Tracker.mu.Unlock()
		if i >= 0 {
			return &records[i]
		}
	}
	return nil
}
