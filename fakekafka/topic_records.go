package fakekafka

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// read is a partition's records from an offset on, as this handle sees them, without those that are seen.
func (t *TopicHandle) read(p int32, from int64, seen *seenRecords) (out []Record, err error) {
	recs, hidden, err := t.k.b.ReadLog(t.name, p, from)
	if err != nil {
		return nil, err
	}
	if seen != nil {
		recs = seen.unseen(recs)
	}
	for _, r := range recs {
		why := hidden(r)
		if t.committed && why != "" {
			continue
		}
		read := recordOf(r, p)
		read.hidden = why
		out = append(out, read)
	}
	return out, nil
}

// text names the topic for messages.
func (t *TopicHandle) text() string {
	if t.committed {
		return "topic " + t.name + ", read committed,"
	}
	return "topic " + t.name
}

// topicMemory is what the handles of a topic remember.
type topicMemory struct {
	mu    sync.Mutex
	next  map[string]int32 // where the next record without a key goes
	seen  map[seenKey]*seenRecords
	loose map[string]*looseMatches // by topic
}

// seenKey names a partition by its topic's id, so that a topic made anew under an old name has not been seen.
type seenKey struct {
	topic     [16]byte
	partition int32
}

// seenRecords is which records of a partition have been seen: all before from, and some more.
type seenRecords struct {
	from int64
	more map[int64]bool
}

// of gives what was seen of a partition. With m.mu held.
func (m *topicMemory) of(k seenKey) *seenRecords {
	s := m.seen[k]
	if s == nil {
		if m.seen == nil {
			m.seen = map[seenKey]*seenRecords{}
		}
		s = &seenRecords{more: map[int64]bool{}}
		m.seen[k] = s
	}
	return s
}

// unseen takes the seen ones out of a partition's records from s.from on, and moves that on.
func (s *seenRecords) unseen(recs []partitionlog.Record) []partitionlog.Record {
	for len(recs) > 0 && s.more[recs[0].Offset] {
		delete(s.more, recs[0].Offset)
		s.from = recs[0].Offset + 1
		recs = recs[1:]
	}
	return slices.DeleteFunc(recs, func(r partitionlog.Record) bool { return s.more[r.Offset] })
}

// Records are the topic's records now: partition by partition, each in order of offsets. Markers of transactions are left out, records of aborted
// transactions are not: [TopicHandle] looks at the log, and ReadCommitted as a consumer does.
func (t *TopicHandle) Records() []Record {
	t.k.mark.Helper()
	rs, err := t.records()
	if err != nil {
		_ = t.k.steered("Records of topic "+t.name, err)
	}
	return rs
}

func (t *TopicHandle) records() ([]Record, error) {
	n, err := t.k.b.Partitions(t.name)
	if err != nil {
		return nil, err
	}
	var all []Record
	for p := range n {
		recs, err := t.read(p, 0, nil)
		if err != nil {
			return nil, err
		}
		all = append(all, recs...)
	}
	return all, nil
}

// unseen is the records that no Await or Require call has seen. With the memory's lock.
func (t *TopicHandle) unseen() ([]Record, error) {
	id, n, err := t.k.b.TopicID(t.name)
	if err != nil {
		return nil, err
	}
	var all []Record
	for p := range n {
		s := t.k.topics.of(seenKey{id, p})
		recs, err := t.read(p, s.from, s)
		if err != nil {
			return nil, err
		}
		all = append(all, recs...)
	}
	return all, nil
}

// tooFew tells whether there can't be n records that no call has seen, without reading them.
func (t *TopicHandle) tooFew(n int) bool {
	id, partitions, err := t.k.b.TopicID(t.name)
	if err != nil {
		return false
	}
	m := &t.k.topics
	m.mu.Lock()
	defer m.mu.Unlock()
	most := 0
	for p := range partitions {
		start, end, _ := t.k.b.LogEnds(t.name, p)
		most += int(end - max(start, m.of(seenKey{id, p}).from))
	}
	return most < n
}

