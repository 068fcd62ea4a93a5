package coordinator

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file is the transaction coordinator's part of FastForward.

// skipGrace is the wall-clock time that a skip gives all open transactions to end.
const skipGrace = time.Second

// aging is what skips have done to an open transaction.
type aging struct {
	stored  int64         // the start timestamp in the log, which identifies the transaction
	began   time.Time     // differs from stored only after CancelSkip
	skipped time.Duration // the sum of the skips that found it open
	isNoted bool          // the timeline says that it is overdue
}

// age returns how long the transaction has been open, with the precision of its timeout.
func (a aging) age(now time.Time) time.Duration { return now.Sub(a.began).Truncate(time.Millisecond) }

// startTime returns the start time of a transaction that begins now. During a skip, that is the end
// of the skip. The log stores it, so the skip does not age the transaction on any coordinator.
func (tc *Transactions) startTime() time.Time {
	if now := tc.Clock.Now(); now.After(tc.skipEnd) {
		return now
	}
	return tc.skipEnd
}

// agingOf returns the record of an open transaction, and whether a skip has created it.
func (tc *Transactions) agingOf(d transactions.Description) (aging, bool) {
	if a, ok := tc.aged[d.TransactionalID]; ok && a.stored == d.StartTimestamp {
		return a, true
	}
	return aging{stored: d.StartTimestamp, began: time.UnixMilli(d.StartTimestamp)}, false
}

func timeoutOf(d transactions.Description) time.Duration {
	return time.Duration(d.TimeoutMs) * time.Millisecond
}

// allOngoing returns the ongoing transactions of a shard, sorted by ID.
func (sh *txnShard) allOngoing() (all []transactions.Description) {
	for _, id := range sorted.Keys(sh.ongoing) {
		d, _ := sh.Describe(id)
		all = append(all, d)
	}
	return all
}

// BeginSkip announces a skip to target. It returns the open transactions that the skip would leave
// less than skipGrace of their timeout. It runs on the loop.
func (tc *Transactions) BeginSkip(target time.Time) (atRisk []transactions.Description) {
	now := tc.Clock.Now()
	if target.After(tc.skipEnd) { // another skip may be running
		tc.skipEnd = target
	}
	tc.each(func(sh *txnShard) {
		for _, d := range sh.allOngoing() {
			a, _ := tc.agingOf(d)
			a.skipped += target.Sub(now)
			tc.aged[d.TransactionalID] = a
			if timesOut := a.began.Add(timeoutOf(d)); !timesOut.Before(now) && timesOut.Before(target.Add(skipGrace)) {
				atRisk = append(atRisk, d)
			}
		}
	})
	return atRisk
}

// CancelSkip ends a skip before its target. The transactions that began during it age from now on.
// It runs on the loop.
func (tc *Transactions) CancelSkip() {
	now := tc.Clock.Now()
	tc.skipEnd = time.Time{}
	tc.each(func(sh *txnShard) {
		for _, d := range sh.allOngoing() {
			if a, _ := tc.agingOf(d); a.began.After(now) {
				tc.aged[d.TransactionalID] = aging{stored: a.stored, began: now}
			}
		}
	})
	tc.NoteOverdue()
}

// NoteOverdue adds a row to the timeline for each transaction that a skip leaves open beyond its
// timeout, unless it has one already. It runs on the loop.
func (tc *Transactions) NoteOverdue() {
	now := tc.Clock.Now()
	tc.each(func(sh *txnShard) {
		for _, d := range sh.allOngoing() {
			a, aged := tc.agingOf(d)
			if !aged || a.isNoted || a.age(now) <= timeoutOf(d) {
				continue
			}
			a.isNoted = true
			id := d.TransactionalID
			tc.aged[id] = a
			// Other kinds of event would call Journal.OnChange, and so change how long fetches wait.
			tc.Journal.RecordAbout(id, journal.EventTransaction,
				fmt.Sprintf("%s is still Ongoing after its timeout of %s: %s", id, timeoutOf(d), tc.whyOverdue(sh)))
		}
	})
}

// whyOverdue explains why a shard has not aborted a transaction whose timeout has passed.
func (tc *Transactions) whyOverdue(sh *txnShard) string {
	if sh.log.UnderMinISR() {
		return "the transaction log has too few in-sync replicas"
	}
	return fmt.Sprintf("the coordinator checks for timeouts every %s", tc.Meta.Interval(metadata.TxnTimeoutInterval)())
}

// AwaitEnds waits until each transaction has ended or its client is blocked, for at most skipGrace.
// On a running clock the wait is part of the skip, so it is also at most skip.
func (tc *Transactions) AwaitEnds(open []transactions.Description, skip time.Duration, servers *transport.Servers) {
	limit := skipGrace
	if !tc.Clock.Manual() {
		limit = min(limit, skip)
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	err := tc.Loop.Await(ctx, func() bool {
		conns := servers.Connections()
		return !slices.ContainsFunc(open, func(d transactions.Description) bool { return tc.mayEnd(d, conns) })
	})
	if err != nil {
		servers.DrainBeforeSkip() // after a stall of this process, an EndTxn may be unread
	}
}

// mayEnd reports whether a transaction is still open and its client is not paused, held or crashed.
func (tc *Transactions) mayEnd(open transactions.Description, conns []*transport.Conn) bool {
	id := open.TransactionalID
	sh, _ := tc.shardOf(id)
	if sh == nil {
		return true // its coordinator is moving
	}
	if started, ok := sh.ongoing[id]; !ok || started != open.StartTimestamp {
		return false
	}
	p, known := tc.producers[id] // a producer is unknown after a restart from a data directory
	crashed := p.owner != nil && p.owner.CutOff.Load()
	// Every kind of pause blocks heartbeats. One of only the group's requests makes a zombie, which is paused too.
	paused := known && tc.groups.pauser.Paused(p.fullName(), "", sh.node, wire.Heartbeat)
	// Clients often share an ID, so a hold counts only if it is in the way of this transaction.
	held := slices.ContainsFunc(conns, func(c *transport.Conn) bool {
		return c.Blocked.Load() != 0 && (c.ID == p.conn || c.Blocked.HasTransaction(id))
	})
	return !crashed && !paused && !held
}

// abortAged aborts the timed-out transactions that a skip has aged. The cause names the skip if the
// timeout would not have passed without it.
func (tc *Transactions) abortAged(now time.Time, sh *txnShard) {
	for _, d := range sh.allOngoing() {
		a, aged := tc.agingOf(d)
		age := a.age(now)
		if !aged || age <= timeoutOf(d) {
			continue
		}
		cause := fmt.Sprintf("its timeout of %s has passed", timeoutOf(d))
		if age-a.skipped <= timeoutOf(d) {
			cause += tc.Audience.Pick(" in time that FastForward skipped", " in time that a fast-forward skipped")
		}
		if fx, err := sh.Abort(now, d.TransactionalID, cause); err == nil { // or else at the next check
			tc.applyUnasked(now, sh, fx)
		}
	}
}
