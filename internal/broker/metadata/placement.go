package metadata

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// TopicGrowth is a topic that gets more partitions.
type TopicGrowth struct {
	Topic       *Topic
	Assignments [][]int32
}

// ErrTooManyPartitions is the error for a topic that exceeds the request's limit of new partitions.
// Kafka's controller has no specific code or message for it. The partitions that fit are still
// created, because the controller has already written their records when it reaches the limit.
var ErrTooManyPartitions = &protocol.APIError{Code: wire.UnknownServerError}

// PlanGrowth chooses the replicas of a topic's new partitions. If there are more than room, it
// returns those that fit together with ErrTooManyPartitions.
func PlanGrowth(m *Snapshot, t *Topic, w kmsg.CreatePartitionsRequestTopic, room int64) ([][]int32, *protocol.APIError) {
	has := int32(len(t.Partitions))
	switch {
	case w.Count == has:
		return nil, protocol.Reject(wire.InvalidPartitions, "Topic already has %d partition(s).", has)
	case w.Count < has:
		return nil, protocol.Reject(wire.InvalidPartitions, "The topic %s currently has %d partition(s); %d would not be an increase.", t.Name, has, w.Count)
	}
	factor := len(t.Partitions[0].State.Load().Replicas)
	if w.Assignment == nil {
		wanted := int64(w.Count) - int64(has)
		assignments, err := place(m, has, int32(min(wanted, room)), int16(factor))
		if err == nil && wanted > room {
			err = ErrTooManyPartitions
		}
		return assignments, err
	}
	if int32(len(w.Assignment)) != w.Count-has {
		return nil, protocol.Reject(wire.InvalidReplicaAssignment, "Attempted to add %d additional partition(s), but only %d assignment(s) were specified.", w.Count-has, len(w.Assignment))
	}
	var all [][]int32
	for i, a := range w.Assignment {
		if err := CheckReplicas(m, a.Replicas, factor); err != nil {
			return nil, err
		}
		if !anyAlive(m, a.Replicas) {
			return nil, protocol.Reject(wire.InvalidReplicaAssignment, "All brokers specified in the manual partition assignment for partition %d are fenced or in controlled shutdown.", int(has)+i)
		}
		all = append(all, a.Replicas)
	}
	if int64(len(all)) > room {
		return all[:room], ErrTooManyPartitions
	}
	return all, nil
}

// assign returns the replicas of a new topic's partitions: the requested ones, or those that place
// chooses.
func (st *Store) assign(m *Snapshot, w TopicRequest) ([][]int32, *protocol.APIError) {
	if len(w.Assignments) > 0 {
		return manualAssignment(m, w)
	}
	v := st.ClusterValues()
	replicas, count := w.Replicas, w.Partitions
	switch {
	case replicas < -1 || replicas == 0:
		return nil, protocol.Reject(wire.InvalidReplicationFactor, "Replication factor must be larger than 0, or -1 to use the default value.")
	case count < -1 || count == 0:
		return nil, protocol.Reject(wire.InvalidPartitions, "Number of partitions was set to an invalid non-positive value.")
	}
	if replicas == -1 {
		replicas = int16(v.Int("default.replication.factor"))
	}
	if count == -1 {
		count = v.Int32("num.partitions")
	}
	return place(m, 0, count, replicas)
}

func manualAssignment(m *Snapshot, w TopicRequest) ([][]int32, *protocol.APIError) {
	if w.Replicas != -1 {
		return nil, protocol.Reject(wire.InvalidRequest, "A manual partition assignment was specified, but replication factor was not set to -1.")
	}
	if w.Partitions != -1 {
		return nil, protocol.Reject(wire.InvalidRequest, "A manual partition assignment was specified, but numPartitions was not set to -1.")
	}
	all := make([][]int32, len(w.Assignments))
	seen := map[int32]bool{}
	factor := 0
	for _, a := range w.Assignments {
		if seen[a.Partition] {
			return nil, protocol.Reject(wire.InvalidReplicaAssignment, "Found multiple manual partition assignments for partition %d", a.Partition)
		}
		seen[a.Partition] = true
		if err := CheckReplicas(m, a.Replicas, factor); err != nil {
			return nil, err
		}
		factor = len(a.Replicas)
		if !anyAlive(m, a.Replicas) {
			return nil, protocol.Reject(wire.InvalidReplicaAssignment, "All brokers specified in the manual partition assignment for partition %d are fenced or in controlled shutdown.", a.Partition)
		}
		if a.Partition >= 0 && int(a.Partition) < len(all) {
			all[a.Partition] = a.Replicas
		}
	}
	for i := range all {
		if all[i] == nil {
			return nil, protocol.Reject(wire.InvalidReplicaAssignment, "partitions should be a consecutive 0-based integer sequence")
		}
	}
	return all, nil
}

