package match

import (
	"fmt"
	"math"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// each calls yield for the last records of each partition, visible or not, until yield returns
// false. It serves hints only, so it ignores errors.
func (t Topic) each(last int64, yield func(r *Record, matched bool) bool) {
	extent, err := t.Source.Extent(t.Name)
	if err != nil {
		return
	}
	state, _ := t.Tracker.state(t.Name, extent)
	for p, more := 0, true; p < len(extent.Partitions) && more; p++ {
		_ = t.scan(int32(p), max(0, extent.Partitions[p].End-last), func(r *Record) bool {
			t.Tracker.mu.Lock()
			matched := state.matched(r.Partition).has(r.Offset)
			t.Tracker.mu.Unlock()
			more = yield(r, matched)
			return more
		})
	}
}

// notCounted explains why records that fit the expectation were left out.
func (t Topic) notCounted(e Expectation) []string {
	var lines []string
	x, omitted := newIndex(e.Patterns), 0
	t.each(AllRecords, func(r *Record, matched bool) bool {
		why := r.Hidden + t.Audience.Pick("; only a handle from ReadUncommitted() reads it", "; only the isolation read_uncommitted reads it")
		switch {
		case !matched && t.visible(r), e.Kind != Count && len(x.lookup(r)) == 0:
			return true
		case len(lines) == maxListed:
			omitted++
			return true
		case matched:
			why = t.Audience.Pick("an earlier Await or Require call has matched it", "an earlier wait or assertion has matched it") +
				", and each record counts once"
		}
		lines = append(lines, fmt.Sprintf("%s at partition %d offset %d doesn't count: %s", r, r.Partition, r.Offset, why))
		return true
	})
	return list(lines, omitted, "", func(line string) string { return line })
}

// partitionFieldHint explains the first pattern whose partition the test may not have meant to require.
func (e Expectation) partitionFieldHint() []string {
	for i, p := range e.Patterns {
		if p.ByField {
			return []string{fmt.Sprintf("the Partition field of expected record %d requires partition %d; leave it 0 to accept any", i+1, p.Partition)}
		}
	}
	return nil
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

func (t Topic) firstUnencoded(part schemas.Part, last int64) (found *Record) {
	t.each(last, func(r *Record, matched bool) bool {
		data := r.Value
		if part == schemas.Key {
			data = r.Key
		}
		if data != nil && !part.Framed(data, r.Headers) && t.visible(r) && !matched {
			found = r
		}
		return found == nil
	})
	return found
}
