package fetchsession

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// The model is a direct implementation of the session cache with plain maps and lists. It reads
// every member in every fetch, and has no due list or order keys.

type modelMember struct {
	p            Partition
	hw, logStart int64
}

type modelSession struct {
	id                int32
	privileged, byID  bool
	created, lastUsed int64
	size              int
	epoch             int32
	order             []*modelMember
}

type modelCache struct {
	slots    int
	sessions [NumShards]map[int32]*modelSession
	stats    Stats
}

// fakeCluster holds the state of the partitions. Its read method is a simplified broker fetch.
type fakeCluster map[string]*fakePartition

type fakePartition struct {
	exists              bool
	start, end          int64
	hasPreferredReplica bool
}

func (w fakeCluster) name(topic string, partition int32) string {
	return fmt.Sprintf("%s-%d", topic, partition)
}

func (w fakeCluster) read(p *Partition, isolation int8, budget *int, first *bool) Result {
	part := w[w.name(p.Topic, p.Partition)]
	if part == nil || !part.exists {
		return Result{HighWatermark: -1, LogStart: -1, Error: true}
	}
	if part.hasPreferredReplica {
		return Result{HighWatermark: part.end, LogStart: part.start, Hint: true}
	}
	if p.FetchOffset < part.start || p.FetchOffset > part.end {
		return Result{HighWatermark: -1, LogStart: -1, Error: true}
	}
	r := Result{HighWatermark: part.end, LogStart: part.start}
	readable := part.end
	if isolation == 1 {
		readable = part.end / 4 * 4 // a simulated last stable offset
	}
	if p.FetchOffset < readable {
		r.Readable = true
		r.Bytes = min(int(readable-p.FetchOffset)*10, int(p.MaxBytes), *budget)
		if r.Bytes <= 0 && *first {
			r.Bytes = 10
		}
		r.Bytes = max(r.Bytes, 0)
	}
	if r.Bytes > 0 {
		*first = false
	}
	*budget -= r.Bytes
	return r
}

type responsePartition struct {
	Topic     string
	Partition int32
	Result    Result
}

func (m *modelMember) update(r Result) bool {
	included := r.Bytes > 0 || r.HighWatermark != m.hw || r.LogStart != m.logStart || r.Error || r.Hint
	m.hw, m.logStart = r.HighWatermark, r.LogStart
	if r.Error {
		m.hw = -1
	}
	return included
}

func (c *modelCache) use(now int64, id, epoch int32, byID bool, requested, forgotten []Partition) (*modelSession, bool, Code) {
	shard, _ := ShardOf(id)
	s := c.sessions[shard][id]
	if s == nil {
		return nil, false, FetchSessionIDNotFound
	}
	if s.epoch != epoch {
		return s, false, InvalidFetchSessionEpoch
	}
	if s.byID != byID {
		return s, false, FetchSessionTopicIDError
	}
	same := func(a, b *Partition) bool {
		if byID {
			return a.TopicID == b.TopicID && a.Partition == b.Partition
		}
		return a.Topic == b.Topic && a.Partition == b.Partition
	}
	for _, p := range requested {
		i := slices.IndexFunc(s.order, func(m *modelMember) bool { return same(&m.p, &p) })
		if i < 0 {
			s.order = append(s.order, &modelMember{p, -1, -1})
		} else {
			s.order[i].p = p
		}
	}
	for _, p := range forgotten {
		s.order = slices.DeleteFunc(s.order, func(m *modelMember) bool { return same(&m.p, &p) })
	}
	if len(s.order) == 0 {
		delete(c.sessions[shard], id)
		return s, true, OK
	}
	s.lastUsed, s.size = now, len(s.order)
	s.epoch++
	return s, false, OK
}

func (c *modelCache) fetch(s *modelSession, w fakeCluster, isolation int8, budget int) (response []responsePartition) {
	first := true
	var stay, moved []*modelMember
	for _, m := range s.order {
		r := w.read(&m.p, isolation, &budget, &first)
		if m.update(r) {
			response = append(response, responsePartition{m.p.Topic, m.p.Partition, r})
		}
		if r.Bytes > 0 {
			moved = append(moved, m)
		} else {
			stay = append(stay, m)
		}
	}
	s.order = append(stay, moved...)
	return response
}

