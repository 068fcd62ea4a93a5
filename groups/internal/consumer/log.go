package consumer

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Apply applies a record of types 3 to 8, or 16. It skips any other record, and one that cannot be
// read. A key has a group ID and a subkey, which is a member ID, a regular expression or empty.
func (co *Coordinator) Apply(r model.Record) {
	typ, id, subkey, err := records.DecodeConsumerKey(r.Key)
	if err != nil {
		return
	}
	switch g := co.find(id); {
	case r.Value == nil && g == nil:
	case r.Value == nil && typ == records.TypeConsumerGroup:
		co.groups.Remove(id)
	case r.Value == nil:
		g.applyTombstone(typ, subkey)
	case g != nil:
		_ = g.applyValue(typ, subkey, r.Value)
	default:
		// This replaces any group with the ID. In a compacted log, that can be the simple group that
		// an earlier offset has created.
		if g = co.newGroup(id); g.applyValue(typ, subkey, r.Value) == nil {
			co.groups.Set(id, g)
		}
	}
}

func (g *Group) applyValue(typ int16, subkey string, value []byte) error {
	switch typ {
	case records.TypeConsumerGroup:
		v, err := records.DecodeConsumerGroup(value)
		if err != nil {
			return err
		}
		// The first epoch in a compacted log may be as low as 0, if the group was classic.
		if g.hasEpochRecord && v.Epoch <= g.groupEpoch || v.Epoch < g.assignmentEpoch {
			g.resetEpochs()
		}
		g.groupEpoch, g.metadataHash, g.hasEpochRecord = v.Epoch, v.MetadataHash, true
	case records.TypeConsumerMember:
		v, err := records.DecodeConsumerMember(value)
		if err != nil {
			return err
		}
		g.setAttributes(subkey, attributes{
			instanceID: v.InstanceID, rackID: v.RackID, clientID: v.ClientID, clientHost: v.ClientHost,
			topics: names.SortedSet(v.Names), regex: names.OrEmpty(v.Regex),
			rebalanceTimeoutMs: v.RebalanceTimeoutMs, assignor: v.Assignor, classic: v.Classic,
		})
	case records.TypeConsumerTarget:
		v, err := records.DecodeConsumerTarget(value)
		if err != nil {
			return err
		}
		g.assignmentEpoch, g.assignedAt = v.Epoch, v.Timestamp
	case records.TypeConsumerTargetMember:
		v, err := records.DecodeConsumerTargetMember(value)
		if err != nil {
			return err
		}
		target := make(partitionSet, len(v.Topics))
		for _, t := range v.Topics {
			target[t.TopicID] = append(target[t.TopicID], t.Partitions...)
		}
		g.setTarget(subkey, target)
	case records.TypeConsumerCurrentMember:
		v, err := records.DecodeConsumerCurrentMember(value)
		if err != nil {
			return err
		}
		m := g.ensureMember(subkey)
		// If the first member is Stable below the assignment epoch, the group was recreated. That does
		// not follow for a member that must still revoke, which a compacted log may show first.
		behind := reconcile.State(v.State) == reconcile.Stable && 0 < v.Epoch && v.Epoch < g.assignmentEpoch
		if len(g.members) == 1 && m.Epoch == 0 && behind {
			g.resetEpochs()
		}
		g.setAssignment(m, reconcile.Assignment{
			Epoch: v.Epoch, Previous: v.Previous, State: reconcile.StateOf(v.State),
			Assigned: reconcile.OwnershipFromRecord(v.Assigned), Pending: reconcile.OwnershipFromRecord(v.Pending),
		})
	case records.TypeConsumerRegex:
		v, err := records.DecodeConsumerRegex(value)
		if err != nil {
			return err
		}
		sorted.Sort(v.Topics)
		g.setRegex(subkey, &resolvedRegex{topics: slices.Compact(v.Topics), version: v.Version, at: v.Timestamp})
	default:
		return fmt.Errorf("groups: record type %d has no value", typ)
	}
	return nil
}

// resetEpochs discards the epochs of an earlier group with this ID, which was deleted without a
// record (see MarkDeleted). During a load, only an epoch that goes back reveals that.
func (g *Group) resetEpochs() {
	g.groupEpoch, g.metadataHash = 1, 0
	g.assignmentEpoch, g.assignedAt = 1, 0
}

func (g *Group) applyTombstone(typ int16, subkey string) {
	switch typ {
	case records.TypeConsumerMember:
		g.dropMember(subkey)
	case records.TypeConsumerTargetMember:
		g.setTarget(subkey, nil)
	case records.TypeConsumerTarget:
		g.assignmentEpoch, g.assignedAt = 1, 0
	case records.TypeConsumerCurrentMember:
		if m := g.members[subkey]; m != nil {
			g.setAssignment(m, reconcile.Assignment{Epoch: -1, Previous: -1})
		}
	case records.TypeConsumerRegex:
		g.setRegex(subkey, nil)
	}
}

// Tombstones returns the records that delete the group, in Kafka's order.
func (g *Group) Tombstones() []model.Record { return g.tombstones("") }

// tombstones also deletes droppedRegex again, unless it is "". Kafka does that for a regex that the
// same step has already deleted, because it reads the group as it was before the step.
func (g *Group) tombstones(droppedRegex string) (out []model.Record) {
	add := func(typ int16, subkeys ...string) {
		for _, subkey := range subkeys {
			out = append(out, model.Record{Key: records.ConsumerKey(typ, g.id, subkey)})
		}
	}
	add(records.TypeConsumerCurrentMember, g.order...)
	add(records.TypeConsumerTargetMember, g.order...)
	add(records.TypeConsumerTarget, "")
	add(records.TypeConsumerMember, g.order...)
	add(records.TypeConsumerRegex, sorted.Keys(g.regexes)...)
	if droppedRegex != "" {
		add(records.TypeConsumerRegex, droppedRegex)
	}
	add(records.TypeConsumerPartitionMetadata, "")
	add(records.TypeConsumerGroup, "")
	return out
}
