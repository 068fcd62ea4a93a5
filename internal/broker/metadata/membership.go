package metadata

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
)

// RegisterBroker prepares the configs of a new broker. It may be repeated after a
// failed start. It runs on the loop.
func (st *Store) RegisterBroker(id int32, configs map[string]string) {
	st.Configs.AddBroker(id, configs)
	if !slices.Contains(st.brokerIDs, id) {
		st.brokerIDs = append(st.brokerIDs, id)
	}
	st.RefreshConfigs()
}

// PlanRemoval returns a function that moves a broker's replicas to other brokers and unregisters it.
// Both run in the same turn of the loop.
func (st *Store) PlanRemoval(id int32) (remove func(), err error) {
	m := st.Load()
	others := Without(m.AliveIDs(), []int32{id})
	if len(others) == 0 {
		return nil, errors.New("no other broker is running")
	}
	var hosted []*Partition
	load := map[int32]int{} // replicas by broker
	for _, name := range m.TopicNames() {
		for _, p := range m.Topic(name).Partitions {
			s := p.State.Load()
			for _, replica := range s.Replicas {
				load[replica]++
			}
			if s.Hosted(id) {
				hosted = append(hosted, p)
			}
		}
	}
	planned := make([]PartitionState, len(hosted))
	for i, p := range hosted {
		planned[i] = *p.State.Load()
		if err := planned[i].evacuate(id, others, load); err != nil {
			return nil, fmt.Errorf("cannot move %s-%d: %w", p.Topic, p.Index, err)
		}
	}
	return func() { st.removeBroker(id, hosted, planned) }, nil
}

// removeBroker unregisters a broker, and gives each partition that it hosts its planned state.
func (st *Store) removeBroker(id int32, hosted []*Partition, planned []PartitionState) {
	st.Change(func(m *Snapshot) {
		m.Brokers = slices.DeleteFunc(slices.Clone(m.Brokers), func(b *Broker) bool { return b.ID == id })
		for i, p := range hosted {
			s := p.After(m, func(s *PartitionState) { *s = planned[i] })
			s.ELR = Without(s.ELR, []int32{id})
			p.setState(s)
		}
	})
	st.Journal.Record(journal.EventBrokerRemoved, "", fmt.Sprintf("broker %d; partitions reassigned: %d", id, len(hosted)))
}

// evacuate moves a replica to the least loaded of the other brokers, or drops it if they all have one.
func (s *PartitionState) evacuate(id int32, others []int32, load map[int32]int) error {
	if s.Leader < 0 {
		return fmt.Errorf("it has no leader to copy from; start brokers %v first", s.Offline)
	}
	if s.Reassigning() {
		return errors.New("a reassignment is in progress")
	}
	if free := Without(others, s.Replicas); len(free) > 0 {
		to := slices.MinFunc(free, func(a, b int32) int { return load[a] - load[b] })
		load[to]++
		s.Replicas, s.ISR = replaceReplica(s.Replicas, id, to), replaceReplica(s.ISR, id, to)
	} else {
		s.Replicas, s.ISR = Without(s.Replicas, []int32{id}), Without(s.ISR, []int32{id})
	}
	if s.Leader == id {
		complete := Without(s.ISR, s.Stalled)
		if len(complete) == 0 {
			return errors.New("no other replica has all its records; resume the stalled replicas first")
		}
		s.Leader = complete[0]
	}
	return nil
}

// FormatIDs formats one or more ascending node IDs, as a range if they are consecutive.
func FormatIDs[T int | int32](ids []T) string {
	if first, last := ids[0], ids[len(ids)-1]; int(last-first) == len(ids)-1 {
		return fmt.Sprintf("%d to %d", first, last)
	}
	return fmt.Sprint(ids)
}
