package fetchsession

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// openTestSession opens a session in a new shard, with size partitions of one topic that have no
// unread records. The returned function sends an incremental request.
func openTestSession(t *testing.T, size int) (*Shard, *Session, func(requested, forgotten []Partition) []*Member) {
	c, now := newShard(1), time.UnixMilli(5_000_000)
	s, evicted := c.Open(now, "client", false, false, size, func(s *Session) {
		s.Holder = "holder"
		s.StartReading(Reading{Version: 12, Replica: -1})
	}, fillOrders)
	require.Nil(t, evicted)
	require.Equal(t, "holder", s.Holder)
	return c, s, func(requested, forgotten []Partition) []*Member {
		removed, empty, code := c.Use(s, now, "client", s.Epoch(), false, requested, forgotten)
		require.Equal(t, OK, code)
		require.Equal(t, s.Len() == 0, empty)
		s.StartReading(Reading{Version: 12, Replica: -1})
		return removed
	}
}

func partitionNumbers(members []*Member) []int32 {
	list := []int32{}
	for _, m := range members {
		list = append(list, m.Partition.Partition)
	}
	return list
}

// Only members that may have changed are read.
func TestDueListsOnlyChangedMembers(t *testing.T) {
	t.Parallel()
	_, s, use := openTestSession(t, 4)
	members := s.Members()
	unchanged := Result{HighWatermark: 5}
	use(nil, nil)
	require.Empty(t, s.Due())

	// Touched members are due once each and in session order, however they were touched.
	s.Touch(members[2])
	s.Touch(members[0])
	s.Touch(members[2])
	use(nil, nil)
	require.Equal(t, []int32{0, 2}, partitionNumbers(s.Due()))
	require.False(t, s.Answer(members[0], unchanged), "the result is unchanged")
	require.Equal(t, []int32{2}, partitionNumbers(s.Due()), "member 0 has been read")
	require.True(t, s.Answer(members[2], Result{HighWatermark: 6}))
	require.Empty(t, s.Due())
	s.Touch(members[0])
	require.Equal(t, []int32{0}, partitionNumbers(s.Due()), "a member can become due again")
	require.False(t, s.Answer(members[0], unchanged))

	// Members that the request lists are due.
	use([]Partition{{Topic: "orders", Partition: 3}, {Topic: "orders", Partition: 9}}, nil)
	require.Equal(t, []int32{3, 9}, partitionNumbers(s.Due()))
	require.False(t, s.Answer(members[3], unchanged))
	require.True(t, s.Answer(s.Due()[0], unchanged), "the response includes a new member")

	// Changed parameters make all members due. Unchanged parameters make none due.
	use(nil, nil)
	require.Empty(t, s.Due())
	for _, r := range []Reading{
		{Version: 13, Replica: -1}, {Version: 13, Replica: -1, Isolation: 1}, {Version: 13, Replica: -1, Isolation: 1, Rack: "r"}, {Version: 13, Replica: 2, Isolation: 1, Rack: "r"},
	} {
		s.StartReading(r)
		require.Equal(t, []int32{0, 1, 2, 3, 9}, partitionNumbers(s.Due()))
		for _, m := range s.Due() {
			s.Answer(m, unchanged)
		}
		s.StartReading(r)
		require.Empty(t, s.Due())
	}
}

