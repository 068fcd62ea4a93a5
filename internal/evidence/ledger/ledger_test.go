package ledger

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
)

// world is a cluster with the one partition orders-0, which has a record at every offset from
// start to end.
type world struct {
	l     *Ledger
	p     *Partition
	start int64
	end   int64
	topic ownership.TopicID
}

var orders0 = TopicPartition{Topic: "orders"}

func orders(ps ...int32) map[string][]int32 { return map[string][]int32{"orders": ps} }

func newWorld() *world {
	w := &world{p: &Partition{}, end: 10, topic: ownership.TopicID{1}}
	w.l = New(w)
	return w
}

func (w *world) WithPartition(tp TopicPartition, fn func(*Partition, Log)) {
	if tp == orders0 {
		fn(w.p, w)
	}
}

func (*world) Committed(string, TopicPartition) (int64, bool) { return 0, false }
func (*world) HasMember(string, string) bool                  { return false }
func (*world) HasClient(string, string) bool                  { return false }
func (*world) CommittedEpoch(string, TopicPartition) int32    { return -1 }
func (*world) EpochEnd(int32) int64                           { return -1 }
func (w *world) Topic(string) (ownership.TopicID, int32)      { return w.topic, 1 }
func (*world) MetadataVersion() int64                         { return 0 }
func (*world) Plan(string) map[string]map[string][]int32      { return nil }
func (*world) IsAbsent(_, _, _ string) bool                   { return false }
func (*world) AwaitsRevocation(string) bool                   { return false }
func (*world) Record(*model.Event)                            {}
func (*world) Wall() int64                                    { return 0 }
func (*world) Show(name string) string                        { return name }
func (w *world) Bounds() Span                                 { return Span{w.start, w.end} }
func (*world) Records(s Span) iter.Seq[Span]                  { return slices.Values([]Span{s}) }
func (*world) Wake()                                          {}
func (*world) Now() time.Time                                 { return time.Time{} }

// testMember is a member that owns orders-0 when it is created.
type testMember struct {
	w *world
	*Group
	member, client string
	from           *ownership.Sender
}

func (w *world) join(group, member, client string) *testMember {
	m := &testMember{w: w, member: member, client: client, from: &ownership.Sender{
		Classic: true, Origin: &Origin{Conn: Conn{Broker: 1, Done: make(chan struct{})}},
	}}
	w.l.Apply(&model.Event{Group: group, Kind: model.EventJoined, Member: member, ClientID: client}, m.from)
	m.Group, _ = w.l.Group(group)
	m.emit(model.EventAssigned, 0)
	return m
}

func (m *testMember) emit(kind model.EventKind, offset int64) {
	m.w.l.Apply(&model.Event{
		At: time.Unix(int64(m.w.l.Seq()), 0), Group: m.id, Kind: kind, Member: m.member,
		ClientID: m.client, Partitions: orders(0), Offset: offset,
	}, m.from)
}

func (m *testMember) commit(offset int64) { m.emit(model.EventCommitted, offset) }

