package repair

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// noClient is a producer ID that no client has. Compaction rejects a marker without an ID.
const noClient = math.MaxInt64

type openTxn = partitionlog.OpenTransaction

// mender joins a log's intact batches into a valid log. Lost offsets become gaps, as after
// compaction. It writes transaction markers into the gaps, because a lost marker would block
// read_committed consumers or give a transaction the outcome of the next one.
type mender struct {
	plan        *plan
	key         string
	partition   transactions.TopicPartition
	stored      partitionlog.Checkpoint
	lastOffsets map[int64]int64 // of each transactional producer's last intact batch

	batches     []partitionlog.Batch
	next        int64 // the offset after the last batch
	pending     loss  // since the last batch
	dropped     int64 // the offset after the last batch that had to make room for markers
	open        map[int64]openTxn
	replaying   bool // next has reached the checkpoint
	leaderEpoch int32
	timestamp   int64 // of the last batch
	lost        bool  // some offsets are lost
	emptied     bool  // no batch is left, so the log starts at its end
	lostEnd     bool  // batches after the last intact one may be lost
}

// mend returns a log's mended batches and reports what is lost.
func mend(p *plan, key string, files []*inspectedFile) *mender {
	m := &mender{
		plan: p, key: key, partition: p.partitionOf(key), stored: p.Loaded[key].Checkpoint.Decode(),
		lastOffsets: map[int64]int64{}, next: files[0].Base, open: map[int64]openTxn{}, timestamp: -1,
	}
	for _, f := range files {
		for _, b := range f.batches {
			if b.Transactional() {
				m.lastOffsets[b.ProducerID()] = b.BaseOffset()
			}
		}
	}
	for _, f := range files {
		m.addFile(f)
	}
	m.finish(files[len(files)-1])
	return m
}

func (m *mender) report(format string, args ...any) {
	m.plan.report("%s-%d: %s", m.partition.Topic, m.partition.Partition, fmt.Sprintf(format, args...))
}

func (m *mender) addFile(f *inspectedFile) {
	switch {
	case f.source == "":
		m.report("%s is missing", f.File)
	case f.source != f.File:
		m.report("%s is left from an interrupted repair", f.source)
	case f.damaged && m.plan.rebuilt:
		m.report("%s does not match the catalog", f.File)
	case f.damaged:
		m.report("%s is damaged", f.File)
	}
	for _, b := range f.batches {
		m.pending = max(m.pending, b.before)
		if b.BaseOffset() < m.next || f.damaged && b.LastOffset() < m.stored.Start {
			continue
		}
		// Whole batches can vanish without a trace. Otherwise only compaction leaves gaps.
		uncompacted := !m.plan.rebuilt && m.next >= m.stored.CleanedTo
		if m.pending == lostNothing && b.BaseOffset() > m.next && f.damaged && (f.shrunk || uncompacted) {
			m.pending = lostAnything
		}
		if m.pending != lostNothing && !m.bridge(b.BaseOffset()) {
			m.pending, m.dropped = lostAnything, b.LastOffset()+1
			continue
		}
		if epoch, ok := m.storedEpoch(b.BaseOffset()); ok && f.damaged {
			binary.BigEndian.PutUint32(b.Batch[leaderEpochAt:], uint32(epoch)) // the batch's checksum does not cover it
		}
		m.add(b.Batch)
	}
	m.pending = max(m.pending, f.after)
}

// storedEpoch returns the leader epoch of an offset, if the checkpoint has it.
func (m *mender) storedEpoch(offset int64) (epoch int32, ok bool) {
	epochs := m.stored.Epochs
	i := sort.Search(len(epochs), func(i int) bool { return epochs[i].Offset > offset })
	if i == 0 {
		return 0, false
	}
	return epochs[i-1].Epoch, offset < m.stored.End
}

