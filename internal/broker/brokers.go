package broker

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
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
	handOver := func() { c.Meta.BrokersChanged(c.Servers.describeNodes(), map[int32]bool{id: false}) }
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
	if !c.Loop.Do(func() { c.Meta.BrokersChanged(c.Servers.describeNodes(), map[int32]bool{id: true}, killed...) }) {
		return eventloop.ErrClosed
	}
	return nil
}

// MoveCoordinator makes another broker the coordinator of a group: leader of its partition of __consumer_offsets.
func (co *coordinator) MoveCoordinator(group string, to int32) error {
	var err error
	ok := co.Loop.Do(func() {
		var t *metadata.Topic
		if t, err = co.Meta.EnsureOffsetsTopic(); err == nil {
			err = co.Meta.SetLeader(t.Partitions[groupPartition(group, len(t.Partitions))], to)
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
		var t *metadata.Topic
		if t, err = co.Meta.EnsureOffsetsTopic(); err != nil {
			return
		}
		p := t.Partitions[groupPartition(group, len(t.Partitions))]
		now := co.Clock.Now()
		if sh := co.shards[p.Index]; sh != nil {
			co.unload(now, sh)
		}
		co.follow(now, p)
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return err
}