// findSlot reports whether a new session fits in a shard. evict is the ID of the session that must
// be evicted for it, or 0.
func (c *modelCache) findSlot(shard int, now int64, privileged bool, size int) (evict int32, ok bool) {
	sessions := c.sessions[shard]
	if len(sessions) < c.slots {
		return 0, true
	}
	if c.slots == 0 {
		return 0, false
	}
	var all []*modelSession
	for _, s := range sessions {
		all = append(all, s)
	}
	sort.Slice(all, func(i, j int) bool {
		if all[i].lastUsed != all[j].lastUsed {
			return all[i].lastUsed < all[j].lastUsed
		}
		return all[i].id < all[j].id
	})
	if now-all[0].lastUsed > 120000 {
		return all[0].id, true
	}
	type priority struct {
		privileged, size int
		id               int32
	}
	less := func(a, b priority) bool {
		if a.privileged != b.privileged {
			return a.privileged < b.privileged
		}
		if a.size != b.size {
			return a.size < b.size
		}
		return a.id < b.id
	}
	number := map[bool]int{true: 1}
	var candidates []priority
	for _, s := range all {
		if s.lastUsed-s.created > 120000 || privileged && !s.privileged {
			candidates = append(candidates, priority{number[s.privileged], s.size, s.id})
		}
	}
	if len(candidates) == 0 {
		return 0, false
	}
	sort.Slice(candidates, func(i, j int) bool { return less(candidates[i], candidates[j]) })
	if less(priority{number[privileged], size, 0}, candidates[0]) {
		return 0, false
	}
	return candidates[0].id, true
}

// script turns bytes into small choices. It returns 0 once the bytes are used up.
type script struct {
	bytes []byte
	pos   int
}

func (s *script) more() bool { return s.pos < len(s.bytes) }

func (s *script) pick(n int) int {
	if s.pos >= len(s.bytes) {
		return 0
	}
	s.pos++
	return int(s.bytes[s.pos-1]) % n
}

func topicID(n int) (id [16]byte) {
	id[0] = byte(n + 1)
	return id
}

func (s *script) partitions(byID bool, maxLen int) (list []Partition) {
	for range s.pick(maxLen + 1) {
		t := s.pick(3)
		p := Partition{
			Topic: fmt.Sprintf("t%d", t), Partition: []int32{0, 1, 0, 1, 2, 1 << 20, -1}[s.pick(7)], FetchOffset: int64(s.pick(12)), LogStartOffset: -1,
			MaxBytes: int32(10 * s.pick(5)), CurrentLeaderEpoch: -1, LastFetchedEpoch: -1,
		}
		if byID {
			p.TopicID = topicID(t)
		}
		list = append(list, p)
	}
	return list
}

