package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
)

func requireCannotCheck(t *testing.T, all []Finding, what string) {
	t.Helper()
	require.Len(t, all, 1)
	require.True(t, all[0].Uncertain, all[0].Text)
	require.Contains(t, all[0].Text, "cannot check "+what)
}

// restartAtTheEnd does what a client with auto.offset.reset=latest and no commit does in a rebalance.
func (m *testMember) restartAtTheEnd() *testConn {
	m.rebalanceEagerly()
	m.w.p.Listed(Conn{}, Client{Name: m.client}, m.w.end)
	return m.w.dial(m.client).fetch(m.w.end, m.w.end)
}

func TestSentRecordsNeedEvidence(t *testing.T) {
	for name, c := range map[string]struct {
		evidence func(*testMember, *testConn)
		unproven string
	}{
		"none":              {func(*testMember, *testConn) {}, "offsets 8-9"},
		"fetched again":     {func(_ *testMember, c *testConn) { c.fetch(8, 10) }, "offsets 8-9"},
		"fetched on":        {func(_ *testMember, c *testConn) { c.fetch(10, 10) }, ""},
		"fetched on partly": {func(_ *testMember, c *testConn) { c.fetch(9, 10) }, "offset 9"},
		"committed":         {func(m *testMember, _ *testConn) { m.commit(10) }, ""},
		"handled":           {func(m *testMember, _ *testConn) { m.handle(8, 9) }, ""},
		"polled partly":     {func(m *testMember, _ *testConn) { m.w.l.Polled("g", orders0, 8) }, "offset 9"},
		"another group polled": {func(m *testMember, _ *testConn) {
			m.w.l.Polled("other", orders0, 8)
		}, "offsets 8-9"},
		"reconnected after a lookup": {func(m *testMember, c *testConn) {
			m.w.p.Listed(Conn{}, Client{Name: "c"}, 10)
			c.close()
			c.done = make(chan struct{})
			m.w.dial("c").fetch(10, 10).close()
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			m := w.join("g", "m", "c")
			conn := w.dial("c").fetch(0, 8).fetch(8, 10)
			c.evidence(m, conn)
			conn.close()
			m.restartAtTheEnd().fetch(10, 10)
			if c.unproven == "" {
				require.Empty(t, m.Skipped())
			} else {
				requireCannotCheck(t, m.Skipped(), c.unproven+" of orders-0")
			}
		})
	}
}

func TestLaterProgressIsNoEvidence(t *testing.T) {
	m, c := fetchedFrom(0)
	c.close()
	c = m.restartAtTheEnd()
	m.commit(10) // the start position
	m.w.end = 12
	c.fetch(10, 12).fetch(12, 12)
	m.commit(12)
	requireCannotCheck(t, m.Skipped(), "offsets 0-9")
}

// An application that stores its offsets elsewhere seeks to them without a lookup.
func TestPositionThatIsHandedOverIsEvidence(t *testing.T) {
	for _, listed := range []int64{-1, 11} { // sarama and kafka-go always look up the end
		m, c := fetchedFrom(0)
		c.close()
		m.emit(model.EventLeft, 0)
		m.w.end = 11
		m = m.w.join("g", "m2", "c2")
		m.w.p.Listed(Conn{}, Client{Name: "c2"}, listed)
		m.w.dial("c2").fetch(10, 11)
		require.Empty(t, m.Skipped())
	}
}

func TestResetByAnAdminIsNoEvidence(t *testing.T) {
	m, c := fetchedFrom(0)
	c.close()
	m.restartAtTheEnd().close()
	m.outside(model.EventCommitted, 10, "")
	m.rebalanceEagerly()
	m.w.dial("c").fetch(10, 10)
	requireCannotCheck(t, m.Skipped(), "offsets 0-9")
}

func TestResponseToAClosedConnectionIsNotSent(t *testing.T) {
	w, socket := newWorld(), &testSocket{}
	m := w.join("g", "m", "c")
	c := w.dial("c")
	c.last.Conn.Socket = socket
	c.fetch(0, 0)
	socket.abandoned = true
	c.complete(10)
	m.commit(1)
	requireFinding(t, m.UnsafeCommits(), "had not been sent")
	m.restartAtTheEnd()
	requireFinding(t, m.Skipped(), "never sent offsets 1-9")
}

func TestSkipIsPendingWhileTheOwnerHasTheRecords(t *testing.T) {
	m, c := fetchedFrom(10)
	require.False(t, m.Skipped()[0].Pending)
	c.fetch(0, 10)
	require.True(t, m.Skipped()[0].Pending)
	c.last.Offset = 10
	require.True(t, c.complete(10).Positioned, "a wait must check again")
	require.Empty(t, m.Skipped())

	m, c = fetchedFrom(10)
	c.fetch(0, 10).close()
	require.False(t, m.Skipped()[0].Pending)
}

func TestEvidenceDoesNotCoverLaterRecordsAtItsOffset(t *testing.T) {
	m, c := fetchedFrom(0)
	c.fetch(10, 10).close()
	m.w.l.Polled("g", orders0, 9)
	m.w.p.Truncate(9)
	m.restartAtTheEnd()
	requireFinding(t, m.Skipped(), "never sent offset 9,")
}

