package metadata

import (
	"cmp"
	"fmt"
	"math/bits"
	"strings"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// memoryLimit limits the total size of all logs, for a broker that runs for days. Kafka has no such
// limit, because it has a large disk and relies on retention.
type memoryLimit struct {
	limit    int64 // 0 for no limit
	appended atomic.Int64
	checking atomic.Bool

	coordinatorBytes atomic.Int64 // all bytes that the coordinators have appended
	removedBytes     atomic.Int64 // of the copies of removed records
}

// coordinatorCompactionBytes is how much the coordinators append between two compactions of their
// logs. The log cleaner alone would keep an active segment of 100 MiB for each of 100 partitions.
const coordinatorCompactionBytes = 8 << 20

// boundCoordinatorLogs counts n bytes appended by a coordinator and schedules a compaction when
// one is due. It applies with or without a memory limit.
func (st *Store) boundCoordinatorLogs(n int) {
	total := st.memory.coordinatorBytes.Add(int64(n))
	if total%coordinatorCompactionBytes < int64(n) {
		st.Loop.Post(st.compactCoordinatorLogs)
	}
}

// compactCoordinatorLogs compacts the coordinators' logs that have doubled. It runs on the loop.
func (st *Store) compactCoordinatorLogs() {
	if !st.ClusterValues().Bool("log.cleaner.enable") {
		return
	}
	m, now := st.Load(), st.Clock.Now()
	for _, name := range []string{protocol.OffsetsTopic, protocol.TransactionsTopic, protocol.ShareStateTopic} {
		if t := m.Topic(name); t != nil {
			for _, p := range t.Partitions {
				p.boundedSize(now, coordinatorCompactionBytes)
			}
		}
	}
}

// boundMemory counts n appended bytes, and schedules makeRoom after every 1/32 of the limit.
func (st *Store) boundMemory(n int) {
	b := &st.memory
	if b.limit == 0 || b.appended.Add(int64(n)) < b.limit/32 || b.checking.Swap(true) {
		return
	}
	st.Loop.Post(func() { st.makeRoom(map[*Partition]int64{}) })
}

// makeRoom compacts the coordinators' topics. If the logs are then close to the limit, it frees an
// eighth of the limit by dropping the oldest records of the other topics, in proportion to each
// log's size. dropped has the bytes that the start has already dropped for the limit, so that
// there is one report. makeRoom returns whether it reported any. It runs on the loop.
func (st *Store) makeRoom(dropped map[*Partition]int64) bool {
	b := &st.memory
	b.appended.Store(0)
	b.checking.Store(false)

	m, now := st.Load(), st.Clock.Now()
	type log struct {
		p    *Partition
		size int64
	}
	var logs []log
	var total, droppable int64
	st.EachPartition(func(p *Partition) {
		size := p.boundedSize(now, b.limit)
		total += size
		if size > 0 && mayDrop(m.Topic(p.Topic)) {
			logs = append(logs, log{p, size})
			droppable += size
		}
	})
	var want, freed int64
	if total >= b.limit-b.limit/32 || len(dropped) > 0 {
		want = total - (b.limit - b.limit/8)
	}
	sorted.Stable(logs, func(x, y log) int { return cmp.Compare(y.size, x.size) })
	remaining := total
	for _, l := range logs {
		if total-remaining >= want {
			break
		}
		l.p.mu.Lock()
		start := l.p.log.LogStart()
		if n := l.p.log.DropOldest(now.UnixMilli(), proportion(want, l.size, droppable)+1).Bytes; n > 0 {
			l.p.noteDeleted(start, st.Audience.Pick("MaxMemory", "-max-memory"))
			l.p.changed()
			dropped[l.p] += n
			remaining -= n
		}
		l.p.mu.Unlock()
	}
	for _, n := range dropped {
		freed += n
	}
	if freed == 0 {
		return false
	}
	held, protected, touched := remaining+freed, total-droppable, len(dropped)
	text := fmt.Sprintf("the oldest %d bytes of %d partitions: all logs together had %d bytes, %d of them in topics that are never dropped; the limit is %d", freed, touched, held, protected, b.limit)
	warning := "records dropped to stay within the memory bound"
	if st.storage != nil {
		warning = "stored records deleted from the data directory to stay within the memory bound"
	}
	st.Log.Warn(warning, "bytes", freed, "partitions", touched, "held", held, "protected", protected, "bound", b.limit,
		"fix", st.Audience.Pick("raise MaxMemory or -max-memory", "raise -max-memory"))
	st.Journal.Record(journal.EventDropped, "", text)
	return true
}

// proportion returns n*part/whole for 0 <= part <= whole. The product may exceed 64 bits.
func proportion(n, part, whole int64) int64 {
	hi, lo := bits.Mul64(uint64(n), uint64(part))
	quotient, _ := bits.Div64(hi, lo, uint64(whole))
	return int64(quotient)
}

// mayDrop reports whether the limit may drop a topic's records. The state of the coordinators and of
// a schema registry is rebuilt from their topics, which must therefore stay complete.
func mayDrop(t *Topic) bool {
	return !t.Internal && !(t.Configs.CleanupPolicyCompact && isSchemasTopic(t.Name))
}

// isSchemasTopic reports whether a name is that of a schema registry's topic. A scope adds a prefix.
func isSchemasTopic(name string) bool { return strings.HasSuffix(name, "_schemas") }

// boundedSize returns the size of the log. It first compacts a coordinator's log if that has
// doubled since its last compaction. The log cleaner is not enough, because it skips the active
// segment, which can hold 100 MiB. Tombstones are removed without waiting for delete.retention.ms,
// which is safe because a coordinator always replays the whole log. It runs on the loop.
func (p *Partition) boundedSize(now time.Time, limit int64) int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	cfg := p.log.Config()
	const logsPerLimit = 512 // a cluster has about a hundred such logs
	if !protocol.IsInternal(p.Topic) || !cfg.CleanupCompact || p.log.Size() < 2*p.compacted+limit/logsPerLimit {
		return p.log.Size()
	}
	p.log.Roll(now.UnixMilli())
	for _, at := range []int64{now.UnixMilli(), now.UnixMilli() + cfg.DeleteRetentionMs} {
		res, err := p.log.Compact(at, p.store.LoopCodecs())
		p.mayHaveGaps = p.mayHaveGaps || res.RecordsRemoved > 0
		p.compacted = res.BytesAfter // excludes the records after an open transaction
		if err != nil {
			p.compacted = p.log.Size()
			p.store.Log.Warn("a coordinator's partition can't be compacted", "topic", p.Topic, "partition", p.Index, "reason", err)
			break
		}
	}
	p.changed()
	return p.log.Size()
}
