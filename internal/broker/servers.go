package broker

import (
	"cmp"
	"net"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// transportOptions sets where the brokers listen.
type transportOptions struct {
	Network          network
	Listen           string // HOST:PORT; with a nonzero port, the brokers take consecutive ports
	Advertise        string // the host given to clients; "" for the listener's
	MaxDecodingBytes int    // the memory for requests that are decoded at once; 0 for the default
}

// frameHandler serves one request frame. An error closes the connection.
type frameHandler func(c *conn, frame []byte) error

// hooks connects the servers to the layers above. All fields are required.
type hooks struct {
	Serve frameHandler
	// Served reports whether an API has a handler. Unserved is called for a request that has none.
	Served   func(wire.Key) bool
	Unserved func(client string, key wire.Key, version int16)
	// Starting is called each time before a broker accepts connections.
	Starting func(broker int32)
	// Throttle returns 0 to admit a new connection, or the time after which to close it.
	Throttle func(broker int32, host string) time.Duration
	// FetchingStopped is called when the last connection on which a client fetched has closed.
	FetchingStopped func(client, host string)
}

// maxDecodingBytes is the default size of a cluster's decoding budget.
const maxDecodingBytes = 256 << 20

// nodeSet is the set of a cluster's servers, one for each broker.
type nodeSet struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	pulses  fetchPulses

	hooks     hooks
	nodes     []*node // in ascending order of ID
	network   network
	advertise string
	decoding  *budget
	connIDs   atomic.Uint64
}

// newNodeSet returns a stopped server for each broker of the store. o.Listen must be valid.
func newNodeSet(e eventloop.Env, st *metadata.Store, j *journal.Journal, o transportOptions) *nodeSet {
	ns := &nodeSet{
		Env: e, Meta: st, Journal: j, advertise: o.Advertise,
		network: flushableNetwork{o.Network, e.Loop.Notify}, decoding: newBudget(cmp.Or(o.MaxDecodingBytes, maxDecodingBytes)),
	}
	host, port, _ := splitAddr(o.Listen)
	for i, b := range st.Load().Brokers {
		n := &node{set: ns, id: b.ID, rack: b.Rack, listen: o.Listen, conns: map[*conn]struct{}{}, freed: make(chan struct{}, 1)}
		if port > 0 && i > 0 {
			n.listen = net.JoinHostPort(host, strconv.Itoa(int(port)+i))
		}
		ns.nodes = append(ns.nodes, n)
	}
	return ns
}

// All returns the servers in ascending order of ID. The caller must not modify the slice.
func (ns *nodeSet) All() []*node { return ns.nodes }

// Listen opens all listeners, or none. Clients that connect wait until Accept is called.
func (ns *nodeSet) Listen(h hooks) error {
	ns.hooks = h
	for _, n := range ns.nodes {
		if err := n.open(); err != nil {
			ns.Stop("the broker did not start")
			return err
		}
	}
	return nil
}

// Accept starts to serve clients.
func (ns *nodeSet) Accept() error {
	for _, n := range ns.nodes {
		if err := n.begin(); err != nil {
			return err
		}
	}
	return nil
}

// Stop closes all listeners and connections.
func (ns *nodeSet) Stop(reason string) {
	for _, n := range ns.nodes {
		n.stop(reason)
	}
}