func (m *testMember) rejoin() {
	m.Ownership.JoinRequested(&kmsg.JoinGroupRequest{MemberID: m.member, Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range"}}}, time.Time{})
	m.emit(model.EventRejoined, 0)
}

func (m *testMember) rebalanceEagerly() {
	m.rejoin()
	m.emit(model.EventAssigned, 0)
}

func (m *testMember) fetching() bool {
	ok, _ := m.Fetching(m.member, orders0, Stamp{}, nil)
	return ok
}

type testConn struct {
	w    *world
	done chan struct{}
	last Fetch
}

func (w *world) dial(client string) *testConn {
	done := make(chan struct{})
	return &testConn{w, done, Fetch{Conn: Conn{Broker: 1, Done: done}, Client: Client{Name: client}, Activity: new(Activity)}}
}

func (c *testConn) fetch(offset, next int64) *testConn {
	c.last.Arrived, c.last.First, c.last.Offset, c.last.Next = Stamp{Seq: c.w.l.Seq()}, true, offset, next
	c.w.p.Fetch(c.last, c.w)
	return c
}

// complete ends the wait of the latest request with the records up to next.
func (c *testConn) complete(next int64) Outcome {
	c.last.First, c.last.Next = false, next
	return c.w.p.Fetch(c.last, c.w)
}

func (c *testConn) close() { close(c.done) }

func requireFinding(t *testing.T, all []Finding, text string) {
	t.Helper()
	require.Len(t, all, 1)
	require.False(t, all[0].Uncertain, all[0].Text)
	require.Contains(t, all[0].Text, text)
}

func requireUncertain(t *testing.T, all []Finding, fix string) {
	t.Helper()
	require.Len(t, all, 1)
	require.True(t, all[0].Uncertain, all[0].Text)
	require.Contains(t, all[0].Text, "cannot attribute")
	require.Contains(t, all[0].Text, fix)
}

func TestSeekIsASkipUntilTheRecordsAreReceived(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	c := w.dial("c").fetch(0, 2).fetch(6, 10)
	requireFinding(t, m.Skipped(), "never sent offsets 2-5,")
	c.fetch(2, 5)
	requireFinding(t, m.Skipped(), "never sent offset 5,")
	c.fetch(5, 10).fetch(10, 10)
	require.Empty(t, m.Skipped())
}

// commitOutside commits as an admin client does, or a consumer that assigns itself its partitions.
func (w *world) commitOutside(client string, offset int64) *Group {
	w.l.Apply(&model.Event{Group: "g", Kind: model.EventCommitted, ClientID: client, Partitions: orders(0), Offset: offset}, nil)
	g, _ := w.l.Group("g")
	return g
}

func TestCommitBeyondTheLogEndHidesNoSkip(t *testing.T) {
	for name, c := range map[string]struct {
		commit, reset int64
		want          string
	}{
		"reset to the end":   {1000, 10, "never sent offsets 4-9, and the committed offset 1000 was beyond the log end"},
		"reset to the start": {1000, 0, ""},
		"commit of the end":  {10, 10, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			w.commitOutside("admin", 4)
			w.commitOutside("admin", c.commit)
			m := w.join("g", "m", "c")
			w.dial("c").fetch(c.reset, 10).fetch(10, 10)
			if c.want == "" {
				require.Empty(t, m.Skipped())
			} else {
				requireFinding(t, m.Skipped(), c.want)
			}
		})
	}
}

func TestResponseAcrossAnEagerRebalance(t *testing.T) {
	for _, reset := range []bool{false, true} {
		w := newWorld()
		m := w.join("g", "m", "c")
		c := w.dial("c").fetch(0, 0)
		m.rebalanceEagerly()
		require.True(t, c.complete(10).Again)
		require.False(t, m.fetching(), "the request is older than the assignment")
		if reset {
			w.p.Listed(Conn{}, Client{Name: "c"}, 10)
		}
		c.fetch(10, 10)
		require.True(t, m.fetching())
		require.Equal(t, reset, len(m.Skipped()) > 0)
	}
}

func TestReconnectIsNotAnotherConsumer(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	old := w.dial("c").fetch(0, 5)
	w.dial("c").fetch(5, 10)
	m.commit(10)
	old.close() // the broker notices late
	require.Empty(t, m.Skipped())
	require.Empty(t, m.UnsafeCommits())
}

func TestConsumerWithTheSameIDDoesNotHideASkip(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	c := w.dial("c").fetch(10, 10)
	w.dial("c").fetch(0, 10).close()
	requireUncertain(t, m.Skipped(), "its own client.id")
	c.fetch(10, 10).fetch(10, 10).close()
	requireUncertain(t, m.Skipped(), "its own client.id")
}

func TestConsumerFromBeforeTheAssignmentIsNotTheMember(t *testing.T) {
	w := newWorld()
	outside := w.dial("c").fetch(0, 0)
	m := w.join("g", "m", "c")
	outside.fetch(0, 10)
	ok, hint := m.Fetching("m", orders0, Stamp{}, nil)
	require.False(t, ok)
	require.Contains(t, hint, "its own client.id")
	w.dial("c").fetch(10, 10)
	require.True(t, m.fetching())
	requireFinding(t, m.Skipped(), "offsets 0-9")
}

func TestGroupsThatShareAClientID(t *testing.T) {
	t.Run("started in turn", func(t *testing.T) {
		w := newWorld()
		a := w.join("a", "m", "c")
		c := w.dial("c").fetch(0, 10)
		b := w.join("b", "m", "c")
		c.fetch(10, 10)
		require.False(t, b.fetching())
		w.dial("c").fetch(10, 10)
		require.True(t, b.fetching())
		a.commit(10)
		require.Empty(t, a.Skipped())
		require.Empty(t, a.UnsafeCommits())
		requireFinding(t, b.Skipped(), "offsets 0-9")
	})
	for _, start := range []int64{0, 10} {
		t.Run(fmt.Sprint("started together, one at offset ", start), func(t *testing.T) {
			w := newWorld()
			a, b := w.join("a", "m", "c"), w.join("b", "m", "c")
			w.dial("c").fetch(0, 10)
			require.False(t, a.fetching() || b.fetching())
			w.dial("c").fetch(start, 10)
			require.True(t, a.fetching() && b.fetching())
			if start == 0 {
				require.Empty(t, a.Skipped(), "neither connection skipped")
				return
			}
			requireUncertain(t, a.Skipped(), "its own client.id")
			requireUncertain(t, b.Skipped(), "its own client.id")
			a.commit(10)
			requireUncertain(t, a.UnsafeCommits(), "its own client.id")
		})
	}
}

func TestFetchUnderAnotherClientID(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "joiner")
	w.dial("fetcher").fetch(0, 10)
	m.commit(10)
	require.False(t, m.fetching())
	requireUncertain(t, m.Skipped(), "use the same client.id")
	requireUncertain(t, m.UnsafeCommits(), "use the same client.id")
}

