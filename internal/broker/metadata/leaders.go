package metadata

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// BrokersChanged publishes that brokers have started or stopped, and updates the partitions'
// leaders and ISRs. killed lists the brokers that return from an unclean shutdown. They leave the
// ELR, because they may have lost acknowledged records. It runs on the loop.
func (st *Store) BrokersChanged(brokers []*Broker, alive map[int32]bool, killed ...int32) {
	var moved, offline int
	st.Change(func(m *Snapshot) {
		m.Brokers = brokers
		for _, n := range m.Brokers {
			if a, ok := alive[n.ID]; ok {
				n.Alive = a
			}
		}
		for _, name := range m.TopicNames() {
			for _, p := range m.Topic(name).Partitions {
				old := p.State.Load()
				changed := slices.ContainsFunc(old.Replicas, func(id int32) bool { _, changed := alive[id]; return changed })
				if !changed && len(Without(killed, old.ELR)) == len(killed) { // an ELR member need not be a replica
					continue
				}
				s := p.After(m, func(s *PartitionState) { s.ELR = Without(s.ELR, killed) })
				p.setState(s)
				switch {
				case s.Leader == old.Leader:
				case s.Leader < 0:
					offline++
				default:
					moved++
				}
			}
		}
	})
	var effect string
	if moved > 0 {
		effect += "; a leader was elected for " + textfmt.Count(moved, "partition")
	}
	if offline > 0 {
		effect += "; no leader is left for " + textfmt.Count(offline, "partition")
	}
	for _, id := range sorted.Keys(alive) {
		what := journal.EventBrokerStopped
		if alive[id] {
			what = journal.EventBrokerStarted
		}
		st.outages.note(st.Clock.Now(), id, alive[id])
		st.Journal.Record(what, "", fmt.Sprintf("broker %d%s", id, effect))
	}
}

// MoveLeader makes a running replica the leader of a partition.
func (st *Store) MoveLeader(topicName string, index, to int32) error {
	var err error
	ok := st.Loop.Do(func() {
		var p *Partition
		if p, err = st.findPartition(topicName, index); err == nil {
			err = st.SetLeader(p, to)
		}
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return err
}

// SetLeader is MoveLeader for a caller on the loop.
func (st *Store) SetLeader(p *Partition, to int32) error {
	m := st.Load()
	n := m.Broker(to)
	if n == nil {
		var ids []int32
		for _, b := range m.Brokers {
			ids = append(ids, b.ID)
		}
		return fmt.Errorf("%s-%d can't be led by broker %d: there is no such broker, node ids are %s; the running brokers are %v", p.Topic, p.Index, to, FormatIDs(ids), m.AliveIDs())
	}
	if !n.Alive {
		return fmt.Errorf("%s-%d can't be led by broker %d: it is not running; the running brokers are %v", p.Topic, p.Index, to, m.AliveIDs())
	}
	s := *p.State.Load()
	if s.Leader == to {
		return nil
	}
	if slices.Contains(s.Stalled, to) {
		return fmt.Errorf("%s-%d can't be led by broker %d: its replica is stalled; call Resume or ElectUnclean", p.Topic, p.Index, to)
	}
	s.ISR = Without(s.ISR, s.Offline)                // without an ELR, a partition with no leader keeps its ISR
	if s.Hosted(to) && !slices.Contains(s.ISR, to) { // the partition has no leader
		s.ISR = append(s.ISR, to)
	}
	if !slices.Contains(s.Replicas, to) {
		// All replicas share one log, so a broker can become a replica without copying anything.
		s.Replicas = replaceReplica(s.Replicas, s.Leader, to)
		s.ISR = replaceReplica(s.ISR, s.Leader, to)
	}
	s.Leader = to
	s.ELR, s.LastKnownELR = Without(s.ELR, s.ISR), nil
	st.nextEpoch(p, s)
	return nil
}

// BumpLeaderEpoch starts the next leader epoch of a partition under the same leader.
func (st *Store) BumpLeaderEpoch(topicName string, index int32) error {
	return st.onTopics(func(*Snapshot) error {
		p, err := st.findPartition(topicName, index)
		if err != nil {
			return err
		}
		s := *p.State.Load()
		if s.Leader < 0 {
			return fmt.Errorf("%s-%d has no leader", p.Topic, p.Index)
		}
		st.nextEpoch(p, s)
		return nil
	})
}

// nextEpoch publishes a partition's state at the next leader epoch. It runs on the loop.
func (st *Store) nextEpoch(p *Partition, s PartitionState) {
	s.Epoch++
	st.Change(func(*Snapshot) { p.setState(&s) })
	st.Journal.RecordAbout(p.Topic, journal.EventLeaderMoved, fmt.Sprintf("%s-%d is led by broker %d at leader epoch %d", p.Topic, p.Index, s.Leader, s.Epoch))
}

func replaceReplica(ids []int32, old, id int32) []int32 {
	out := make([]int32, 0, len(ids))
	for _, i := range ids {
		if i == old {
			i = id
		}
		out = append(out, i)
	}
	if !slices.Contains(out, id) {
		out = append(out, id)
	}
	return out
}
