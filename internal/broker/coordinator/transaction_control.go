package coordinator

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
)

// Describe returns the state of a transactional ID, if a coordinator knows it. It runs on the loop.
func (tc *Transactions) Describe(id string) (transactions.Description, bool) {
	sh, _ := tc.shardOf(id)
	if sh == nil {
		return transactions.Description{}, false
	}
	d, code := sh.Describe(id)
	return d, code == 0
}

// txnControl is a test's change to a transactional ID that needs its transaction to have ended.
type txnControl string

const (
	fenceProducer txnControl = "Fence"
	expireID      txnControl = "Expire"
)

// Abort aborts an open transaction as its timeout would.
func (tc *Transactions) Abort(id string) error {
	return tc.onShard(id, func(now time.Time, sh *txnShard) error { return tc.abort(now, sh, id) })
}

// Fence does what a new producer with the same ID does.
func (tc *Transactions) Fence(id string) error { return tc.control(id, fenceProducer) }

// Expire aborts any open transaction and removes the ID.
func (tc *Transactions) Expire(id string) error { return tc.control(id, expireID) }

// onShard runs do in one turn of the loop, so that no request is handled between its steps.
func (tc *Transactions) onShard(id string, do func(now time.Time, sh *txnShard) error) error {
	failed, err := eventloop.Call(tc.Loop, func() error {
		sh, _ := tc.shardOf(id)
		if sh == nil {
			return errors.New("the transactional ID is unknown, or its coordinator is stopped")
		}
		return do(tc.Clock.Now(), sh)
	})
	return errors.Join(err, failed)
}

func (tc *Transactions) abort(now time.Time, sh *txnShard, id string) error {
	effects, err := sh.Abort(now, id, "aborted "+tc.Audience.Requested())
	tc.applyUnasked(now, sh, effects)
	return err
}

// control aborts any open transaction, and applies c once that has ended. If a partition cannot take
// its marker, c waits for it, as a new producer does by retrying after CONCURRENT_TRANSACTIONS.
func (tc *Transactions) control(id string, c txnControl) error {
	return tc.onShard(id, func(now time.Time, sh *txnShard) error {
		if slices.Contains(tc.deferred[id], expireID) {
			return errors.New("the transactional ID expires as soon as its markers are written")
		}
		if _, isOpen := sh.ongoing[id]; isOpen {
			if err := tc.abort(now, sh, id); err != nil {
				return err
			}
		}
		d, _ := sh.Describe(id)
		if !isEnding(d) {
			return tc.applyControl(now, sh, id, c)
		}
		tc.deferred[id] = append(tc.deferred[id], c)
		tc.Journal.RecordAbout(id, journal.EventTransaction, fmt.Sprintf("%s is %s: %s waits for the markers", id, d.State, c))
		return nil
	})
}

func isEnding(d transactions.Description) bool {
	return d.State == transactions.PrepareCommit || d.State == transactions.PrepareAbort
}

func (tc *Transactions) applyControl(now time.Time, sh *txnShard, id string, c txnControl) (err error) {
	var effects transactions.Effects
	switch c {
	case fenceProducer:
		effects, err = sh.Fence(now, id)
	case expireID:
		effects, err = sh.Expire(id)
	}
	tc.applyUnasked(now, sh, effects)
	return err
}

// applyDeferred applies the controls that wait for a transaction, if it has ended. It runs in the turn
// that writes the last marker, so the old producer cannot recover in between.
func (tc *Transactions) applyDeferred(now time.Time, sh *txnShard, id string) {
	controls := tc.deferred[id]
	if len(controls) == 0 {
		return
	}
	if d, _ := sh.Describe(id); isEnding(d) {
		return
	}
	delete(tc.deferred, id)
	for _, c := range controls {
		if err := tc.applyControl(now, sh, id, c); err != nil { // the shard has just written a record
			tc.Runner.Bug("%s of transaction %q failed after its last marker: %v", c, id, err)
		}
	}
}