// add appends a batch and tracks the open transactions.
func (m *mender) add(b partitionlog.Batch) {
	if b.BaseOffset() >= m.stored.End {
		m.reachCheckpoint()
	}
	if _, open := m.open[b.ProducerID()]; b.Control() {
		delete(m.open, b.ProducerID())
	} else if b.Transactional() && !open {
		m.open[b.ProducerID()] = openTxn{ProducerID: b.ProducerID(), ProducerEpoch: b.ProducerEpoch(), FirstOffset: b.BaseOffset()}
	}
	m.batches = append(m.batches, b)
	m.next, m.leaderEpoch, m.timestamp = b.LastOffset()+1, b.LeaderEpoch(), b.MaxTimestamp()
}

// insert appends a batch that the repair has made.
func (m *mender) insert(b partitionlog.Batch) {
	epoch, _ := m.storedEpoch(b.BaseOffset())
	binary.BigEndian.PutUint32(b[leaderEpochAt:], uint32(max(epoch, m.leaderEpoch)))
	m.add(b)
}

func (m *mender) insertMarker(offset int64, t openTxn, commit bool) {
	m.insert(markerBatch(offset, m.timestamp, partitionlog.Marker{ProducerID: t.ProducerID, ProducerEpoch: t.ProducerEpoch, Commit: commit}))
}

func (m *mender) reachCheckpoint() {
	if !m.replaying {
		m.replaying = true
		clear(m.open)
		for _, t := range m.stored.Open {
			m.open[t.ProducerID] = t
		}
	}
}

func (m *mender) openTransactions() []openTxn {
	return sorted.ValuesFunc(m.open, func(a, b openTxn) int { return cmp.Compare(a.FirstOffset, b.FirstOffset) })
}

// bridge closes the gap up to an offset. It returns false if the gap is too small for its markers.
func (m *mender) bridge(to int64) bool {
	from := max(m.next, m.stored.Start)
	afterCheckpoint := max(from, m.stored.End)
	abort := m.pending == lostAnything && to > afterCheckpoint
	open := len(m.open)
	if !m.replaying {
		open = len(m.stored.Open)
	}
	if abort && to-afterCheckpoint < int64(open) {
		return false
	}
	m.reportLost(from, to)
	m.restoreMarkers(from, min(to, m.stored.End))
	if abort {
		m.abort("its outcome may be lost", func(openTxn) bool { return true })
	}
	m.pending = lostNothing
	return true
}

func (m *mender) reportLost(from, to int64) {
	if to-from == 1 {
		m.report("offset %d is lost", from)
	} else if to > from {
		m.report("offsets %d to %d are lost", from, to-1)
	}
	m.lost = m.lost || to > from
}

// restoreMarkers fills a gap before the checkpoint, which knows the outcome of each transaction.
func (m *mender) restoreMarkers(from, to int64) {
	if m.pending != lostAnything || from >= to {
		return
	}
	aborted := m.stored.Aborted
	aborted = aborted[sort.Search(len(aborted), func(i int) bool { return aborted[i].LastOffset >= from }):]
	committed := slices.DeleteFunc(m.openTransactions(), func(t openTxn) bool {
		return slices.ContainsFunc(aborted, func(a partitionlog.AbortedTxn) bool {
			return a.ProducerID == t.ProducerID && a.FirstOffset <= t.FirstOffset
		}) ||
			slices.ContainsFunc(m.stored.Open, func(o openTxn) bool { return o.ProducerID == t.ProducerID && o.FirstOffset <= t.FirstOffset })
	})
	// A commit marker may repeat one that follows the gap, which is harmless. The gap may lack room for
	// all of them, so producers that never write again come first.
	sorted.Stable(committed, func(a, b openTxn) int {
		return cmp.Compare(m.lastOffsets[a.ProducerID], m.lastOffsets[b.ProducerID])
	})
	for at := from; at < to; at++ {
		if len(committed) == 0 && len(aborted) > 0 {
			at = max(at, aborted[0].LastOffset)
		}
		switch {
		case at < to && len(aborted) > 0 && aborted[0].LastOffset == at:
			id := aborted[0].ProducerID
			m.insertMarker(at, openTxn{ProducerID: id, ProducerEpoch: m.open[id].ProducerEpoch}, false)
			aborted = aborted[1:]
			committed = slices.DeleteFunc(committed, func(t openTxn) bool { return t.ProducerID == id })
		case len(committed) > 0:
			m.insertMarker(at, committed[0], true)
			committed = committed[1:]
		default:
			return
		}
	}
}