func TestEvictedProcessDoesNotFetchForItsSuccessor(t *testing.T) {
	w := newWorld()
	old := w.join("g", "m1", "c")
	c := w.dial("c").fetch(0, 0)
	old.emit(model.EventEvicted, 0)
	m := w.join("g", "m2", "c")
	c.fetch(0, 10)
	require.False(t, m.fetching())
	w.dial("c").fetch(10, 10)
	require.True(t, m.fetching())
	requireUncertain(t, m.Skipped(), "removed member")
	c.fetch(10, 10)
	require.Empty(t, m.Skipped(), "the evicted process has used the response")
}

// franz-go sends heartbeats and JoinGroup requests on separate connections.
func TestRestoredMemberRejoinsOnAnotherConnection(t *testing.T) {
	w := newWorld()
	w.l.Restore(model.State{ID: "g", Protocol: "classic", Members: []model.MemberState{
		{ID: "m1", ClientID: "c", Protocol: "classic", Owned: orders(0)},
	}}, time.Time{})
	old := &testMember{w: w, member: "m1", client: "c"}
	old.Group, _ = w.l.Group("g")
	old.Ownership.Identify("m1", "c", &Origin{Conn: Conn{Broker: 1, Done: make(chan struct{})}, Incidental: true})
	c := w.dial("c").fetch(0, 0)
	old.emit(model.EventExpired, 0)
	m := w.join("g", "m2", "c")
	c.fetch(0, 10)
	require.True(t, m.fetching())
}

func TestFencedMemberNoLongerOwns(t *testing.T) {
	w := newWorld()
	w.join("g", "m1", "c1").emit(model.EventFenced, 0)
	require.Empty(t, w.join("g", "m2", "c2").DoubleOwners())
}

func TestTransactionalCommitCountsWhenItsTransactionCommits(t *testing.T) {
	for end, want := range map[model.EventKind]int{model.EventCommitted: 1, model.EventOffsetsAborted: 0} {
		w := newWorld()
		m := w.join("g", "m", "c")
		m.emit(model.EventOffsetsPending, 5)
		require.Empty(t, m.UnsafeCommits())
		w.l.Apply(&model.Event{Group: "g", Kind: end, Partitions: orders(0), Offset: 5, Cause: "its transaction has ended"}, nil)
		require.Len(t, m.UnsafeCommits(), want)
	}
}