// Each case checks whether the response includes a member with this result, and whether the member
// stays due without a Touch.
func TestAnswerIncludesOnlyChanges(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		before, result     Result
		included, staysDue bool
	}{
		"no change":               {Result{HighWatermark: 5, LogStart: 1}, Result{HighWatermark: 5, LogStart: 1}, false, false},
		"higher high watermark":   {Result{HighWatermark: 5, LogStart: 1}, Result{HighWatermark: 6, LogStart: 1}, true, false},
		"lower high watermark":    {Result{HighWatermark: 5, LogStart: 1}, Result{HighWatermark: 4, LogStart: 1}, true, false},
		"new log start":           {Result{HighWatermark: 5, LogStart: 1}, Result{HighWatermark: 5, LogStart: 2}, true, false},
		"records":                 {Result{HighWatermark: 5, LogStart: 1}, Result{HighWatermark: 5, LogStart: 1, Bytes: 1}, true, true},
		"records that do not fit": {Result{HighWatermark: 5, LogStart: 1}, Result{HighWatermark: 5, LogStart: 1, Readable: true}, false, true},
		"a hint":                  {Result{HighWatermark: 5, LogStart: 1}, Result{HighWatermark: 5, LogStart: 1, Hint: true}, true, true},
		"an error":                {Result{HighWatermark: 5, LogStart: 1}, Result{HighWatermark: 5, LogStart: 1, Error: true}, true, true},
		"the same error":          {Result{HighWatermark: -1, LogStart: -1, Error: true}, Result{HighWatermark: -1, LogStart: -1, Error: true}, true, true},
		"error cleared":           {Result{HighWatermark: 5, LogStart: -1, Error: true}, Result{HighWatermark: 5, LogStart: -1}, true, false},
	} {
		_, s, use := openTestSession(t, 1)
		m := s.Members()[0]
		s.Touch(m)
		use(nil, nil)
		s.Answer(m, tc.before)
		s.Touch(m)
		use(nil, nil)
		require.Equal(t, tc.included, s.Answer(m, tc.result), name)
		use(nil, nil)
		require.Equal(t, tc.staysDue, len(s.Due()) == 1, name)
	}
}

// A member that returns records moves to the end, so the others come first in the next response.
func TestMemberWithRecordsMovesToEnd(t *testing.T) {
	t.Parallel()
	_, s, use := openTestSession(t, 3)
	s.TouchAll()
	use(nil, nil)
	due := s.Due()
	require.Equal(t, []int32{0, 1, 2}, partitionNumbers(due))
	s.Answer(due[0], Result{HighWatermark: 5, Bytes: 10})
	s.Answer(due[1], Result{HighWatermark: 5, Readable: true})
	s.Answer(due[2], Result{HighWatermark: 5, Readable: true})
	use(nil, nil)
	require.Equal(t, []int32{1, 2, 0}, partitionNumbers(s.Due()))
	require.Equal(t, []int32{1, 2, 0}, partitionNumbers(s.Members()))
}

// A forgotten member leaves the session. Use returns it, so that the caller can stop watching its
// partition.
func TestForgottenMembers(t *testing.T) {
	t.Parallel()
	c, s, use := openTestSession(t, 3)
	m := s.Members()[1]
	s.Touch(m)
	removed := use(nil, []Partition{{Topic: "orders", Partition: 1}, {Topic: "orders", Partition: 7}, {Topic: "others", Partition: 0}})
	require.Equal(t, []*Member{m}, removed)
	require.True(t, m.Gone())
	require.Equal(t, 2, s.Len())
	require.Empty(t, s.Due())
	s.Touch(m)
	require.Empty(t, s.Due(), "Touch ignores a forgotten member")
	require.False(t, s.Members()[0].Gone())
	use([]Partition{{Topic: "orders", Partition: 1}}, nil)
	require.Equal(t, []int32{0, 2, 1}, partitionNumbers(s.Members()), "a partition that is added again goes to the end")
	require.NotSame(t, m, s.Members()[2])

	require.False(t, s.Closed())
	require.Len(t, use(nil, []Partition{{Topic: "orders", Partition: 0}, {Topic: "orders", Partition: 1}, {Topic: "orders", Partition: 2}}), 3)
	require.True(t, s.Closed())
	require.Nil(t, c.Session(s.ID()))
}

// Once a member's topic name is known, later requests neither clear nor change it.
func TestKnownTopicNameIsKept(t *testing.T) {
	t.Parallel()
	c, now := newShard(1), time.UnixMilli(5_000_000)
	s, _ := c.Open(now, "client", true, true, 2, nil, func(i int, m *Member) Result {
		m.Partition = Partition{TopicID: topicID(i), Topic: []string{"known", ""}[i]}
		return Result{}
	})
	require.True(t, s.ByTopicID())
	_, _, code := c.Use(s, now, "client", 1, true, []Partition{{TopicID: topicID(0), FetchOffset: 7}, {TopicID: topicID(1), Topic: "found", FetchOffset: 8}}, nil)
	require.Equal(t, OK, code)
	_, _, code = c.Use(s, now, "client", 2, true, []Partition{{TopicID: topicID(0), Topic: "other", FetchOffset: 9}}, nil)
	require.Equal(t, OK, code)
	info := s.Info()
	require.Equal(t, []MemberInfo{
		{Partition{TopicID: topicID(0), Topic: "known", FetchOffset: 9}, 0, 0},
		{Partition{TopicID: topicID(1), Topic: "found", FetchOffset: 8}, 0, 0},
	}, info.Partitions)
}

