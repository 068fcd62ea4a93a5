package broker

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// Stopping and starting brokers, and moving leaders. Replicas share one log, so nothing is lost whoever leads.

// nodeByID is nil for an id that no broker has.
func (ns *nodeSet) nodeByID(id int32) *node {
	if id < 1 || int(id) > len(ns.nodes) {
		return nil
	}
	return ns.nodes[id-1]
}

func (ns *nodeSet) needNode(id int32) (*node, error) {
	n := ns.nodeByID(id)
	if n == nil {
		return nil, fmt.Errorf("there is no broker %d; node ids are 1 to %d", id, len(ns.nodes))
	}
	return n, nil
}

func (n *node) running() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.listener != nil
}

// StopBroker stops a broker. A clean stop hands over leaders and coordinators first, as Kafka's controlled shutdown does; an unclean one
// cuts the connections at once, and the rest of the cluster finds out after that.
func (c *Cluster) StopBroker(id int32, clean bool) error {
	n, err := c.Servers.needNode(id)
	if err == nil {
		err = c.Runner.CheckOpen()
	}
	if err != nil {
		return err
	}
	if !n.running() {
		return fmt.Errorf("broker %d is stopped already; Start starts it again", id)
	}
	handOver := func() { c.Meta.brokersChanged(c.Servers.describeNodes(), map[int32]bool{id: false}) }
	if clean {
		var told []*conn // who waits in a group hears that the coordinator is another
		if !c.Loop.Do(func() { told = c.Groups.waitingAt(id); handOver() }) {
			return eventloop.ErrClosed
		}
		const why = "the broker was stopped by the test"
		finish(told, why)
		n.stop(why)
		return nil
	}
	n.stop("the broker was killed by the test")
	n.killed.Store(true)
	if !c.Loop.Do(handOver) {
		return eventloop.ErrClosed
	}
	return nil
}

// StartBroker starts a stopped broker on the port it had. Its partitions' leaders stay where they moved; it follows.
func (c *Cluster) StartBroker(id int32) error {
	n, err := c.Servers.needNode(id)
	if err == nil {
		err = c.Runner.CheckOpen()
	}
	if err != nil {
		return err
	}
	if n.running() {
		return fmt.Errorf("broker %d runs already; Restart stops and starts it", id)
	}
	if err := n.start(); err != nil {
		return err
	}
	var killed []int32
	if n.killed.Swap(false) {
		killed = append(killed, id)
	}
	if !c.Loop.Do(func() { c.Meta.brokersChanged(c.Servers.describeNodes(), map[int32]bool{id: true}, killed...) }) {
		return eventloop.ErrClosed
	}
	return nil
}

// brokersChanged makes the cluster follow what became of brokers. Of those that come back after they were killed nobody knows whether they have
// all that was acknowledged. On the loop.
func (st *store) brokersChanged(brokers []*nodeInfo, alive map[int32]bool, killed ...int32) {
	var moved []*partition
	st.change(func(m *metadata) {
		m.nodes = brokers
		for _, n := range m.nodes {
			if a, ok := alive[n.id]; ok {
				n.alive = a
			}
		}
		for _, name := range m.topicNames() {
			for _, p := range m.topic(name).partitions {
				old := p.state.Load()
				changed := slices.ContainsFunc(old.replicas, func(id int32) bool { _, changed := alive[id]; return changed })
				if !changed && len(without(killed, old.elr)) == len(killed) { // who is eligible need not be a replica
					continue
				}
				s := p.after(m, func(s *partitionState) { s.elr = without(s.elr, killed) })
				p.setState(s)
				if s.epoch != old.epoch {
					moved = append(moved, p)
				}
			}
		}
	})
	for _, id := range sorted.Keys(alive) {
		what := journal.EventBrokerStopped
		if alive[id] {
			what = journal.EventBrokerStarted
		}
		st.Journal.Record(what, "", fmt.Sprintf("broker %d; %d partitions have another leader", id, len(moved)))
	}
}

// MoveLeader makes a running replica the leader of a partition.
func (st *store) MoveLeader(topicName string, index, to int32) error {
	var err error
	ok := st.Loop.Do(func() {
		var p *partition
		if p, err = st.needPartition(topicName, index); err == nil {
			err = st.moveLeader(p, to)
		}
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return err
}

// moveLeader is MoveLeader on the loop.
func (st *store) moveLeader(p *partition, to int32) error {
	m := st.Load()
	n := m.node(to)
	if n == nil {
		return fmt.Errorf("%s-%d can't be led by broker %d: there is no such broker, node ids are 1 to %d; running are %v", p.topic, p.index, to, len(st.brokerIDs), m.alive())
	}
	if !n.alive {
		return fmt.Errorf("%s-%d can't be led by broker %d: it doesn't run; running are %v", p.topic, p.index, to, m.alive())
	}
	s := *p.state.Load()
	if s.leader == to {
		return nil
	}
	if !slices.Contains(s.replicas, to) {
		// Replicas share one log: a broker becomes one by being named.
		s.replicas = replaceReplica(s.replicas, s.leader, to)
		s.isr = replaceReplica(s.isr, s.leader, to)
	}
	s.leader = to
	s.epoch++
	s.elr, s.lastKnownELR = without(s.elr, s.isr), nil
	st.change(func(*metadata) { p.setState(&s) })
	st.Journal.Record(journal.EventLeaderMoved, "", fmt.Sprintf("%s-%d is led by broker %d at leader epoch %d", p.topic, p.index, to, s.epoch))
	return nil
}

// MoveCoordinator makes another broker the coordinator of a group: leader of its partition of __consumer_offsets.
func (co *coordinator) MoveCoordinator(group string, to int32) error {
	var err error
	ok := co.Loop.Do(func() {
		var t *topic
		if t, err = co.Meta.needOffsets(); err == nil {
			err = co.Meta.moveLeader(t.partitions[groupPartition(group, len(t.partitions))], to)
		}
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return err
}

// ReloadCoordinator makes the group's coordinator forget what it holds in memory and load it from its log, as after a restart of the broker.
func (co *coordinator) ReloadCoordinator(group string) error {
	var err error
	ok := co.Loop.Do(func() {
		var t *topic
		if t, err = co.Meta.needOffsets(); err != nil {
			return
		}
		p := t.partitions[groupPartition(group, len(t.partitions))]
		now := co.Clock.Now()
		if sh := co.shards[p.index]; sh != nil {
			co.unload(now, sh)
		}
		co.follow(now, p)
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return err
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
