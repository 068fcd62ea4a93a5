package coordinator

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
)

// This file has the periodic checks that abort timed-out transactions and expire unused IDs.
// FastForward asks at each of its stops whether a check is due and has work. Timeouts are checked every
// few seconds, so their answer must not read every ID.

// schedule starts the checks.
func (tc *Transactions) schedule() {
	d := tc.Meta.ClusterConfig()
	timeouts := tc.Tasks.Schedule("overdue transactions", d.TxnTimeoutInterval, tc.Meta.Interval(metadata.TxnTimeoutInterval), func(now time.Time) {
		tc.each(func(sh *txnShard) {
			if len(sh.ongoing) > 0 {
				tc.abortAged(now, sh)
				tc.applyUnasked(now, sh, sh.AbortTimedOut(now))
			}
		})
	})
	timeouts.Idle = func(until time.Time) bool {
		return !tc.anyShard(func(sh *txnShard) bool { return tc.agesBefore(sh, until) })
	}
	// A skip between two transactions must not change when the second one is aborted.
	timeouts.KeepsPhase = tc.hasIDs

	unused := tc.Tasks.Schedule("unused transactional ids", d.TxnExpiryInterval, tc.Meta.Interval(metadata.TxnExpiryInterval), func(now time.Time) {
		tc.each(func(sh *txnShard) { tc.applyUnasked(now, sh, sh.RemoveExpired(now)) })
	})
	unused.KeepsPhase = tc.hasIDs
	unused.Idle = func(until time.Time) bool {
		return !tc.anyShard(func(sh *txnShard) bool { return sh.HasExpired(until) })
	}
}

// agesBefore reports whether a shard has an ongoing transaction that ages before until. One that
// began during a skip ages only after it.
func (tc *Transactions) agesBefore(sh *txnShard, until time.Time) bool {
	for id, started := range sh.ongoing {
		if _, aged := tc.aged[id]; aged || started < until.UnixMilli() {
			return true
		}
	}
	return false
}

func (tc *Transactions) hasIDs() bool {
	return tc.anyShard(func(sh *txnShard) bool { return sh.hasIDs })
}

func (tc *Transactions) anyShard(has func(*txnShard) bool) bool {
	for _, sh := range tc.shards {
		if has(sh) {
			return true
		}
	}
	return false
}

// indexLoaded sets ongoing and hasIDs after the log has been replayed.
func (sh *txnShard) indexLoaded() {
	for _, id := range sh.IDs() {
		sh.hasIDs = true
		if d, _ := sh.Describe(id); d.State == transactions.Ongoing {
			sh.ongoing[id] = d.StartTimestamp
		}
	}
}

// index updates ongoing and hasIDs from the events of one step. It forgets the clients of removed IDs.
func (tc *Transactions) index(sh *txnShard, events []transactions.Event) {
	removed := false
	for _, ev := range events {
		if ev.State == transactions.Ongoing {
			if _, known := sh.ongoing[ev.TransactionalID]; !known {
				d, _ := sh.Describe(ev.TransactionalID)
				sh.ongoing[ev.TransactionalID] = d.StartTimestamp
			}
			continue
		}
		delete(sh.ongoing, ev.TransactionalID)
		delete(tc.aged, ev.TransactionalID)
		if !sh.Has(ev.TransactionalID) {
			delete(tc.producers, ev.TransactionalID)
			removed = true
		}
	}
	if removed {
		sh.hasIDs = len(sh.IDs()) > 0
	}
}
