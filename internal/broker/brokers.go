package broker

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// StopBroker stops a broker. A clean stop first moves the leaders and coordinators, like Kafka's
// controlled shutdown. An unclean stop closes the connections first, and the rest of the cluster
// reacts afterwards.
func (c *Cluster) StopBroker(id int32, clean bool) error {
	n, err := c.Servers.Find(id)
	if err == nil {
		err = c.Runner.CheckOpen()
	}
	if err != nil {
		return err
	}
	if !n.Running() {
		return fmt.Errorf("broker %d is already stopped%s", id, c.Audience.Pick("; Start starts it again", ""))
	}
	handOver := func() { c.Meta.BrokersChanged(c.Servers.Describe(), map[int32]bool{id: false}) }
	if clean {
		var shutdown *transport.Shutdown
		if !c.Loop.Do(func() {
			shutdown = c.beginShutdown(n)
			shutdown.StopServing()
			handOver()
		}) {
			return eventloop.ErrClosed
		}
		shutdown.Finish("the broker was stopped " + c.Audience.Requested())
		return nil
	}
	c.Loop.Do(func() { c.Groups.BrokerStops(id) })
	n.Stop("the broker was killed " + c.Audience.Requested())
	n.Killed.Store(true)
	if !c.Loop.Do(handOver) {
		return eventloop.ErrClosed
	}
	return nil
}

// beginShutdown notes a broker's live members and connections. It runs on the loop.
func (c *Cluster) beginShutdown(n *transport.Server) *transport.Shutdown {
	c.Groups.BrokerStops(n.ID)
	return n.BeginShutdown()
}

// StartBroker starts a stopped broker on its previous port. It returns as a follower: leaders that
// have moved stay where they are.
func (c *Cluster) StartBroker(id int32) error { return c.startBroker(id, nil) }

// BeginOutage is a clean StopBroker that first waits for a restart or a removal by a search.
func (c *Cluster) BeginOutage(id int32) error {
	defer c.Servers.LockMembership()()
	return c.StopBroker(id, true)
}

// EndOutage is StartBroker, and also ends the members and transactions that restarted processes have
// left behind. The broker serves no client before that, so a new incarnation never meets them.
func (c *Cluster) EndOutage(id int32) error {
	ready := make(chan struct{})
	defer close(ready)
	if err := c.startBroker(id, ready); err != nil {
		return err
	}
	c.Processes.FinishRestarts()
	return nil
}

func (c *Cluster) startBroker(id int32, ready <-chan struct{}) error {
	n, err := c.Servers.Find(id)
	if err == nil {
		err = c.Runner.CheckOpen()
	}
	if err != nil {
		return err
	}
	if n.Running() {
		return fmt.Errorf("broker %d is already running%s", id, c.Audience.Pick("; Restart stops and starts it", ""))
	}
	if err := n.Start(ready); err != nil {
		return fmt.Errorf("%w; the broker remains stopped", err)
	}
	var killed []int32
	if n.Killed.Swap(false) {
		killed = append(killed, id)
	}
	if !c.Loop.Do(func() { c.Meta.BrokersChanged(c.Servers.Describe(), map[int32]bool{id: true}, killed...) }) {
		return eventloop.ErrClosed
	}
	return nil
}
