package broker

import (
	"cmp"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// AddBroker starts a broker without replicas and returns its ID.
func (c *Cluster) AddBroker(rack string) (int32, error) {
	defer c.Servers.LockMembership()()
	id, err := c.Servers.NextID()
	if err != nil {
		return -1, err
	}
	if err := c.addBroker(id, rack, nil); err != nil {
		return -1, err
	}
	return id, nil
}

// AddBrokerAt is AddBroker with a chosen ID. bind is the address of its first listener, or nil.
func (c *Cluster) AddBrokerAt(id int32, bind *listener.Addr) error {
	defer c.Servers.LockMembership()()
	if err := c.Servers.CheckNewID(id); err != nil {
		return err
	}
	return c.addBroker(id, "", bind)
}

func (c *Cluster) addBroker(id int32, rack string, bind *listener.Addr) error {
	rack = cmp.Or(rack, c.options.defaultRack())
	if !c.Loop.Do(func() { c.Meta.RegisterBroker(id, c.options.ownConfigs(&metadata.Broker{ID: id, Rack: rack})) }) {
		return eventloop.ErrClosed
	}
	if err := c.Servers.Add(id, rack, bind); err != nil {
		return err
	}
	if !c.Loop.Do(func() { c.Meta.BrokersChanged(c.Servers.Describe(), map[int32]bool{id: true}) }) {
		return eventloop.ErrClosed
	}
	return nil
}

// RemoveBroker moves a broker's replicas to the others and stops it permanently.
func (c *Cluster) RemoveBroker(id int32) error {
	defer c.Servers.LockMembership()()
	n, err := c.Servers.Find(id)
	if err != nil {
		return err
	}
	var shutdown *transport.Shutdown
	if !c.Loop.Do(func() {
		var remove func()
		remove, err = c.Meta.PlanRemoval(id)
		if err == nil {
			shutdown = c.beginShutdown(n)
			remove()
			shutdown.StopServing()
			n.Unlist()
		}
	}) {
		return eventloop.ErrClosed
	}
	if err != nil {
		return err
	}
	const why = "the broker was removed by the test"
	shutdown.Finish(why)
	n.Retire(why)
	c.Data.EvictBrokerSessions(id, why)
	return nil
}

// RelocateBroker stops a broker if it is running, and starts it on new ports.
func (c *Cluster) RelocateBroker(id int32) error {
	defer c.Servers.LockMembership()()
	n, err := c.Servers.Find(id)
	if err == nil {
		err = c.Servers.CheckRelocatable()
	}
	if err == nil && n.Running() {
		err = c.StopBroker(id, true)
		c.Scripts.AwaitIdle("") // they react to the stop before the start
	}
	if err != nil {
		return err
	}
	n.ReleasePorts()
	err = c.StartBroker(id)
	c.Loop.Do(func() { c.Meta.Configs.ListenersChanged(id) })
	return err
}