func TestFindingsOutliveTopicAndGroup(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	c := w.dial("c").fetch(5, 10)
	m.commit(11)
	w.p = &Partition{} // the topic is created again
	c.fetch(0, 3)
	require.False(t, m.fetching())
	c.fetch(0, 3)
	require.True(t, m.fetching())
	m.commit(3)
	m.emit(model.EventGroupDeleted, 0)
	requireFinding(t, m.Skipped(), "offsets 0-4")
	requireFinding(t, m.UnsafeCommits(), "beyond the log end offset 10")
}

func TestGroupsOfOneUseAreForgotten(t *testing.T) {
	w := newWorld()
	for i := range 2 * maxDeletedGroups {
		m := w.join(fmt.Sprint("g", i), "m", fmt.Sprint("c", i))
		w.dial(m.client).fetch(0, 10).close()
		m.emit([]model.EventKind{model.EventLeft, model.EventExpired}[i%2], 0)
		require.Empty(t, w.p.owned)
		m.emit(model.EventGroupDeleted, 0)
	}
	require.Empty(t, w.p.former)
	require.Len(t, w.p.sources, 1)
	require.Len(t, w.l.groups, maxDeletedGroups)
}

func TestMemoryIsBoundedUnderEndlessMistakes(t *testing.T) {
	w := newWorld()
	w.end = 1 << 40
	const maxInterruptions = 4096
	var m *testMember
	for i := range int64(maxInterruptions + 100) {
		m = w.join("g", fmt.Sprint("m", i), fmt.Sprint("c", i))
		w.dial(m.client).fetch(4*i+1, 4*i+2).close()
		m.commit(4*i + 4)
		m.emit(model.EventExpired, 0)
		w.l.Stamp() // time passes
	}
	a := m.accounts[orders0]
	require.Zero(t, m.Ownership.Members())
	require.Len(t, m.Ownership.Interruptions(), maxInterruptions+1, "those that ended, and the current one")
	require.Len(t, a.readers, 1)
	require.Len(t, w.p.former, maxRecent)
	require.LessOrEqual(t, len(a.sent), maxSpans)
	require.Len(t, m.UnsafeCommits(), maxFindings+1)
	skipped := m.Skipped()
	require.Len(t, skipped, 2*maxFindings+2)
	require.Contains(t, skipped[0].Text, "never sent offset 0,")
	require.Contains(t, skipped[len(skipped)-1].Text, "more than 1024 separate ranges")
}

func TestSpansAgreeWithABitSet(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	mask := func(s Span) uint64 { return 1<<s.To - 1<<s.From }
	generate := func() (set spans, bits uint64) {
		for range random.IntN(10) {
			from := random.Int64N(50)
			s := Span{from, from + random.Int64N(10)}
			set.add(s)
			bits |= mask(s)
		}
		return set, bits
	}
	for range 1000 {
		a, aBits := generate()
		b, bBits := generate()
		got, end := uint64(0), int64(-1)
		for _, s := range a.minus(b) {
			require.True(t, end < s.From && !s.empty())
			got, end = got|mask(s), s.To
		}
		require.Equal(t, aBits&^bBits, got)
	}
}

func BenchmarkFetch(b *testing.B) {
	for _, n := range []int{1, 1000} {
		b.Run(fmt.Sprint("groups=", n), func(b *testing.B) {
			w := newWorld()
			var c *testConn
			for i := range n {
				c = w.dial(w.join(fmt.Sprint("g", i), "m", fmt.Sprint("c", i)).client).fetch(0, 1)
			}
			b.ReportAllocs()
			for b.Loop() {
				c.fetch(c.last.Next, c.last.Next+1)
			}
		})
	}
}

type testSocket struct{ abandoned bool }

func (s *testSocket) Abandoned() bool { return s.abandoned }