// CheckReplicas validates the replicas that a client requests for one partition. factor is the
// required number of replicas, or 0 for any.
func CheckReplicas(m *Snapshot, replicas []int32, factor int) *protocol.APIError {
	if len(replicas) == 0 {
		return protocol.Reject(wire.InvalidReplicaAssignment, "The manual partition assignment includes an empty replica list.")
	}
	ascending := sorted.Copy(replicas)
	for i, id := range ascending {
		switch {
		case i > 0 && ascending[i-1] == id:
			return protocol.Reject(wire.InvalidReplicaAssignment, "The manual partition assignment includes the broker %d more than once.", id)
		case m.Broker(id) == nil:
			return protocol.Reject(wire.InvalidReplicaAssignment, "The manual partition assignment includes broker %d, but no such broker is registered.", id)
		}
	}
	if factor != 0 && len(replicas) != factor {
		return protocol.Reject(wire.InvalidReplicaAssignment, "The manual partition assignment includes a partition with %d replica(s), but this is not consistent with previous partitions, which have %d replica(s).", len(replicas), factor)
	}
	return nil
}

func anyAlive(m *Snapshot, replicas []int32) bool { return slices.ContainsFunc(replicas, m.IsAlive) }

// place chooses replicas for the partitions first to first+count-1. Of n running brokers, number p
// mod n leads partition p. The followers come from the racks after the leader's, in turn, and
// running brokers are preferred within a rack.
//
// Kafka starts at a random broker and shuffles periodically. A fixed order satisfies the same
// contract, and lets a test know where a partition is.
func place(m *Snapshot, first, count int32, replicas int16) ([][]int32, *protocol.APIError) {
	alive := m.AliveIDs()
	switch {
	case replicas <= 0:
		return nil, protocol.Reject(wire.InvalidReplicationFactor, "Invalid replication factor %d: the replication factor must be positive.", replicas)
	case int(replicas) > len(m.Brokers):
		return nil, protocol.Reject(wire.InvalidReplicationFactor, "Unable to replicate the partition %d time(s): The target replication factor of %d cannot be reached because only %d broker(s) are registered or some brokers have all their log directories cordoned.", replicas, replicas, len(m.Brokers))
	case len(alive) == 0:
		return nil, protocol.Reject(wire.InvalidReplicationFactor, "All brokers are currently fenced.")
	}
	all := make([][]int32, count)
	backing := make([]int32, int(count)*int(replicas))
	for i := range all {
		all[i] = backing[i*int(replicas) : i*int(replicas)+1 : (i+1)*int(replicas)]
		all[i][0] = alive[(int(first)+i)%len(alive)]
	}
	if replicas == 1 {
		return all, nil
	}
	racks := map[string][]*Broker{} // the running brokers come first in each rack
	for _, running := range []bool{true, false} {
		for _, n := range m.Brokers {
			if n.Alive == running {
				racks[n.Rack] = append(racks[n.Rack], n)
			}
		}
	}
	names := sorted.Keys(racks)
	for i := range all {
		leader := m.Broker(all[i][0])
		// The n-th broker of one rack follows the n-th broker of another, and in the next round the
		// broker after it does. So racks of equal size share the replicas evenly.
		start := slices.Index(racks[leader.Rack], leader) + (int(first)+i)/len(alive)
		taken := map[string]int{}
		for rack := slices.Index(names, leader.Rack) + 1; len(all[i]) < int(replicas); rack++ {
			name := names[rack%len(names)]
			if id := nextInRack(racks[name], start, taken[name], leader.ID); id >= 0 {
				all[i] = append(all[i], id)
			}
			taken[name]++
		}
	}
	return all, nil
}

// nextInRack returns the n-th broker that a partition takes from a rack. The running brokers come
// first, beginning after the leader if it is in this rack, or else at index start. The stopped
// brokers follow. It returns -1 if no broker is left, and in place of the leader.
func nextInRack(rack []*Broker, start, n int, leader int32) int32 {
	if n >= len(rack) {
		return -1
	}
	running := 0
	for running < len(rack) && rack[running].Alive {
		running++
	}
	if n >= running {
		return rack[n].ID
	}
	if own := slices.IndexFunc(rack, func(i *Broker) bool { return i.ID == leader }); own >= 0 {
		start = own + 1
	}
	if id := rack[(start+n)%running].ID; id != leader {
		return id
	}
	return -1
}
