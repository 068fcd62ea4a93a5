package fakekafka

import (
	"errors"
	"fmt"
	"math"
	"net"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// Broker adds a broker with this node ID. Give it once per broker, in place of [Brokers]. listen is
// the HOST:PORT of the broker's first listener. If it is empty, the broker takes the address that
// [Listen] or the default gives to its position in the order of node IDs.
//
//go:noinline
func Broker(id int, listen string) Option {
	return embeddedOnly("Broker", core.Option(func(o *core.Options) error {
		bind, err := parseBroker(id, listen)
		if _, twice := o.Broker.Nodes[int32(id)]; err == nil && twice {
			err = errors.New("the node ID is given twice")
		}
		if err != nil {
			return fmt.Errorf("Broker(%d, %q): %w", id, listen, err)
		}
		if o.Broker.Nodes == nil {
			o.Broker.Nodes = map[int32]*listener.Addr{}
		}
		o.Broker.Nodes[int32(id)] = bind
		return nil
	}))
}

// parseBroker validates a node ID and its address. It returns nil for an empty address.
func parseBroker(id int, listen string) (*listener.Addr, error) {
	if id < 0 || id > math.MaxInt32 {
		return nil, fmt.Errorf("a node ID is from 0 to %d", math.MaxInt32)
	}
	if listen == "" {
		return nil, nil
	}
	bind, err := listener.ParseAddr(listen)
	return &bind, err
}

// ListenFunc makes the brokers call listen in place of [net.Listen], with the network "tcp". They
// call it for each listener whenever a broker or supervised process starts, and close what it
// returns. The Addr of a listener must have the form HOST:PORT; the broker advertises it. With
// TLS it advertises the host of [Listen], which the certificate names, so pass your host there too.
//
// [Cluster.DialContext] still dials TCP, so give clients the dialer of your own network.
//
//go:noinline
func ListenFunc(listen func(network, address string) (net.Listener, error)) Option {
	return embeddedOnly("ListenFunc", core.Option(func(o *core.Options) error {
		if listen == nil {
			return errors.New("ListenFunc(nil): pass a function or omit the option")
		}
		o.Broker.Network, o.OwnListeners = transport.NetworkFunc(listen), true
		return nil
	}))
}
