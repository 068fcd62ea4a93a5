package transport

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/run/ports"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Options sets where the brokers listen.
type Options struct {
	Network          Network
	Realm            *authn.Realm               // has the listeners
	Release          *release.Release           // nil for the default release
	Binds            map[int32]*listener.Addr   // replace the address of the first listener, by node ID
	Ports            map[int32]map[string]int32 // replace the ports to bind, by node ID and listener name
	ChosenPorts      []int32                    // those of Ports that an earlier cluster has chosen
	Mirrors          []listener.Mirror
	MaxDecodingBytes int      // the memory for requests that are decoded at once; 0 for the default
	Sharing          *Sharing // nil if processes use only their own listeners
}

// FrameHandler serves one request frame. An error closes the connection.
type FrameHandler func(c *Conn, frame []byte) error

// Hooks connects the servers to the layers above. All fields are required.
type Hooks struct {
	Serve FrameHandler
	// Starting is called each time before a broker accepts connections.
	Starting func(broker int32)
	// Throttle returns 0 to admit a new connection, or the time after which to close it.
	Throttle func(broker int32, host string) time.Duration
}

// maxDecodingBytes is the default size of a cluster's decoding budget.
const maxDecodingBytes = 256 << 20

// Servers is the set of a cluster's servers, one for each broker.
type Servers struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Realm   *authn.Realm
	Ports   ports.Keeper

	hooks     Hooks
	nodes     concurrent.Pointer[[]*Server] // in ascending order of ID; the slice is immutable
	network   flushableNetwork
	listeners []*Listener // from the configuration
	sharing   *Sharing
	release   *release.Release
	decoding  *budget
	givenUp   givenUp
	lockouts  lockouts
	watched   atomic.Int64 // see connState
	connIDs   atomic.Uint64
	turns     atomic.Int64 // see sleepAlone
	usesTCP   atomic.Bool  // a listener or a connection has been a socket of the operating system

	membership      chan struct{} // see LockMembership
	firstID, lastID int32         // lastID is the highest so far, including removed brokers
	// places maps a node ID to its place. Removed brokers stay, as in Listener.bindings.
	places   concurrent.Map
	nextSlot int // guarded by membership

	opening sync.Mutex  // held while a broker starts, and while added changes
	added   []*Listener // the mirrors, and the listeners from AddListener
}

// NewServers returns a stopped server for each broker of the store.
func NewServers(e eventloop.Env, st *metadata.Store, j *journal.Journal, o Options) *Servers {
	ns := &Servers{
		Env: e, Meta: st, Journal: j, Realm: o.Realm, release: o.Release, sharing: o.Sharing, membership: make(chan struct{}, 1),
		network: flushableNetwork{o.Network, e.Loop.Notify}, decoding: newBudget(cmp.Or(o.MaxDecodingBytes, maxDecodingBytes)),
	}
	for _, port := range o.ChosenPorts {
		ns.Ports.Adopt(port)
	}
	var nodes []*Server
	for i, b := range st.Load().Brokers {
		nodes = append(nodes, ns.newServer(b.ID, b.Rack))
		ns.places.Store(b.ID, place{i, o.Binds[b.ID], o.Ports[b.ID]})
	}
	ns.nextSlot = len(nodes)
	concurrent.Store(&ns.nodes, &nodes)
	ns.firstID, ns.lastID = nodes[0].ID, nodes[len(nodes)-1].ID
	for _, p := range o.Realm.Policies {
		ns.configure(p, o.Mirrors)
	}
	return ns
}

// All returns the servers in ascending order of ID. The caller must not modify the slice.
func (ns *Servers) All() []*Server { return *concurrent.Load(&ns.nodes) }

// Listen opens all listeners, or none. Clients that connect wait until Accept is called.
func (ns *Servers) Listen(h Hooks) error {
	ns.hooks = h
	for _, n := range ns.All() {
		if err := n.open(); err != nil {
			ns.Stop("the broker did not start")
			return err
		}
	}
	return nil
}

// Accept starts to serve clients.
func (ns *Servers) Accept() error {
	for _, n := range ns.All() {
		if err := n.startAccepting(); err != nil {
			return err
		}
	}
	return nil
}

// Stop closes all listeners and connections, and frees their ports.
func (ns *Servers) Stop(reason string) {
	ns.Ports.Close()
	for _, n := range ns.All() {
		n.Stop(reason)
	}
}

// Find returns the server of a broker.
func (ns *Servers) Find(id int32) (*Server, error) {
	var ids []int32
	for _, n := range ns.All() {
		if n.ID == id {
			return n, nil
		}
		ids = append(ids, n.ID)
	}
	return nil, fmt.Errorf("there is no broker %d; node ids are %s", id, metadata.FormatIDs(ids))
}

// Addrs returns the advertised addresses of the first listener, in the order of node IDs.
func (ns *Servers) Addrs() []string { return ns.listeners[0].Addrs() }

func (ns *Servers) Describe() []*metadata.Broker {
	nodes := ns.All()
	infos := make([]*metadata.Broker, len(nodes))
	for i, n := range nodes {
		host, port := n.Addr()
		infos[i] = &metadata.Broker{ID: n.ID, Host: host, Port: port, Rack: n.rack, Alive: n.Running()}
	}
	return infos
}

// Connections returns the connections of all servers, ordered by broker and connection ID.
func (ns *Servers) Connections() (all []*Conn) {
	for _, n := range ns.All() {
		all = append(all, n.Connections()...)
	}
	return all
}

// DropConnections closes the connections of a client and returns how many were open. If scope is not
// empty, it closes only those of the scope with that prefix.
func (ns *Servers) DropConnections(client, scope string) int {
	n, other := 0, display.OtherName(scope, client)
	for _, cn := range ns.Connections() {
		id := cn.ClientID()
		hasName := id == client || id == other || cn.FullName(id) == client
		if hasName && strings.HasPrefix(cn.Scope(), scope) {
			if cn.IsOpen() && !cn.Abandoned() {
				n++
			}
			cn.Close("closed " + ns.Audience.Requested() + " (DropConnections)")
		}
	}
	return n
}

// LastConnID returns the highest ID of a connection so far.
func (ns *Servers) LastConnID() uint64 { return ns.connIDs.Load() }
