package ledger

import (
	"iter"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRepeats(t *testing.T) {
	m, _ := fetchedFrom(0)
	requireCannotCheck(t, m.NotHandledOnce(), "orders-0: the group was sent records, but MarkHandled")
	m.handle(1, 0, 2, 3)
	m.commit(4)
	require.Empty(t, m.NotHandledOnce())
	m.handle(3, 1)
	requireFinding(t, m.NotHandledOnce(), "orders-0: offsets 1, 3 handled more than once")
	m.handle(1)
	requireFinding(t, m.NotHandledOnce(), "(3 repeats in all)")
	require.Empty(t, m.Unhandled())
}

func TestUnhandledRecordIsNotHandledOnce(t *testing.T) {
	m, _ := fetchedFrom(0)
	m.handle(0)
	m.commit(2)
	requireFinding(t, m.NotHandledOnce(), "offset 1 never handled")
}

func TestNewRecordAtATruncatedOffsetIsNoRepeat(t *testing.T) {
	m, _ := fetchedFrom(9)
	m.handle(9)
	m.w.p.Truncate(9)
	m.handle(9)
	require.Empty(t, m.NotHandledOnce())
}

// compacted is a log that has lost its record at offset 0.
type compacted struct{ *world }

func (compacted) Records(s Span) iter.Seq[Span] { return slices.Values(spans{s}.minus(spans{{0, 1}})) }

func (c compacted) WithPartition(_ TopicPartition, fn func(*Partition, Log)) { fn(c.p, c) }

func TestLateReportOfARemovedRecordIsItsFirst(t *testing.T) {
	m, _ := fetchedFrom(0)
	m.w.l.env = compacted{m.w}
	m.handle(1)
	m.commit(2)
	m.handle(0)
	require.Empty(t, m.NotHandledOnce())
	m.handle(0)
	requireFinding(t, m.NotHandledOnce(), "offset 0 handled more than once")
}

// sparse is a log that has records only at odd offsets.
type sparse struct{ *world }

func (sparse) Records(s Span) iter.Seq[Span] {
	return func(yield func(Span) bool) {
		for offset := s.From | 1; offset < s.To && yield(Span{offset, offset + 1}); offset += 2 {
		}
	}
}

func (s sparse) WithPartition(_ TopicPartition, fn func(*Partition, Log)) { fn(s.p, s) }

func TestVeryLateReportOfARemovedRecordIsUncertain(t *testing.T) {
	m, _ := fetchedFrom(0)
	m.w.l.env, m.w.end = sparse{m.w}, 1<<40
	for i := range int64(maxExcused + 1) {
		m.handle(2*i + 1)
		m.commit(2*i + 2)
	}
	m.handle(0)
	requireCannotCheck(t, m.NotHandledOnce(), "offset 0 of orders-0")
}

func TestRepeatsAreBounded(t *testing.T) {
	m, _ := fetchedFrom(0)
	m.w.end = 1 << 40
	for i := range int64(2 * maxSpans) {
		m.handle(2*i, 2*i)
	}
	require.Len(t, m.w.p.reportsByGroup["g"].repeats.records, maxSpans)
	requireFinding(t, m.NotHandledOnce(), "(2048 repeats in all)")
}

func TestCommitOverAnEmptyRangeIsNoReport(t *testing.T) {
	m, _ := fetchedFrom(0)
	m.w.l.env = compacted{m.w}
	m.commit(1)
	requireCannotCheck(t, m.NotHandledOnce(), "orders-0: the group was sent records, but MarkHandled")
}