// hasRecords looks for the wanted records among the unseen ones and marks them as seen. saw is nil where ok is true.
func (t *TopicHandle) hasRecords(e Expectation) (ok bool, saw func() string, never bool) {
	if e.order == "" {
		return false, func() string { return "    the expectation is of no kind: make it with InOrder, PerKey or AnyOrder" }, true
	}
	m := &t.k.topics
	m.mu.Lock()
	defer m.mu.Unlock()
	unseen, err := t.unseen()
	if err != nil {
		return false, func() string { return "    " + err.Error() }, false
	}
	matched, diff, never := e.match(unseen)
	if diff != nil {
		return false, diff, never
	}
	id, _, _ := t.k.b.TopicID(t.name)
	for _, r := range matched {
		m.of(seenKey{id, r.Partition}).more[r.Offset] = true
		m.looseOf(t.name).note(r)
	}
	return true, nil, false
}

// Has waits for records; the context bounds the wait. It ends at once where no further record could help.
func (t *TopicHandle) Has(ctx context.Context, e Expectation) error {
	var saw func() string
	few, never := false, false // few: then the records were not read
	wanted := t.wanted(e)
	err := t.k.await(ctx, wanted, func() (ok bool, _ string) {
		// Or else each of thousands of records that come one by one would have all before it read again.
		if few = e.order != inOrder && t.tooFew(len(e.want)); few {
			return false, ""
		}
		ok, saw, never = t.hasRecords(e)
		return ok || never, ""
	})
	if err != nil && few {
		var ok bool
		if ok, saw, _ = t.hasRecords(e); ok { // in the last moment
			return nil
		}
	}
	switch {
	case never:
		return fmt.Errorf("fakekafka: wanted %s; there was:\n%s%s%s", wanted, saw(), t.passedOver(e), t.matchedLoosely())
	case err == nil:
		return nil
	}
	if saw == nil {
		return fmt.Errorf("fakekafka: %w", err)
	}
	return fmt.Errorf("fakekafka: %w\n%s%s%s%s", err, saw(), t.passedOver(e), t.matchedLoosely(), lines(t.unwritten()))
}

func (t *TopicHandle) wanted(e Expectation) string {
	return fmt.Sprintf("%s to hold, %s, %s", t.text(), cmp.Or(e.order, "in an order that is not said"), count(len(e.want), "record"))
}

// AwaitRecords waits until the topic holds the wanted records among those that no earlier call has seen: AwaitRecords(t, InOrder(KV("a", "1"))). A mismatch that
// further records can't mend fails at once.
func (t *TopicHandle) AwaitRecords(tb testing.TB, e Expectation) {
	tb.Helper()
	t.k.within(tb, func(ctx context.Context) error { return t.Has(ctx, e) })
	t.logLoose(tb)
}

// RequireRecords fails the test, with a diff, unless the topic holds the wanted records now, among those that no earlier call has seen.
func (t *TopicHandle) RequireRecords(tb testing.TB, e Expectation) {
	tb.Helper()
	if ok, saw, never := t.hasRecords(e); !ok {
		why := t.passedOver(e) + t.matchedLoosely()
		if !never {
			why += lines(t.unwritten())
		}
		tb.Fatalf("fakekafka: wanted %s; there was:\n%s%s", t.wanted(e), saw(), why)
	}
	t.logLoose(tb)
}

func (t *TopicHandle) requireAllMatched(tb testing.TB) {
	tb.Helper()
	m := &t.k.topics
	m.mu.Lock()
	unseen, err := t.unseen()
	m.mu.Unlock()
	if err != nil {
		tb.Fatalf("fakekafka: wanted no more records in %s: %v", strings.TrimSuffix(t.text(), ","), err)
	}
	if len(unseen) > 0 {
		tb.Fatalf("fakekafka: wanted no more records in %s; there was %s:%s%s", strings.TrimSuffix(t.text(), ","), count(len(unseen), "record"), strings.ReplaceAll(rest(unseen, 0), ", not compared", ""), t.matchedLoosely())
	}
}
