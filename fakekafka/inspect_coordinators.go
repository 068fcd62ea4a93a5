package fakekafka

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// Coordinator returns the node ID of the group's coordinator, or -1 if it has none that runs. The
// group need not exist yet. Like FindCoordinator, the call creates __consumer_offsets if needed.
func (g *Group) Coordinator() int {
	g.k.helper.Helper()
	return g.k.coordinator("group "+g.id, protocol.OffsetsTopic, g.id)
}

// Coordinator is like [Group.Coordinator] for the transactional ID and __transaction_state.
func (x *TransactionHandle) Coordinator() int {
	x.k.helper.Helper()
	return x.k.coordinator(fmt.Sprintf("transaction %q", x.id), protocol.TransactionsTopic, x.id)
}

func (k *Cluster) coordinator(of, topic, key string) int {
	k.helper.Helper()
	id, err := k.embedded().Groups.Locate(topic, key)
	if err != nil {
		_ = k.reportError("Coordinator of "+of, err)
	}
	return int(id)
}