// abort ends the selected open transactions after the checkpoint.
func (m *mender) abort(reason string, selected func(openTxn) bool) {
	m.reachCheckpoint()
	for _, t := range m.openTransactions() {
		if selected(t) {
			m.report("the transaction that starts at offset %d is aborted, because %s", t.FirstOffset, reason)
			m.insertMarker(max(m.next, m.stored.End), t, false)
		}
	}
}

// finish ends the log. No offset that the checkpoint or a group has passed is used again.
func (m *mender) finish(last *inspectedFile) {
	c, from := &m.plan.coordinators, max(m.next, m.stored.Start)
	end := max(m.next, m.dropped, m.stored.End, last.Base)
	if m.lostEnd = last.short; m.lostEnd {
		end = max(end, c.highestPosition(m.key, m.partition.Topic, last.Base+math.MaxInt32/2))
	}
	if m.pending != lostNothing {
		m.reportLost(from, end)
	}
	if m.lostEnd {
		m.lost = true
		m.report("any records from offset %d on are lost", end)
	}
	if m.emptied = len(m.batches) == 0 && m.pending != lostNothing; m.emptied {
		m.next = end
		return
	}
	m.restoreMarkers(from, m.stored.End)
	if m.lostEnd || m.pending == lostAnything && end > max(from, m.stored.End) {
		m.abort("its outcome may be lost", func(openTxn) bool { return true })
	} else if c.transactionsLost && m.partition.Topic != transactionsTopic {
		m.abort("its coordinator has lost it", func(t openTxn) bool { return !c.willEnd(t, m.partition) })
	}
	if m.next < end && (end > last.Base || m.pending != lostNothing && end > m.stored.Start) {
		m.insertLast(end - 1)
	}
	m.next = max(m.next, end)
}

// insertLast ends a gap at the end of the log, so that consumers can reach the end offset.
func (m *mender) insertLast(offset int64) {
	if isInternal(m.partition.Topic) { // not every coordinator expects markers
		m.insert(emptyBatch(offset))
	} else { // kafka-go reads a partition again and again if it ends in an empty batch
		m.insertMarker(offset, openTxn{ProducerID: noClient}, true)
	}
}

// checkpoint returns the state at the end of the mended log.
func (m *mender) checkpoint(shifts datadir.ShiftList) partitionlog.Checkpoint {
	if m.emptied {
		state := partitionlog.Checkpoint{Start: m.next, End: m.next}
		if n := len(m.stored.Epochs); n > 0 {
			state.Epochs = []partitionlog.EpochStart{{Epoch: m.stored.Epochs[n-1].Epoch, Offset: m.next}}
		}
		return state
	}
	var tail partitionlog.StoredSegment
	tail.Base = m.stored.End
	for _, b := range m.batches {
		if b.BaseOffset() >= m.stored.End {
			tail.Data = append(tail.Data, b...)
		}
	}
	log := partitionlog.New(partitionlog.DefaultConfig(), 0, nil)
	log.Restore(0, m.stored, []partitionlog.StoredSegment{tail}, shifts.At)
	state := log.Checkpoint()
	state.End = m.next

	// A partition accepts any sequence and epoch from a producer that it does not know. That lets a
	// producer continue after lost batches, or at the earlier epoch that its coordinator returns to.
	c := &m.plan.coordinators
	state.Producers = slices.DeleteFunc(state.Producers, func(p partitionlog.ProducerCheckpoint) bool {
		if m.lostEnd || p.ID == noClient {
			return true
		}
		if !c.transactionsLost || m.partition.Topic == transactionsTopic {
			return false
		}
		d, ok := c.producer(p.ID)
		_, open := m.open[p.ID]
		return ok && !open && d.Producer.Epoch < p.Epoch
	})
	return state
}
