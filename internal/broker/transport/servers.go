package transport

import (
	"cmp"
	"fmt"
	"net"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// Options sets where the brokers listen.
type Options struct {
	Network          Network
	Listen           string // HOST:PORT; with a nonzero port, the brokers take consecutive ports
	Advertise        string // the host given to clients; "" for the listener's
	MaxDecodingBytes int    // the memory for requests that are decoded at once; 0 for the default
}

// FrameHandler serves one request frame. An error closes the connection.
type FrameHandler func(c *Conn, frame []byte) error

// Hooks connects the servers to the layers above. All fields are required.
type Hooks struct {
	Serve FrameHandler
	// Served reports whether an API has a handler. Unserved is called for a request that has none.
	Served   func(wire.Key) bool
	Unserved func(client string, key wire.Key, version int16)
	// Starting is called each time before a broker accepts connections.
	Starting func(broker int32)
	// Throttle returns 0 to admit a new connection, or the time after which to close it.
	Throttle func(broker int32, host string) time.Duration
	// FetchingStopped is called when a connection on which a client fetched has closed.
	FetchingStopped func(client, host string)
}

// maxDecodingBytes is the default size of a cluster's decoding budget.
const maxDecodingBytes = 256 << 20

// Servers is the set of a cluster's servers, one for each broker.
type Servers struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Fetches FetchTracker

	hooks     Hooks
	nodes     []*Server // in ascending order of ID
	network   Network
	advertise string
	decoding  *budget
	connIDs   atomic.Uint64
}

// NewServers returns a stopped server for each broker of the store. o.Listen must be valid.
func NewServers(e eventloop.Env, st *metadata.Store, j *journal.Journal, o Options) *Servers {
	ns := &Servers{
		Env: e, Meta: st, Journal: j, advertise: o.Advertise,
		network: flushableNetwork{o.Network, e.Loop.Notify}, decoding: newBudget(cmp.Or(o.MaxDecodingBytes, maxDecodingBytes)),
	}
	host, port, _ := SplitAddr(o.Listen)
	for i, b := range st.Load().Brokers {
		n := &Server{set: ns, ID: b.ID, rack: b.Rack, listen: o.Listen, conns: map[*Conn]struct{}{}, freed: make(chan struct{}, 1)}
		if port > 0 && i > 0 {
			n.listen = net.JoinHostPort(host, strconv.Itoa(int(port)+i))
		}
		ns.nodes = append(ns.nodes, n)
	}
	return ns
}

// All returns the servers in ascending order of ID. The caller must not modify the slice.
func (ns *Servers) All() []*Server { return ns.nodes }

// Listen opens all listeners, or none. Clients that connect wait until Accept is called.
func (ns *Servers) Listen(h Hooks) error {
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
func (ns *Servers) Accept() error {
	for _, n := range ns.nodes {
		if err := n.begin(); err != nil {
			return err
		}
	}
	return nil
}

// Stop closes all listeners and connections.
func (ns *Servers) Stop(reason string) {
	for _, n := range ns.nodes {
		n.Stop(reason)
	}
}

// Stopping and starting brokers, and moving leaders. Replicas share one log, so nothing is lost whoever leads.

// byID is nil for an id that no broker has.
func (ns *Servers) byID(id int32) *Server {
	if id < 1 || int(id) > len(ns.nodes) {
		return nil
	}
	return ns.nodes[id-1]
}

func (ns *Servers) Find(id int32) (*Server, error) {
	n := ns.byID(id)
	if n == nil {
		return nil, fmt.Errorf("there is no broker %d; node ids are 1 to %d", id, len(ns.nodes))
	}
	return n, nil
}

// Addrs are the brokers' addresses, by node id.
func (ns *Servers) Addrs() []string {
	addrs := make([]string, len(ns.nodes))
	for i, n := range ns.nodes {
		host, port := n.Addr()
		addrs[i] = net.JoinHostPort(host, strconv.Itoa(int(port)))
	}
	return addrs
}

func (ns *Servers) Describe() []*metadata.Broker {
	infos := make([]*metadata.Broker, len(ns.nodes))
	for i, n := range ns.nodes {
		host, port := n.Addr()
		n.mu.Lock()
		infos[i] = &metadata.Broker{ID: n.ID, Host: host, Port: port, Rack: n.rack, Alive: n.listener != nil}
		if listens, _, err := SplitAddr(n.listen); err == nil {
			infos[i].Everywhere = ns.advertise == "" && unspecified(listens)
		}
		n.mu.Unlock()
	}
	return infos
}

// DropConnections cuts all connections of a client id and returns how many there were.
func (ns *Servers) DropConnections(client string) int {
	n := 0
	for _, node := range ns.nodes {
		for _, cn := range node.Connections() {
			if cn.ClientID() == client {
				cn.Close("cut by the test (DropConnections)")
				n++
			}
		}
	}
	return n
}
