package fakekafka

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// ID returns the broker's node ID.
func (b *BrokerHandle) ID() int { return b.id }

// AddBroker starts a broker with the next unused node ID, on all listeners. As in Kafka, no existing
// partition moves to it; use [TopicHandle.MoveLeader] or a reassignment. The handle is never nil.
func (k *Cluster) AddBroker() (*BrokerHandle, error) {
	k.helper.Helper()
	return k.AddBrokerInRack("")
}

// AddBrokerInRack is like [Cluster.AddBroker] and sets broker.rack.
func (k *Cluster) AddBrokerInRack(rack string) (*BrokerHandle, error) {
	k.helper.Helper()
	if len(rack) > 255 || !utf8.ValidString(rack) || rack != strings.TrimSpace(rack) {
		err := errors.New("a rack is at most 255 bytes of text without surrounding spaces")
		return k.Broker(-1), k.reportError("AddBroker", err)
	}
	id, err := k.embedded().AddBroker(rack)
	return k.Broker(int(id)), k.reportError("AddBroker", err)
}

// Add starts a broker with the handle's node ID, which may be that of a removed broker. listen is as
// for the [Broker] option. Otherwise it is like [Cluster.AddBroker].
func (b *BrokerHandle) Add(listen string) error {
	b.k.helper.Helper()
	bind, err := parseBroker(b.id, listen)
	if err == nil && bind != nil && b.k.core.Options.Memory != nil {
		err = errors.New("an InMemoryNetwork chooses its own addresses; pass an empty one")
	}
	if err == nil {
		err = b.k.embedded().AddBrokerAt(int32(b.id), bind)
	}
	return b.k.reportError(fmt.Sprintf("Add of broker %d", b.id), err)
}

// Remove decommissions the broker: it moves its replicas to other brokers, stops it and unregisters
// it. A partition that is already on all other running brokers ends up with one replica fewer.
// Remove loses no record. If it would have to, it returns an error and changes nothing.
func (b *BrokerHandle) Remove() error {
	b.k.helper.Helper()
	return b.k.reportError(fmt.Sprintf("Remove of broker %d", b.id), b.k.embedded().RemoveBroker(int32(b.id)))
}

// RestartAtNewAddress stops the broker if it is running, and starts it with the same node ID and
// data on a new port of every listener. Clients have to learn the address from another broker. It
// returns an error if a listener advertises a fixed port. If the broker cannot listen on a new port,
// it remains stopped.
func (b *BrokerHandle) RestartAtNewAddress() error {
	b.k.helper.Helper()
	err := b.k.embedded().RelocateBroker(int32(b.id))
	return b.k.reportError(fmt.Sprintf("RestartAtNewAddress of broker %d", b.id), err)
}
