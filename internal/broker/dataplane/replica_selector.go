package dataplane

import (
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
)

// rackAwareSelector is the class of Kafka's own replica selector.
const rackAwareSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector"

// preferredReadReplica is KIP-392: the broker that the leader sends a consumer to, -1 for itself or without a selector. The
// rack-aware selector looks for an in-sync replica in the consumer's rack whose log covers the offset; here all replicas share
// one log, so those that cover it are as far as each other, and the lowest id is taken.
func (f *fetchOp) preferredReadReplica(s *metadata.PartitionState, logStart, end, offset int64) int32 {
	if f.rack == "" || offset < logStart || offset > end {
		return -1
	}
	m := f.h.Meta.Load()
	inRack := func(id int32) bool {
		n := m.Broker(id)
		return n != nil && n.Rack == f.rack
	}
	if inRack(s.Leader) {
		return -1
	}
	chosen := int32(-1)
	for _, id := range s.ISR {
		if inRack(id) && (chosen < 0 || id < chosen) {
			chosen = id
		}
	}
	return chosen
}

// selectsReplicas reports whether a replica selector is configured on the node.
func (h *Handler) selectsReplicas(broker int32) bool {
	return h.Meta.Values(broker).String("replica.selector.class") == rackAwareSelector
}