// runScript applies the script's operations to both the cache and the model, and compares them.
func runScript(t testing.TB, script *script) {
	slots := []int{16, 8, 24, 7, 0}[script.pick(5)]
	var cache [NumShards]*Shard
	model := &modelCache{slots: slots / 8, stats: Stats{Clients: map[string]ClientStats{}}}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range cache {
		cache[i] = NewShard(i, slots, random)
		model.sessions[i] = map[int32]*modelSession{}
	}
	w := fakeCluster{}
	for topic := range 3 {
		for p := range int32(2) { // partition 2 never exists
			w[w.name(fmt.Sprintf("t%d", topic), p)] = &fakePartition{exists: topic < 2, end: int64(script.pick(6))}
		}
	}
	now := time.UnixMilli(1_000_000)
	var known []int32 // all session IDs issued so far
	clientStats := func(id string, change func(*ClientStats)) {
		s := model.stats.Clients[id]
		change(&s)
		model.stats.Clients[id] = s
	}
	id := func() int32 { // usually the ID of an open session
		var live []int32
		for _, shard := range cache {
			for _, s := range shard.Sessions() {
				live = append(live, s.ID())
			}
		}
		switch choice := script.pick(24); {
		case choice == 0 || len(known) == 0:
			return []int32{0, 5, -7, 2147483639}[script.pick(4)]
		case choice < 4 || len(live) == 0:
			return known[len(known)-1-script.pick(min(len(known), 12))]
		}
		return live[script.pick(len(live))]
	}

	for step := 0; script.more(); step++ {
		switch script.pick(8) {
		case 0: // time passes
			now = now.Add(time.Duration(script.pick(5)*(20_000+script.pick(2))) * time.Millisecond)
		case 1, 2: // a partition changes, and its members are touched
			topic, partition := fmt.Sprintf("t%d", script.pick(3)), int32(script.pick(2))
			p := w[w.name(topic, partition)]
			switch script.pick(6) {
			case 0:
				p.start = min(p.start+1, p.end)
			case 1:
				p.exists = !p.exists
			case 2:
				p.hasPreferredReplica = !p.hasPreferredReplica
			default:
				p.end += int64(script.pick(3))
			}
			for _, shard := range cache {
				for _, s := range shard.Sessions() {
					for _, m := range s.Members() {
						if m.Topic == topic && m.Partition.Partition == partition {
							s.Touch(m)
						}
					}
				}
			}
		case 3: // a full request, which may close a session
			client, privileged, byID := fmt.Sprint("c", script.pick(2)), script.pick(3) == 0, script.pick(2) == 0
			requested, budget, old := script.partitions(byID, 5), 10*script.pick(12), NoSession
			if script.pick(4) == 0 {
				old = id()
			}
			oldShard, ok := ShardOf(old)
			require.True(t, ok)
			got := cache[oldShard].Close(old)
			_, had := model.sessions[oldShard][old]
			require.Equal(t, had, got != nil)
			delete(model.sessions[oldShard], old)

			merged := Merge(slices.Clone(requested), byID)
			require.Equal(t, mergedByMap(requested, byID), merged)
			shard, first := ShardForTurn(uint32(script.pick(3))), true // only three shards, so that they fill up
			var response []Result
			s := &modelSession{privileged: privileged, byID: byID, created: now.UnixMilli(), lastUsed: now.UnixMilli(), epoch: 1}
			for _, p := range merged {
				r := w.read(&p, 0, &budget, &first)
				response = append(response, r)
				s.order = append(s.order, &modelMember{p, r.HighWatermark, r.LogStart})
			}
			s.size = len(merged)
			evict, room := model.findSlot(shard, now.UnixMilli(), privileged, len(merged))
			cache[shard].CountFull(client)
			clientStats(client, func(s *ClientStats) { s.Full++ })
			opened, evicted := cache[shard].Open(now, client, privileged, byID, len(merged), nil, func(i int, m *Member) Result {
				m.Partition = merged[i]
				return response[i]
			})
			require.Equal(t, room, opened != nil, "step %d: room for a new session", step)
			if evict != 0 {
				require.NotNil(t, evicted)
				require.Equal(t, evict, evicted.ID())
				require.True(t, evicted.Closed())
				delete(model.sessions[shard], evict)
				model.stats.IncrementalFetchSessionEvictions++
			} else {
				require.Nil(t, evicted)
			}
			if opened != nil {
				s.id = opened.ID()
				require.Positive(t, s.id)
				of, _ := ShardOf(s.id)
				require.Equal(t, shard, of)
				model.sessions[shard][s.id] = s
				known = append(known, s.id)
			}
		case 4: // a forced eviction
			if script.pick(4) > 0 {
				continue
			}
			victim := id()
			shard, _ := ShardOf(victim)
			if cache[shard].Evict(victim) != nil {
				require.Contains(t, model.sessions[shard], victim)
				delete(model.sessions[shard], victim)
				model.stats.ForcedEvictions++
			}
		default: // an incremental request
			client, sessionID := fmt.Sprint("c", script.pick(2)), id()
			shard, _ := ShardOf(sessionID)
			s, byID, epoch := cache[shard].Session(sessionID), false, int32(1)
			if s != nil {
				byID, epoch = s.ByTopicID(), s.Epoch()
			}
			if script.pick(16) == 0 {
				byID = !byID
			}
			if script.pick(16) == 0 {
				epoch += int32(script.pick(3)) - 1
			}
			if KindOf(epoch) != Incremental {
				continue
			}
			requested, forgotten := script.partitions(byID, 3), script.partitions(byID, 2)
			isolation, budget := int8(script.pick(8)/7), 10*script.pick(12)
			_, empty, code := cache[shard].Use(s, now, client, epoch, byID, requested, forgotten)
			want, wantEmpty, wantCode := model.use(now.UnixMilli(), sessionID, epoch, byID, requested, forgotten)
			require.Equal(t, wantCode, code)
			require.Equal(t, wantEmpty, empty)
			clientStats(client, func(s *ClientStats) {
				switch code {
				case OK:
					s.Incremental++
				case FetchSessionIDNotFound:
					s.NotFound++
				case InvalidFetchSessionEpoch:
					s.InvalidEpoch++
				case FetchSessionTopicIDError:
					s.TopicIDMismatch++
				}
			})
			if code != OK || empty {
				continue
			}
			require.False(t, s.Overtaken(epoch))
			require.True(t, s.Overtaken(epoch+1))
			s.StartReading(Reading{Version: 12, Isolation: isolation})
			expected := model.fetch(want, w, isolation, budget)
			var response []responsePartition
			first := true
			for _, m := range s.Due() {
				r := w.read(&m.Partition, isolation, &budget, &first)
				if s.Answer(m, r) {
					response = append(response, responsePartition{m.Topic, m.Partition.Partition, r})
				}
			}
			require.Equal(t, expected, response, "step %d: response", step)
		}
	}

	stats := Stats{}
	for i, shard := range cache {
		shard.AddTo(&stats)
		require.Len(t, model.sessions[i], len(shard.Sessions()))
		for _, s := range shard.Sessions() {
			m := model.sessions[i][s.ID()]
			require.NotNil(t, m)
			model.stats.NumIncrementalFetchSessions++
			model.stats.NumIncrementalFetchPartitionsCached += int64(m.size)
			info := s.Info()
			require.Equal(t, m.epoch, info.Epoch)
			require.Equal(t, m.lastUsed, info.LastUsed.UnixMilli())
			require.Len(t, info.Partitions, len(m.order))
			for j, p := range info.Partitions {
				require.Equal(t, MemberInfo{m.order[j].p, m.order[j].hw, m.order[j].logStart}, p)
			}
		}
	}
	require.Equal(t, model.stats, stats)
}