func TestInfo(t *testing.T) {
	t.Parallel()
	start := time.UnixMilli(5_000_000)
	c := newShard(2)
	a, _ := c.Open(start, "a", true, false, 1, nil, fillOrders)
	b, _ := c.Open(start, "b", false, true, 1, nil, fillOrders)
	_, _, code := c.Use(a, start.Add(time.Second), "x", 1, false, nil, nil)
	require.Equal(t, OK, code)
	members := func(high int64) []MemberInfo {
		return []MemberInfo{{Partition{Topic: "orders", MaxBytes: 1000}, high, 0}}
	}
	require.Equal(t, Info{ID: a.ID(), ClientID: "a", Epoch: 2, Privileged: true, Created: start, LastUsed: start.Add(time.Second), Partitions: members(5)}, a.Info())
	require.Equal(t, Info{ID: b.ID(), ClientID: "b", Epoch: 1, ByTopicID: true, Created: start, LastUsed: start, Partitions: members(5)}, b.Info())
	require.Equal(t, "a", a.ClientID())
	require.NotEqual(t, a.ID(), b.ID())
	sessions := c.Sessions()
	require.Len(t, sessions, 2)
	require.Less(t, sessions[0].ID(), sessions[1].ID())
	require.Same(t, a, c.Session(a.ID()))
	require.Same(t, a, c.Close(a.ID()))
	require.Nil(t, c.Close(a.ID()))
	c.CountOvertaken("b")
	require.Nil(t, c.Evict(a.ID()))
	require.Same(t, b, c.Evict(b.ID()))
	var sum Stats
	c.AddTo(&sum)
	require.Equal(t, Stats{ForcedEvictions: 1, Clients: map[string]ClientStats{"x": {Incremental: 1}, "b": {InvalidEpoch: 1}}}, sum)
}

// Partition numbers can be any int32 and can be added in any order.
func TestPartitionMapAcceptsAnyNumber(t *testing.T) {
	t.Parallel()
	all := []int32{0, 1, 500, 63, 64, 68, 70, math.MaxInt32, math.MinInt32, -1, 300, 299, 72, 1 << 20}
	for _, expected := range []int{0, 1, 1000} {
		var list []Partition
		table := partitionMap[int]{expected: expected}
		for i, n := range all {
			for _, topic := range []string{"a", "b"} {
				p := Partition{Topic: topic, Partition: n}
				require.Zero(t, getPartition(&table, &p, false))
				require.Zero(t, putIfAbsent(&table, &p, false, i+1))
				require.Equal(t, i+1, putIfAbsent(&table, &p, false, 99), "the existing value is kept")
				list = append(list, p)
				table.expected++ // as in Session.add, it grows with the entries
			}
		}
		// The dense slice now grows to cover numbers that were stored in the sparse map.
		table.expected = 1000
		require.Zero(t, putIfAbsent(&table, &Partition{Topic: "a", Partition: 3000}, false, 77))
		require.Equal(t, 77, getPartition(&table, &Partition{Topic: "a", Partition: 3000}, false))
		removePartition(&table, &Partition{Topic: "a", Partition: 3000}, false)
		for i, n := range all {
			for _, topic := range []string{"b", "a"} {
				require.Equal(t, i+1, getPartition(&table, &Partition{Topic: topic, Partition: n}, false), "%s-%d", topic, n)
			}
			require.Zero(t, getPartition(&table, &Partition{Topic: "c", Partition: n}, false))
		}
		count := 0
		for _, topic := range table.topics {
			eachNumber(topic, func(int) { count++ })
		}
		require.Equal(t, 2*len(all), count)
		require.Equal(t, list, Merge(append([]Partition{}, list...), false))
		require.Equal(t, list, Merge(append(append([]Partition{}, list...), list...), false))
		for i, n := range all {
			p := Partition{Topic: "a", Partition: n}
			removePartition(&table, &p, false)
			require.Zero(t, getPartition(&table, &p, false))
			require.Equal(t, i+1, getPartition(&table, &Partition{Topic: "b", Partition: n}, false))
		}
		require.Len(t, table.topics, 1, "a topic without entries is removed")
		p := Partition{Topic: "a", Partition: 5}
		require.Zero(t, putIfAbsent(&table, &p, false, 3))
		require.Equal(t, 3, getPartition(&table, &p, false))
	}
}