func TestEvidenceIsBounded(t *testing.T) {
	m, c := fetchedFrom(0)
	m.w.end = 1 << 40
	for i := range int64(3 * maxSpans) {
		m.w.l.Polled("g", orders0, 2*i)
		c.fetch(2*i, 2*i+1)
	}
	require.Len(t, m.w.p.reportsByGroup["g"].polled, maxSpans)
	require.Len(t, m.accounts[orders0].readers[0].waiting, maxRecent)
}

// librdkafka can keep fetching a partition that was revoked while it looked up its position.
func TestFormerOwnerThatKeepsFetching(t *testing.T) {
	for _, removed := range []bool{false, true} {
		w := newWorld()
		old := w.join("g", "old", "a")
		c := w.dial("a").fetch(0, 8).fetch(8, 8)
		if removed {
			old.emit(model.EventEvicted, 0)
		} else {
			old.rejoin()
		}
		c.fetch(8, 10).fetch(10, 10)
		next := w.join("g", "next", "b")
		w.dial("b").fetch(10, 10)
		if removed { // it does not know, so it still passes records to its application
			require.Empty(t, next.Skipped())
		} else {
			requireUncertain(t, next.Skipped(), "former owner")
		}
	}
}

// The broker can read a request from before a rebalance after the next assignment.
func TestLateRequestIsNoEvidenceForAReset(t *testing.T) {
	for _, listedFirst := range []bool{false, true} {
		for _, canceled := range []bool{false, true} {
			w, socket := newWorld(), &testSocket{}
			m, old := w.join("g", "m", "c"), w.dial("c")
			old.last.Conn.Socket = socket
			old.fetch(0, 0)
			m.rebalanceEagerly()
			socket.abandoned = canceled
			if listedFirst {
				w.p.Listed(Conn{}, Client{Name: "c"}, 10)
			}
			old.fetch(0, 10)
			if !listedFirst {
				w.p.Listed(Conn{}, Client{Name: "c"}, 10)
			}
			if canceled {
				w.dial("c").fetch(10, 10)
				requireFinding(t, m.Skipped(), "10 records are skipped")
			} else {
				old.fetch(10, 10)
				m.commit(10)
				requireCannotCheck(t, m.Skipped(), "offsets 0-9")
			}
		}
	}
}

// An application that stores its own offsets resumes at the same position, and may then query its lag.
// A client that discards the record and resets its position sends the same requests.
func TestQueryOfTheEndAfterAWaitIsNoReset(t *testing.T) {
	m, c := fetchedFrom(0)
	c.fetch(10, 10)
	m.rebalanceEagerly()
	c.fetch(10, 10)
	m.w.end = 11
	c.complete(11)
	m.w.p.Listed(c.last.Conn, c.last.Client, 11)
	c.fetch(11, 11)
	require.Empty(t, m.Skipped())
}

func TestPositionThatOutlastsARebalanceIsNoSkip(t *testing.T) {
	m, c := fetchedFrom(0)
	m.rebalanceEagerly()
	m.w.end = 15
	c.fetch(10, 15).fetch(15, 15)
	require.Empty(t, m.Skipped())
}

// sarama looks up the log end wherever it starts, and fetches on the same connection. Its first
// response after a pause ends there.
func TestFetchThatFollowsTheLookupOnItsConnectionIsNotLate(t *testing.T) {
	for _, looksUpAgain := range []bool{false, true} {
		w := newWorld()
		m, c := w.join("g", "m", "c"), w.dial("c").fetch(0, 0)
		m.rebalanceEagerly()
		w.p.Listed(c.last.Conn, c.last.Client, 10)
		c.fetch(0, 10)
		if looksUpAgain { // both requests may be from before the rebalance
			w.p.Listed(c.last.Conn, c.last.Client, 10)
		}
		c.fetch(10, 10)
		if looksUpAgain {
			requireCannotCheck(t, m.Skipped(), "offsets 0-9")
		} else {
			require.Empty(t, m.Skipped())
		}
	}
}

// A member is evicted before its first fetch, and reads on until it is told.
func TestFirstFetchAfterAnEviction(t *testing.T) {
	for name, isMembers := range map[string]bool{"on the member's connection": true, "on another connection": false} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			m := w.join("g", "m", "c")
			m.emit(model.EventEvicted, 0)
			c := w.dial("c")
			if isMembers {
				c.last.Conn = m.from.Origin.(*Origin).Conn
			}
			c.fetch(0, 4).fetch(4, 4)
			w.join("g", "m2", "d")
			w.dial("d").fetch(4, 4).close()
			if isMembers {
				require.Empty(t, m.Skipped())
				w.dial("d").fetch(5, 10)
				requireFinding(t, m.Skipped(), "never sent offset 4,")
			} else {
				requireUncertain(t, m.Skipped(), "the records went to a removed member")
			}
		})
	}
}

// The broker can read a fetch after the leave that its client has sent later.
func TestFetchAfterALeaveIsNoDoubt(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	m.emit(model.EventLeft, 0)
	w.dial("c").fetch(0, 10)
	require.Empty(t, m.Skipped())

	m = w.join("g", "m2", "c")
	w.dial("other").fetch(4, 10)
	m.emit(model.EventLeft, 0)
	requireUncertain(t, m.Skipped(), "use the same client.id")
}
