package classic

import "github.com/fakekafka/fakekafka/groups/internal/subscription"

// In a cooperative rebalance (KIP-429), members keep their partitions while they join. If the leader
// moves a partition, it first leaves the partition unassigned. The old owner revokes it and joins
// again, and a second round assigns it.

// markRevokers compares the new assignment with the partitions that the members claim, and sets
// member.revokes.
func (g *Group) markRevokers() {
	for _, m := range g.order {
		m.revokes = false
	}
	if g.protocolType != subscription.ProtocolType {
		return
	}
	owned, anyOwned := make([]map[string][]int32, len(g.order)), false
	for i, m := range g.order {
		owned[i] = subscription.OwnedPartitions(m.metadata(g.protocol))
		anyOwned = anyOwned || owned[i] != nil
	}
	if !anyOwned { // always so in an eager group
		return
	}
	type partition struct {
		topic  string
		number int32
	}
	newOwners := make(map[partition]string)
	for _, m := range g.order {
		topics, ok := subscription.AssignedPartitions(m.assignment)
		if !ok {
			return
		}
		for topic, partitions := range topics {
			for _, p := range partitions {
				newOwners[partition{topic, p}] = m.id
			}
		}
	}
	for i, m := range g.order {
		for topic, partitions := range owned[i] {
			for _, p := range partitions {
				m.revokes = m.revokes || newOwners[partition{topic, p}] != m.id
			}
		}
	}
}
