package ledger

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
)

func (m *testMember) handle(offsets ...int64) {
	for _, offset := range offsets {
		m.w.l.MarkHandled(m.id, orders0, offset)
	}
}

// outside applies an event that names no member.
func (m *testMember) outside(kind model.EventKind, offset int64, cause string) {
	m.w.l.Apply(&model.Event{Group: m.id, Kind: kind, Partitions: orders(0), Offset: offset, Cause: cause}, nil)
}

func fetchedFrom(offset int64) (*testMember, *testConn) {
	w := newWorld()
	return w.join("g", "m", "c"), w.dial("c").fetch(offset, w.end)
}

func TestUnhandledTellsLateFromNever(t *testing.T) {
	m, _ := fetchedFrom(0)
	m.handle(1, 0, 4)
	m.commit(2)
	require.Empty(t, m.Unhandled())
	m.commit(6)
	m.commit(6)
	m.handle(3)
	requireFinding(t, m.Unhandled(), "committed orders-0 at offset 6: offsets 2, 5 never handled; offset 3 handled only after the commit")
}

func TestUnhandledStartsAtTheFirstFetch(t *testing.T) {
	m, c := fetchedFrom(7)
	c.close()
	for range 3 { // retires the first reader
		m.w.dial("c").fetch(9, 10).close()
	}
	m.handle(8, 9)
	m.commit(10)
	requireFinding(t, m.Unhandled(), ": offset 7 never handled")
}

func TestCommitOfTheStartPositionPassesNothing(t *testing.T) {
	m := newWorld().join("g", "m", "c")
	m.commit(9)
	require.Empty(t, m.Unhandled())
	m.commit(10)
	requireFinding(t, m.Unhandled(), ": offset 9 never handled")
}

func TestUnknownStartPositionIsUncertain(t *testing.T) {
	m, c := fetchedFrom(8)
	m.w.dial("c").fetch(0, 10)
	c.fetch(10, 10).fetch(10, 10)
	m.handle(8, 9)
	m.commit(10)
	requireUncertain(t, m.Unhandled(), "its own client.id")

	m = newWorld().join("g", "m", "c")
	m.w.dial("other").fetch(0, 10)
	m.commit(10)
	requireUncertain(t, m.Unhandled(), "the same client.id")
}

func TestResetsPassNothing(t *testing.T) {
	m, c := fetchedFrom(0)
	m.outside(model.EventCommitted, 4, "")
	m.handle(4)
	m.commit(5)
	m.outside(model.EventOffsetsDeleted, 0, "")
	c.fetch(8, 10)
	m.handle(8)
	m.commit(9)
	require.Empty(t, m.Unhandled())

	m.outside(model.EventCommitted, 100, "") // out of range, so the client resets its position
	c.fetch(3, 10)
	m.commit(5)
	requireFinding(t, m.Unhandled(), ": offset 3 never handled")
}

func TestTransactionalCommitCountsAtItsEnd(t *testing.T) {
	m, _ := fetchedFrom(0)
	m.emit(model.EventOffsetsPending, 5)
	m.outside(model.EventOffsetsAborted, 5, "aborted")
	m.emit(model.EventOffsetsPending, 2)
	m.handle(0)
	require.Empty(t, m.Unhandled())
	m.outside(model.EventCommitted, 2, "committed")
	requireFinding(t, m.Unhandled(), ": offset 1 never handled")
	require.Equal(t, "c", m.Unhandled()[0].Client)
}

func TestReportsDoNotCoverLaterRecordsAtTheirOffset(t *testing.T) {
	m, c := fetchedFrom(8)
	m.handle(8, 9, 10)
	m.commit(10)
	m.w.p.Truncate(9)
	m.w.end = 11
	c.fetch(9, 11)
	m.commit(11)
	requireFinding(t, m.Unhandled(), ": offsets 9-10 never handled")
}

func TestUnhandledIsBounded(t *testing.T) {
	m, _ := fetchedFrom(0)
	m.w.end = 1000
	for offset := int64(0); offset < 100; offset += 2 {
		m.handle(offset)
	}
	for offset := range int64(100) {
		m.commit(100 + offset)
	}
	all := m.Unhandled()
	require.Len(t, all, maxLapses)
	require.Contains(t, all[0].Text, "further records")
	require.Contains(t, all[maxLapses-1].Text, fmt.Sprint("and ", 100-maxLapses, " more"))

	for i := range 100 {
		m.w.l.MarkHandled("g", TopicPartition{Topic: fmt.Sprint(i)}, 0)
	}
	require.Len(t, m.InvalidReports(), maxRecent)
}

func TestReportsOfDeletedGroupsAreDropped(t *testing.T) {
	w := newWorld()
	for i := range 8 * maxDeletedGroups {
		m := w.join(fmt.Sprint(i), "m", "c")
		m.handle(0)
		m.emit(model.EventGroupDeleted, 0)
	}
	require.Less(t, len(w.p.reportsByGroup), 3*maxDeletedGroups)
	_, kept := w.l.reports.Load("0")
	require.False(t, kept)
}

func TestResetToAPendingOffsetDoesNotEndItsTransaction(t *testing.T) {
	m, _ := fetchedFrom(0)
	m.emit(model.EventOffsetsPending, 5)
	m.w.commitOutside("admin", 5)
	require.Empty(t, m.Unhandled())
}
