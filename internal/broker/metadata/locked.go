package metadata

import (
	"iter"
	"time"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Locked has the operations that require a partition's lock. It is valid only during the call of
// [Partition.WithLock] that provides it.
type Locked struct{ p *Partition }

// WithLock calls fn with the partition's lock held, for steps that must see one state of the log.
// fn must not call a method of the partition that takes the lock, and must leave changes to the
// records and offsets to [Partition.Append] and [Partition.Update], which notify the watchers. The
// log of a deleted partition is empty. fn does not escape, so a closure costs no allocation.
func (p *Partition) WithLock(fn func(Locked)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fn(Locked{p})
}

// Log returns the partition's log.
func (l Locked) Log() *partitionlog.Log { return l.p.log }

// ReplicaEnd returns the log end offset of a broker's replica, if that replica is behind.
func (l Locked) ReplicaEnd(broker int32) (end int64, behind bool) { return l.p.replicaEnd(broker) }

// LedgerView returns the log as the delivery ledger reads it.
func (l Locked) LedgerView() ledger.Log { return ledgerLog{l.p} }

// ledgerLog implements ledger.Log for a partition whose lock is held.
type ledgerLog struct{ partition *Partition }

func (l ledgerLog) Bounds() ledger.Span {
	return ledger.Span{From: l.partition.log.LogStart(), To: l.partition.log.End()}
}

func (l ledgerLog) Records(s ledger.Span) iter.Seq[ledger.Span] {
	return ledger.RecordsIn(l.partition.log, s, true)
}

func (l ledgerLog) EpochEnd(epoch int32) int64 {
	return l.partition.log.OffsetForLeaderEpoch(epoch).EndOffset
}

func (l ledgerLog) Wake()          { l.partition.changed() }
func (l ledgerLog) Now() time.Time { return l.partition.store.Clock.Now() }
