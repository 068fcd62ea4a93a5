package fakekafka

import (
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
)

// Kinds of [Event] about replicas and brokers.
const (
	EventReplica       = journal.EventReplica       // a replica stalled, left the ISR, resumed, was corrupted or repaired
	EventTruncated     = journal.EventTruncated     // an election lost records
	EventBrokerRemoved = journal.EventBrokerRemoved // by Remove
)

// ReplicaHandle controls one broker's copy of a partition. Internal topics are not supported.
type ReplicaHandle struct {
	k  *Cluster
	id metadata.Replica
}

// Replica returns the handle of a partition's replica on a broker.
func (t *TopicHandle) Replica(partition int32, broker int) *ReplicaHandle {
	return &ReplicaHandle{t.k, metadata.Replica{Topic: t.name, Partition: partition, Broker: int32(broker)}}
}

// Followers returns the node IDs of a partition's replicas other than the leader, in sync or not.
func (t *TopicHandle) Followers(partition int32) []int {
	t.k.helper.Helper()
	s := t.state("Followers", partition)
	return nodeIDs(metadata.Without(s.Replicas, []int32{s.Leader}))
}

// ISR returns the node IDs of a partition's in-sync replicas, including the leader.
func (t *TopicHandle) ISR(partition int32) []int {
	t.k.helper.Helper()
	return nodeIDs(t.state("ISR", partition).ISR)
}

func (t *TopicHandle) state(call string, partition int32) *metadata.PartitionState {
	t.k.helper.Helper()
	s, err := t.k.embeddedNow().Meta.PartitionState(t.name, partition)
	if err != nil {
		_ = t.k.reportError(call+" of topic "+t.name, err)
		return &metadata.PartitionState{}
	}
	return s
}

func nodeIDs(brokers []int32) (ids []int) {
	for _, id := range brokers {
		ids = append(ids, int(id))
	}
	return ids
}

func (r *ReplicaHandle) result(call string, err error) error {
	r.k.helper.Helper()
	return r.k.reportError(call+" of "+r.id.String(), err)
}

// Stall makes a follower stop replicating until [ReplicaHandle.Resume]. It stays in the ISR for
// replica.lag.time.max.ms on the brokers' clock. During that time the high watermark stops, so
// consumers receive no new records and writes with acks=all wait.
//
// If an election makes a stalled follower the leader, the records that it lacks are lost.
func (r *ReplicaHandle) Stall() error {
	r.k.helper.Helper()
	return r.result("Stall", r.k.embedded().Meta.StallReplica(r.id, false))
}

// DropFromISR is like [ReplicaHandle.Stall], but the follower leaves the ISR at once.
func (r *ReplicaHandle) DropFromISR() error {
	r.k.helper.Helper()
	return r.result("DropFromISR", r.k.embedded().Meta.StallReplica(r.id, true))
}

// Resume lets a stalled follower catch up and rejoin the ISR. Without a stall it does nothing.
func (r *ReplicaHandle) Resume() error {
	r.k.helper.Helper()
	return r.result("Resume", r.k.embedded().Meta.ResumeReplica(r.id))
}

// ElectUnclean elects a follower that lacks records, regardless of unclean.leader.election.enable.
// The log is truncated to the follower's end, and a new leader epoch starts there (KIP-320).
func (r *ReplicaHandle) ElectUnclean() error {
	r.k.helper.Helper()
	return r.result("ElectUnclean", r.k.embedded().Meta.ElectUnclean(r.id, nil))
}

// ElectUncleanAt is like [ReplicaHandle.ElectUnclean], as if the follower had stalled before offset.
// The whole batch that holds the offset is lost, and all later batches.
func (r *ReplicaHandle) ElectUncleanAt(offset int64) error {
	r.k.helper.Helper()
	return r.result("ElectUncleanAt", r.k.embedded().Meta.ElectUnclean(r.id, &offset))
}

// Corrupt flips a bit in this replica's copy of the batch that holds offset. The broker serves the
// batch without an error, and its checksum fails. Record assertions still see the original.
func (r *ReplicaHandle) Corrupt(offset int64) error {
	r.k.helper.Helper()
	return r.result("Corrupt", r.k.embedded().Meta.CorruptBatch(r.id, offset))
}

// Repair restores all corrupt batches of this replica.
func (r *ReplicaHandle) Repair() error {
	r.k.helper.Helper()
	return r.result("Repair", r.k.embedded().Meta.RepairReplica(r.id))
}