// mergedByMap is the reference implementation of Merge.
func mergedByMap(list []Partition, byID bool) []Partition {
	type key struct {
		topicKey
		partition int32
	}
	fields, order := map[key]Partition{}, []key{}
	for _, p := range list {
		k := key{p.topicKey(byID), p.Partition}
		if _, seen := fields[k]; !seen {
			order = append(order, k)
		}
		fields[k] = p
	}
	merged := make([]Partition, 0, len(order))
	for _, k := range order {
		merged = append(merged, fields[k])
	}
	if list == nil {
		return nil
	}
	return merged
}

// FuzzSessions compares the cache with the model under random requests, partition changes and clock
// advances.
func FuzzSessions(f *testing.F) {
	for seed := range uint64(30) {
		f.Add(randomScript(seed, 600))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if len(data) > 4096 {
			return
		}
		runScript(t, &script{bytes: data})
	})
}

// TestModel runs the same comparison on longer, seeded scripts, so that go test covers many states
// without fuzzing.
func TestModel(t *testing.T) {
	t.Parallel()
	seeds := uint64(long.Count(40, 400))
	for seed := range seeds {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()
			runScript(t, &script{bytes: randomScript(1000+seed, 2000)})
		})
	}
}

func randomScript(seed uint64, n int) []byte {
	random := rand.New(rand.NewPCG(seed, 7))
	data := make([]byte, n)
	for i := range data {
		data[i] = byte(random.Uint32())
	}
	return data
}
