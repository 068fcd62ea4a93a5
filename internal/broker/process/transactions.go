package process

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
)

// Transaction is a transaction that a supervised process has open.
type Transaction struct {
	ID, Process, Scope string
	Partitions         []transactions.TopicPartition
}

// String describes the transaction for a failure message.
func (t Transaction) String() string {
	return fmt.Sprintf("process %q has the transaction %.100q open", t.Process, t.ID)
}

// ActiveTransactions returns the open transactions that can be expected to end: those of running
// processes that are neither paused nor held. It runs on the loop.
func (reg *Registry) ActiveTransactions() (all []Transaction) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	isBlocked := reg.blockedProcesses()
	for id, from := range reg.transactions {
		owner := from.owner
		l := reg.latest[owner]
		if l == nil || owner.CutOff.Load() || reg.Txns.IsAbandoned(id) {
			continue
		}
		if d, _ := reg.Txns.Describe(id); d.State == transactions.Ongoing && !isBlocked(owner) {
			all = append(all, Transaction{ID: id, Process: owner.Name, Scope: l.Scope, Partitions: d.Partitions})
		}
	}
	sorted.Func(all, func(a, b Transaction) int { return strings.Compare(a.ID, b.ID) })
	return all
}