func TestReconnectBeforeTheBrokerReadsTheClose(t *testing.T) {
	w, socket := newWorld(), &testSocket{}
	m := w.join("g", "m", "c")
	old := w.dial("c")
	old.last.Conn.Socket = socket
	old.fetch(0, 5)
	w.dial("c").fetch(5, 10)
	m.commit(10)
	requireUncertain(t, m.Skipped(), "its own client.id")

	socket.abandoned = true
	require.Empty(t, m.Skipped())
	require.Empty(t, m.UnsafeCommits())
}

// A fetch that the client canceled before it rejoined can be read after the next assignment.
func TestCanceledFetchDoesNotProveFetching(t *testing.T) {
	w, socket := newWorld(), &testSocket{}
	m := w.join("g", "m", "c")
	conn := w.dial("c")
	conn.last.Conn.Socket = socket
	conn.fetch(0, 0)
	require.True(t, m.fetching())
	socket.abandoned = true
	require.False(t, m.fetching())
}

// The broker can read a request long after the client has sent it.
func TestFetchFromBeforeARebalanceDoesNotProveFetching(t *testing.T) {
	for name, c := range map[string]struct {
		repeats bool
		next    int64
		proves  bool
	}{
		"empty":             {true, 0, false},
		"with records":      {true, 5, true},
		"not repeated soon": {false, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			m := w.join("g", "m", "c")
			conn := w.dial("c")
			conn.last.RepeatsSoon = c.repeats
			conn.fetch(0, 0)
			require.True(t, m.fetching())
			m.rebalanceEagerly()
			conn.fetch(0, 0).complete(c.next)
			require.Equal(t, c.proves, m.fetching())
			conn.fetch(c.next, c.next)
			require.True(t, m.fetching())
		})
	}
}

// A classic client knows topics by name, so it may continue at its old offset in a new topic.
func TestRecreatedTopicHidesNoSkip(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	c := w.dial("c").fetch(0, 3).fetch(3, 3)
	w.p, w.topic = &Partition{}, ownership.TopicID{2}
	w.l.TopicsChanged([]string{"orders"}, time.Time{})
	c.fetch(3, 4)
	requireFinding(t, m.Skipped(), "never sent offsets 0-2")
}

// A client that cancels a fetch reconnects. The broker may read the canceled request last.
func TestLateFetchOnAClosedConnectionIsNotAnotherConsumer(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	live, canceled := w.dial("c").fetch(0, 0), w.dial("c")
	canceled.last.Conn.Socket = &testSocket{abandoned: true}
	canceled.fetch(0, 5)
	live.fetch(0, 5).fetch(5, 10)
	m.commit(10)
	require.Empty(t, m.UnsafeCommits())
}

func TestCommittedRecordsDoNotExcuseAStoppedFetch(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	w.dial("c").fetch(0, 5).last.Activity.End(w.l.Now(), true, true)
	ok, _ := m.Fetching("m", orders0, w.l.Stamp(), nil)
	require.True(t, ok, "the records may be buffered")
	m.commit(5)
	ok, _ = m.Fetching("m", orders0, w.l.Stamp(), nil)
	require.False(t, ok)
}

// Kafka stores the client ID of a static member's first process.
func TestRestoredMemberContinuesUnderItsCurrentClientID(t *testing.T) {
	w := newWorld()
	w.l.Restore(model.State{ID: "g", Protocol: "classic", Members: []model.MemberState{
		{ID: "m", ClientID: "first", InstanceID: "pod", Protocol: "classic", Owned: orders(0)},
	}}, time.Time{})
	m := &testMember{w: w, member: "m", client: "second"}
	m.Group, _ = w.l.Group("g")
	c := w.dial("second").fetch(0, 5)
	require.True(t, m.Ownership.Unidentified("m"))
	m.Ownership.Identify("m", "second", &Origin{})
	m.commit(5)
	c.fetch(5, 10)
	require.True(t, m.fetching())
	require.Empty(t, m.Skipped())
	require.Empty(t, m.UnsafeCommits())
}
