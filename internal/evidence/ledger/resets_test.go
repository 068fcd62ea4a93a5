package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Each history leaves the group out of range, with a committed offset above 2.
var outOfRangeHistories = map[string]func() *testMember{
	"the commit is beyond the log end": func() *testMember {
		w := newWorld()
		w.commitOutside("admin", 100)
		return w.join("g", "m", "c")
	},
	"the log is truncated below the commit":   func() *testMember { return truncatedAfterCommit(10) },
	"the log is truncated below the position": func() *testMember { return truncatedAfterCommit(4) },
}

func truncatedAfterCommit(offset int64) *testMember {
	m, c := fetchedFrom(0)
	m.commit(offset)
	c.close()
	m.w.end = 5
	m.w.p.Truncate(5)
	return m
}

func TestCommitAfterAnOffsetResetIsNotBackwards(t *testing.T) {
	for name, history := range outOfRangeHistories {
		for _, growth := range []int64{0, 200} { // the log may pass the old commit before the next one
			t.Run(name, func(t *testing.T) {
				m := history()
				m.w.dial("c").fetch(0, 3)
				m.w.end += growth
				m.commit(2)
				require.Empty(t, m.UnsafeCommits())
				m.commit(1)
				requireFinding(t, m.UnsafeCommits(), "at offset 1, backwards from offset 2")
			})
		}
	}
}

func TestCommitAfterAnOffsetResetNeedsItsRecords(t *testing.T) {
	for _, growth := range []int64{0, 200} {
		m := outOfRangeHistories["the commit is beyond the log end"]()
		m.w.dial("c").fetch(0, 3)
		m.w.end += growth
		m.commit(10)
		requireFinding(t, m.UnsafeCommits(), "had not been sent the records from offset 3 on")
	}
}

func TestCommitIsBackwardsIfTheOwnerDidNotReset(t *testing.T) {
	for name, history := range outOfRangeHistories {
		t.Run(name, func(t *testing.T) {
			m := history()
			m.w.end = 200 // the owner's offset is in range again when it fetches
			m.w.dial("c").fetch(m.accounts[orders0].committed, 200)
			m.commit(2)
			requireFinding(t, m.UnsafeCommits(), "at offset 2, backwards from offset")
		})
	}
}

func TestCommitOfTheResetPositionBeforeAnyFetch(t *testing.T) {
	m := outOfRangeHistories["the commit is beyond the log end"]()
	m.commit(0)
	require.Empty(t, m.UnsafeCommits())
}

func TestCommitBelowTheResetPositionIsBackwards(t *testing.T) {
	m := outOfRangeHistories["the commit is beyond the log end"]()
	m.w.dial("c").fetch(10, 10)
	m.commit(2)
	requireFinding(t, m.UnsafeCommits(), "at offset 2, backwards from offset 100")
}

func TestOwnerThatKeepsItsPositionHasNotReset(t *testing.T) {
	m, c := fetchedFrom(0)
	m.commit(100)
	c.fetch(10, 10)
	m.commit(2)
	requireFinding(t, m.UnsafeCommits()[1:], "at offset 2, backwards from offset 100")
}

func TestRepeatedCommitEndsAResetOnlyAfterItHappened(t *testing.T) {
	m := truncatedAfterCommit(4)
	m.commit(4)
	m.w.dial("c").fetch(0, 5)
	m.commit(2)
	require.Empty(t, m.UnsafeCommits())

	m = truncatedAfterCommit(4)
	m.w.dial("c").fetch(0, 5)
	m.commit(4)
	m.commit(2)
	requireFinding(t, m.UnsafeCommits(), "at offset 2, backwards from offset 4")
}

func TestCommitAfterASeekBackIsBackwards(t *testing.T) {
	m, c := fetchedFrom(0)
	m.commit(4)
	m.w.end = 20
	m.w.p.Truncate(15) // it removes nothing that the group has reached
	c.fetch(0, 10)
	m.commit(2)
	requireFinding(t, m.UnsafeCommits(), "at offset 2, backwards from offset 4")
}

func TestCommitOfTheResetPositionAfterItsRecordIsDeleted(t *testing.T) {
	m := outOfRangeHistories["the commit is beyond the log end"]()
	m.w.dial("c").fetch(0, 10)
	m.w.start = 3
	m.commit(0)
	require.Empty(t, m.UnsafeCommits())
}
