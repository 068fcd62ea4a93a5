package fakekafka

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// TransactionHandle inspects and controls one transactional ID.
type TransactionHandle struct {
	k  *Cluster
	id string
}

// Transaction returns the handle of a transactional ID, which need not exist yet.
func (k *Cluster) Transaction(id string) *TransactionHandle { return &TransactionHandle{k, k.Name(id)} }

// TransactionState is a snapshot of a transactional ID.
type TransactionState struct {
	// State is Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit or CompleteAbort, as in
	// Kafka. It is "" if no running coordinator knows the ID.
	State         string
	ProducerID    int64
	ProducerEpoch int16
	// Partitions are those in the current transaction, by topic.
	Partitions map[string][]int32
}

// State returns the current state of the transactional ID.
func (x *TransactionHandle) State() (s TransactionState) {
	x.k.core.Backend.Look(func() { s = x.state() })
	return s
}

func (x *TransactionHandle) state() TransactionState {
	d, ok := x.k.embedded().Txns.Describe(x.id)
	if !ok {
		return TransactionState{}
	}
	s := TransactionState{d.State.String(), d.Producer.ID, d.Producer.Epoch, map[string][]int32{}}
	for _, p := range d.Partitions {
		s.Partitions[p.Topic] = append(s.Partitions[p.Topic], p.Partition)
	}
	for _, partitions := range s.Partitions {
		sorted.Sort(partitions)
	}
	return s
}

// AwaitState waits until [TransactionState].State has this value. The Prepare states are visible
// only while a partition cannot take its marker.
func (x *TransactionHandle) AwaitState(tb testing.TB, state string) {
	tb.Helper()
	x.k.skipIfReal(tb)
	states := []string{"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort", ""}
	if !slices.Contains(states, state) {
		tb.Fatalf("fakekafka: unknown transaction state %q; the states are %q", state, states)
	}
	x.k.await(tb, "", func(ctx context.Context) error {
		err := x.k.until(ctx, fmt.Sprintf("transaction %q in state %q", x.id, state), func() (bool, string) {
			now := x.state().State
			return now == state, cmp.Or(now, "no such transactional ID")
		})
		if err != nil {
			return x.k.explainBlocked(err)
		}
		return nil
	})
}

// Abort aborts the open transaction as if transaction.timeout.ms had passed, so the producer's
// commit fails. It returns an error if no transaction is open.
func (x *TransactionHandle) Abort() error {
	x.k.helper.Helper()
	return x.k.reportError(fmt.Sprintf("Abort of transaction %q", x.id), x.k.embedded().Txns.Abort(x.id))
}

// Fence acts as if another producer had started with the same ID. Any open transaction is aborted,
// and the current producer cannot recover.
//
// If a partition cannot take its marker, for example because it has no leader, the transaction stays
// in its Prepare state. Fence then returns nil, and completes when the last marker is written. Until
// then the coordinator responds with CONCURRENT_TRANSACTIONS. A [DataDir] does not store the waiting
// call.
func (x *TransactionHandle) Fence() error {
	x.k.helper.Helper()
	return x.k.reportError(fmt.Sprintf("Fence of transaction %q", x.id), x.k.embedded().Txns.Fence(x.id))
}

// Expire acts as if transactional.id.expiration.ms had passed. Any open transaction is aborted, and
// the coordinator forgets the ID, so the producer gets INVALID_PRODUCER_ID_MAPPING. Like
// [TransactionHandle.Fence], it completes later if a partition cannot take its marker.
func (x *TransactionHandle) Expire() error {
	x.k.helper.Helper()
	return x.k.reportError(fmt.Sprintf("Expire of transaction %q", x.id), x.k.embedded().Txns.Expire(x.id))
}
