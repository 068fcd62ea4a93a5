package metadata

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// Replica identifies one broker's replica of a partition.
type Replica struct {
	Topic             string
	Partition, Broker int32
}

func (r Replica) String() string {
	return fmt.Sprintf("%s-%d on broker %d", r.Topic, r.Partition, r.Broker)
}

// PartitionState returns the current state of a partition.
func (st *Store) PartitionState(topic string, index int32) (*PartitionState, error) {
	p, err := st.findPartition(topic, index)
	if err != nil {
		return nil, err
	}
	return p.State.Load(), nil
}

// onReplica calls fn on the loop if the replica exists.
func (st *Store) onReplica(r Replica, fn func(*Partition, *PartitionState) error) error {
	return st.onTopics(func(*Snapshot) error {
		if protocol.IsInternal(r.Topic) {
			return errors.New("the replicas of internal topics cannot be controlled")
		}
		p, err := st.findPartition(r.Topic, r.Partition)
		if err != nil {
			return err
		}
		s := p.State.Load()
		if !s.Hosted(r.Broker) {
			return fmt.Errorf("there is no such replica; the partition is on brokers %v (see the options Brokers and Replicas)", s.Replicas)
		}
		return fn(p, s)
	})
}

func (st *Store) recordReplica(r Replica, what string) {
	st.Journal.RecordAbout(r.Topic, journal.EventReplica, r.String()+" "+what)
}

func (st *Store) editPartition(p *Partition, edit func(*PartitionState)) {
	st.Change(func(m *Snapshot) { p.setState(p.After(m, edit)) })
}

// StallReplica stops a follower's replication. The follower leaves the ISR after
// replica.lag.time.max.ms, or at once if drop is set.
func (st *Store) StallReplica(r Replica, drop bool) error {
	return st.onReplica(r, func(p *Partition, s *PartitionState) error {
		self, inSync := []int32{r.Broker}, slices.Contains(s.ISR, r.Broker)
		if s.Leader == r.Broker {
			return fmt.Errorf("it is the leader; the followers are %v", Without(s.Replicas, self))
		}
		shrink := func() {
			if !p.Deleted.Load() {
				st.recordReplica(r, "left the ISR")
				st.editPartition(p, func(s *PartitionState) { s.ISR = Without(s.ISR, self) })
			}
		}
		if !slices.Contains(s.Stalled, r.Broker) {
			st.recordReplica(r, "stopped replicating")
			st.editPartition(p, func(s *PartitionState) { s.Stalled = slices.Concat(s.Stalled, self) })
			if inSync {
				p.mu.Lock()
				p.replication().timers[r.Broker] = st.Tasks.Once("ISR shrink", st.Values(s.Leader).Duration("replica.lag.time.max.ms"), shrink)
				p.mu.Unlock()
			}
		}
		if drop && inSync {
			shrink()
		}
		return nil
	})
}

// ResumeReplica ends a stall, if there is one.
func (st *Store) ResumeReplica(r Replica) error {
	return st.onReplica(r, func(p *Partition, s *PartitionState) error {
		if slices.Contains(s.Stalled, r.Broker) {
			st.recordReplica(r, "resumed replicating")
			st.editPartition(p, func(s *PartitionState) { s.Stalled = Without(s.Stalled, []int32{r.Broker}) })
		}
		return nil
	})
}

// ElectUnclean makes a follower the leader and truncates the log to that replica's end, or to the
// offset at if that is not nil.
func (st *Store) ElectUnclean(r Replica, at *int64) error {
	return st.onReplica(r, func(p *Partition, s *PartitionState) error {
		following := slices.Contains(Without(s.ISR, s.Stalled), r.Broker)
		switch {
		case s.Leader == r.Broker:
			return errors.New("it is the leader already")
		case !st.Load().IsAlive(r.Broker):
			return errors.New("the broker is stopped")
		case slices.Contains(s.Removing, r.Broker):
			return errors.New("a reassignment is removing it")
		case at == nil && following:
			return errors.New("it has every record; call DropFromISR and produce first, or use ElectUncleanAt")
		case at != nil:
			if err := p.rewindReplica(r.Broker, following, *at); err != nil {
				return err
			}
		}
		st.editPartition(p, func(s *PartitionState) {
			s.Leader, s.ISR, s.ELR, s.uncleanlyElected = r.Broker, []int32{r.Broker}, nil, true
		})
		st.Journal.RecordAbout(p.Topic, journal.EventLeaderMoved, fmt.Sprintf("%s-%d is led by broker %d at leader epoch %d after an unclean election",
			p.Topic, p.Index, r.Broker, p.State.Load().Epoch))
		return nil
	})
}

func (p *Partition) rewindReplica(broker int32, following bool, offset int64) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	start, end := p.log.LogStart(), p.log.End()
	if !following {
		end, _ = p.replicaEnd(broker)
	}
	if end = max(start, end); offset < start || offset > end {
		return fmt.Errorf("offset %d is out of range; the replica starts at %d and ends at %d", offset, start, end)
	}
	p.replication().ends[broker] = offset
	return nil
}