// Topics are identified by ID from version 13, and by name before that.
func TestMergeByNameAndByID(t *testing.T) {
	t.Parallel()
	list := func() []Partition {
		return []Partition{
			{Topic: "a", TopicID: topicID(0), FetchOffset: 1}, {Topic: "b", TopicID: topicID(0), FetchOffset: 2},
			{Topic: "a", TopicID: topicID(1), FetchOffset: 3}, {Topic: "a", TopicID: topicID(0), FetchOffset: 4},
		}
	}
	offsets := func(list []Partition) (out []int64) {
		for _, p := range list {
			out = append(out, p.FetchOffset)
		}
		return out
	}
	require.Equal(t, []int64{4, 2}, offsets(Merge(list(), false)))
	require.Equal(t, []int64{4, 3}, offsets(Merge(list(), true)))
	require.Equal(t, []int64{1}, offsets(Merge(list()[:1], true)))
	require.Nil(t, Merge(nil, true))
}

func TestShardSelectionAndKindNames(t *testing.T) {
	t.Parallel()
	for n, shard := range map[uint32]int{0: 0, 1: 1, 7: 7, 8: 0, 9: 1, math.MaxUint32: 7} {
		require.Equal(t, shard, ShardForTurn(n))
	}
	require.Equal(t, int32(-1), NextEpoch(-1))
	require.Equal(t, int32(-1), NextEpoch(math.MinInt32))
	for kind, name := range map[Kind]string{Sessionless: "sessionless", Full: "full", Incremental: "incremental"} {
		require.Equal(t, name, kind.String())
	}
	// The lowest and highest IDs of a shard map back to that shard.
	for index := range NumShards {
		c := NewShard(index, NumShards, nil)
		for _, id := range []int32{c.minID, c.endID - 1} {
			shard, ok := ShardOf(id)
			require.True(t, ok)
			require.Equal(t, index, shard)
			require.Positive(t, id)
		}
	}
}

// Members whose first result had records, an error or a hint are due in the next request.
func TestOpenMarksUnfinishedMembersDue(t *testing.T) {
	t.Parallel()
	results := []Result{{HighWatermark: 5}, {HighWatermark: 5, Bytes: 10}, {HighWatermark: 5, Readable: true}, {HighWatermark: -1, LogStart: -1, Error: true}, {HighWatermark: 5, Hint: true}}
	c, now := newShard(1), time.UnixMilli(5_000_000)
	reading := Reading{Version: 12, Replica: -1}
	s, _ := c.Open(now, "client", false, false, len(results), func(s *Session) { s.StartReading(reading) }, func(i int, m *Member) Result {
		m.Partition = Partition{Topic: "orders", Partition: int32(i)}
		return results[i]
	})
	_, _, code := c.Use(s, now, "client", 1, false, nil, nil)
	require.Equal(t, OK, code)
	s.StartReading(reading)
	require.Equal(t, []int32{1, 2, 3, 4}, partitionNumbers(s.Due()))
}

// Kafka caches -1 as a new member's high watermark and log start offset, so that its first result
// counts as a change.
func TestNewMemberHasNoCachedOffsets(t *testing.T) {
	t.Parallel()
	_, s, use := openTestSession(t, 1)
	added := Partition{Topic: "orders", Partition: 1}
	use([]Partition{added}, nil)
	require.Equal(t, MemberInfo{Partition: added, HighWatermark: -1, LastLogStart: -1}, s.Info().Partitions[1])
	require.True(t, s.Answer(s.Due()[0], Result{}), "the response includes a new partition even if it is empty")
}
