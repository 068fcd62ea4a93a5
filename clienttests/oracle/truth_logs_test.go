//go:build long

package oracle

import "fmt"

type entryKind int

const (
	plain       entryKind = iota // not transactional, or committed
	uncommitted                  // in an open transaction
	aborted
	absent // a transaction marker, or a record that was compacted or deleted
)

// entry is one offset of a partition.
type entry struct {
	kind     entryKind
	key      string
	releases int // how often the partition had been released when the record was produced
	delivery
}

type partitionLog struct {
	entries   []entry
	start     int64 // the log start offset
	committed int64 // -1 for none
	// covered is the committed offset, or the previous one while the test has set it beyond the log end.
	covered   int64
	isStale   bool    // the commit refers to a record that a truncation has removed
	passed    int64   // how far the log reached below the last commit, when it was made
	jumpedTo  int64   // the result of the last repeated lookup; see watchRepeatedLookups
	chosen    []int64 // the positions that the application has chosen itself
	responses []span  // the records of each fetch response
}

// resets reports whether a new owner starts at the position that its reset policy gives.
func (log *partitionLog) resets() bool {
	return log.committed < log.start || (log.committed != log.covered && !log.isStale)
}

type deletedLog struct {
	partition
	log *partitionLog
}

// logs is the truth about records and commits.
type logs struct {
	readCommitted bool
	partitions    map[partition]*partitionLog
	deleted       []deletedLog
	stored        map[partition]int64 // see application.storedOffset
	unsafe        tally
	polls         int      // of records, since the cluster started
	unexpected    []string // records that a client should not have received
	// A member's commit has certainly, or possibly, passed over a record that was not handled.
	overtook, mayOvertake bool
}

func newLogs(readCommitted bool) logs {
	return logs{readCommitted: readCommitted, partitions: map[partition]*partitionLog{}, stored: map[partition]int64{}, unsafe: tally{}}
}

// forgetProgress drops the findings and the evidence, as a new cluster does.
func (l *logs) forgetProgress() {
	l.deleted, l.unsafe, l.polls, l.overtook, l.mayOvertake = nil, tally{}, 0, false, false
	for _, log := range l.partitions {
		for i, e := range log.entries {
			log.entries[i].delivery = delivery{received: e.received, restored: true}
		}
	}
}

func (l *logs) exists(p partition) bool { return l.partitions[p] != nil }

func (l *logs) partitionsOf(topic string) (all []partition) {
	for p := (partition{topic, 0}); l.exists(p); p.index++ {
		all = append(all, p)
	}
	return all
}

func (l *logs) addPartitions(topic string, n int) {
	for range n {
		l.partitions[partition{topic, int32(len(l.partitionsOf(topic)))}] = &partitionLog{committed: -1, covered: -1}
	}
}

func (l *logs) dropLog(p partition) {
	l.deleted = append(l.deleted, deletedLog{p, l.partitions[p]})
	delete(l.partitions, p)
}

func (l *logs) end(p partition) int64 { return int64(len(l.partitions[p].entries)) }

// entry returns nil if the offset does not exist.
func (l *logs) entry(p partition, offset int64) *entry {
	if !l.exists(p) || offset < 0 || offset >= l.end(p) {
		return nil
	}
	return &l.partitions[p].entries[offset]
}

// each calls f for the offsets of s that exist.
func (l *logs) each(p partition, s span, f func(*entry)) {
	for offset := max(s.from, 0); offset < s.to && l.entry(p, offset) != nil; offset++ {
		f(l.entry(p, offset))
	}
}

func (l *logs) appendEntry(p partition, e entry) {
	l.partitions[p].entries = append(l.partitions[p].entries, e)
}

// endTransaction gives the open transaction's records their final kind, and appends its marker.
func (l *logs) endTransaction(p partition, result entryKind) {
	for i, e := range l.partitions[p].entries {
		if e.kind == uncommitted {
			l.partitions[p].entries[i].kind = result
		}
	}
	l.appendEntry(p, entry{kind: absent})
}

// compact removes aborted records, and all but the last record of each key.
func (l *logs) compact(p partition) {
	entries, seen := l.partitions[p].entries, map[string]bool{}
	for i := len(entries) - 1; i >= 0; i-- {
		if e := &entries[i]; e.kind == aborted || seen[e.key] {
			e.kind = absent
		} else {
			seen[e.key] = true
		}
	}
}

// pending returns the offsets that the group can receive and has not committed.
func (l *logs) pending(p partition) (offsets []int64) {
	log := l.partitions[p]
	for i, e := range log.entries {
		if l.readCommitted && e.kind == uncommitted {
			break
		}
		if int64(i) >= log.covered && e.kind != absent && (e.kind != aborted || !l.readCommitted) {
			offsets = append(offsets, int64(i))
		}
	}
	return offsets
}

// lag returns the range of a partition's lag. A commit beyond the log end covers the records that the
// group was sent, which the polls do not show exactly.
func (l *logs) lag(p partition) (least, most int64) {
	pending := l.pending(p)
	if log := l.partitions[p]; log.committed == log.covered || log.isStale {
		return int64(len(pending)), int64(len(pending))
	}
	for _, offset := range pending {
		if least++; len(l.entry(p, offset).sentIn) > 0 {
			least = 0
		}
	}
	return least, l.end(p)
}

func (l *logs) commit(p partition, offset int64) {
	log := l.partitions[p]
	log.committed, log.covered, log.passed = offset, offset, min(offset, l.end(p))
	log.isStale = false
}

// commitLost notes the commit of a record that a truncation has removed. It covers no further record.
func (l *logs) commitLost(p partition, offset int64) {
	l.partitions[p].committed, l.partitions[p].isStale = offset, true
}

// expireOffsets removes all commits.
func (l *logs) expireOffsets() {
	for p, log := range l.partitions {
		l.commitBeyondEnd(p, -1)
		log.covered = -1
	}
}

// commitBeyondEnd notes an offset that no client can start at, so that it covers no record. Whether
// the previous commit still covers its records is a matter of definition.
func (l *logs) commitBeyondEnd(p partition, offset int64) {
	log := l.partitions[p]
	log.committed, log.passed = offset, 0
	l.each(p, span{0, log.covered}, func(e *entry) { e.exempt = e.exempt || e.kind == plain && (!e.received || e.restored) })
}

// truncate removes the records from an offset on.
func (r *record) truncate(p partition, offset int64) {
	log := r.partitions[p]
	log.entries = log.entries[:offset]
	for _, in := range r.clients {
		delete(in.cursors, p)
	}
}

// deleteRecords moves the log start offset.
func (l *logs) deleteRecords(p partition, before int64) {
	l.partitions[p].start = before
	l.each(p, span{0, before}, func(e *entry) { e.kind = absent })
}

func position(p partition, offset int64) string { return fmt.Sprintf("%s at offset %d", p, offset) }
