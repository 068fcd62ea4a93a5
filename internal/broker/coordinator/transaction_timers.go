package coordinator

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/transactions"
)

// This file has the periodic checks that abort timed-out transactions and expire unused IDs.
// FastForward asks at each of its stops whether they have work, so that must not read every ID.

// schedule starts the checks.
func (tc *Transactions) schedule() {
	d := tc.Meta.ClusterConfig()
	timeouts := tc.Tasks.Schedule("overdue transactions", d.TxnTimeoutInterval, tc.Meta.Interval(metadata.TxnTimeoutInterval), func(now time.Time) {
		tc.each(func(sh *txnShard) {
			if sh.hasOngoing() {
				tc.apply(now, sh, sh.AbortTimedOut(now))
			}
		})
	})
	timeouts.Idle = func(time.Time) bool { return !tc.anyShard((*txnShard).hasOngoing) }
	// A skip between two transactions must not change when the second one is aborted.
	timeouts.KeepsPhase = tc.hasIDs

	tc.Tasks.Schedule("unused transactional ids", d.TxnExpiryInterval, tc.Meta.Interval(metadata.TxnExpiryInterval), func(now time.Time) {
		tc.each(func(sh *txnShard) { tc.apply(now, sh, sh.RemoveExpired(now)) })
	}).Idle = func(time.Time) bool { return !tc.hasIDs() }
}

func (sh *txnShard) hasOngoing() bool { return len(sh.ongoing) > 0 }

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
			sh.ongoing[id] = struct{}{}
		}
	}
}

// index updates ongoing and hasIDs from the events of one step. It forgets the clients of removed IDs.
func (tc *Transactions) index(sh *txnShard, events []transactions.Event) {
	removed := false
	for _, ev := range events {
		if ev.State == transactions.Ongoing {
			sh.ongoing[ev.TransactionalID] = struct{}{}
			continue
		}
		delete(sh.ongoing, ev.TransactionalID)
		if !sh.Has(ev.TransactionalID) {
			delete(tc.producers, ev.TransactionalID)
			removed = true
		}
	}
	if removed {
		sh.hasIDs = len(sh.IDs()) > 0
	}
}
