package broker

import (
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// AddBroker starts a broker without replicas and returns its ID.
func (c *Cluster) AddBroker(rack string) (int32, error) {
	defer c.Servers.LockMembership()()
	id, err := c.Servers.NextID()
	if err != nil {
		return -1, err
	}
	if !c.Loop.Do(func() { c.Meta.RegisterBroker(id, c.options.ownConfigs(&metadata.Broker{ID: id, Rack: rack})) }) {
		return -1, eventloop.ErrClosed
	}
	if err := c.Servers.Add(id, rack); err != nil {
		return -1, err
	}
	if !c.Loop.Do(func() { c.Meta.BrokersChanged(c.Servers.Describe(), map[int32]bool{id: true}) }) {
		return -1, eventloop.ErrClosed
	}
	return id, nil
}

// RemoveBroker moves a broker's replicas to the others and stops it for good.
func (c *Cluster) RemoveBroker(id int32) error {
	defer c.Servers.LockMembership()()
	n, err := c.Servers.Find(id)
	if err != nil {
		return err
	}
	var waiting []*transport.Conn // they receive NOT_COORDINATOR first
	if !c.Loop.Do(func() {
		waiting = c.Groups.WaitingAt(id)
		if err = c.Meta.RemoveBroker(id); err == nil {
			n.Unlist()
		}
	}) {
		return eventloop.ErrClosed
	}
	if err != nil {
		return err
	}
	const why = "the broker was removed by the test"
	transport.CloseAfterResponses(waiting, why)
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
	}
	if err != nil {
		return err
	}
	n.ReleasePorts()
	err = c.StartBroker(id)
	c.Loop.Do(func() { c.Meta.Configs.ListenersChanged(id) })
	return err
}
