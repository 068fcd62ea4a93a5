package transport

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// Listener is one listener on all brokers. A restarted broker binds the same address again,
// unless it has released its ports.
type Listener struct {
	*authn.Policy
	Owner *Owner // of its connections; nil for a configured listener
	// KeepPorts makes Servers.Ports hold the ports after RemoveListener.
	KeepPorts atomic.Bool

	set      *Servers
	mirror   *listener.Mirror  // nil for other listeners
	template listener.Listener // the first broker's addresses, as configured
	// bindings maps a node ID to its binding. Removed brokers stay, because requests in progress
	// may still name them.
	bindings concurrent.Map
	// ports holds the TCP addresses that an owner has ever been given. Servers.opening guards it.
	ports []netip.AddrPort
}

// binding is a listener's address on one broker.
type binding struct {
	listener.Listener
	endpoint listener.Endpoint // zero until the first socket has been bound
	fixed    bool              // the next socket gets the same address
}

func (ns *Servers) newListener(p *authn.Policy, addrs listener.Listener) *Listener {
	return &Listener{Policy: p, set: ns, template: addrs}
}

func (l *Listener) binding(broker int32) binding {
	if b, ok := l.bindings.Load(broker); ok {
		return b.(binding)
	}
	return l.initial(broker)
}

// initial returns a broker's binding as configured.
func (l *Listener) initial(broker int32) binding {
	stored, _ := l.set.places.Load(broker)
	p, _ := stored.(place)
	b := binding{Listener: l.template.ForBroker(p.slot)}
	if p.bind != nil && l == l.set.listeners[0] {
		b.Bind = *p.bind
	}
	if port, ok := p.ports[l.template.Name]; ok {
		b.Bind.Port = port
	}
	if l.mirror != nil {
		if at, ok := l.mirror.Addrs[broker]; ok {
			b.Bind.Port, b.Advertise.Host = at.Port, at.Host
		}
	}
	return b
}

// place determines a broker's initial addresses.
type place struct {
	slot  int              // added to the configured fixed ports
	bind  *listener.Addr   // if set, the address of the first listener
	ports map[string]int32 // replace those of the listeners, by name
}

// Endpoint returns the advertised address of a broker.
func (l *Listener) Endpoint(broker int32) listener.Endpoint { return l.binding(broker).endpoint }

// Addrs returns the advertised addresses in the order of node IDs.
func (l *Listener) Addrs() (addrs []string) {
	for _, n := range l.set.All() {
		addrs = append(addrs, l.Endpoint(n.ID).String())
	}
	return addrs
}

// BoundAddrs returns the addresses of the sockets in the order of node IDs.
func (l *Listener) BoundAddrs() (addrs []string) {
	for _, n := range l.set.All() {
		addrs = append(addrs, l.binding(n.ID).Bind.String())
	}
	return addrs
}

// bind opens the broker's socket for a listener. The first call fixes its address.
func (n *Server) bind(l *Listener) (net.Listener, error) {
	b := l.binding(n.ID)
	if b.Advertise.Port > 65535 {
		return nil, fmt.Errorf("broker %d can't advertise %s: the port is too high", n.ID, b.Advertise)
	}
	socket, err := n.set.listen(b.Bind)
	if sockets.InUse(err) {
		return nil, fmt.Errorf("broker %d can't listen on %s: %w; another program has this port: port 0 takes a free one", n.ID, b.Bind, err)
	}
	if err != nil {
		return nil, fmt.Errorf("broker %d can't listen on %s: %w", n.ID, b.Bind, err)
	}
	if len(tcpSockets(socket)) > 0 {
		n.set.usesTCP.Store(true)
	}
	if l.Owner != nil {
		l.notePorts(socket)
	}
	if b.fixed {
		return socket, nil
	}
	if l.Protocol.TLS() && b.Advertise.Host == "" && !b.Bind.Wildcard() {
		b.Advertise.Host = b.Bind.Host // the certificate has the name, not the address it resolves to
	}
	if b.Bind, err = listener.ParseAddr(socket.Addr().String()); err != nil {
		socket.Close()
		return nil, err
	}
	b.endpoint, b.fixed = b.Endpoint(), true
	l.bindings.Store(n.ID, b)
	if tcp, ok := socket.Addr().(*net.TCPAddr); ok && n.ID == n.set.firstID && !tcp.IP.IsLoopback() && l.mirror == nil {
		n.set.Log.Warn("listening beyond loopback: other machines may connect, and fakekafka is not meant for untrusted networks",
			"listener", l.Name, "address", b.Bind.String())
	}
	return socket, nil
}

// Listeners returns the configured listeners. The caller must not modify the slice.
func (ns *Servers) Listeners() []*Listener { return ns.listeners }

// ListenerConfigs returns a broker's configs listeners and advertised.listeners, or "" before its
// ports are known.
func (ns *Servers) ListenerConfigs(broker int32) (listeners, advertised string) {
	var bound, endpoints []string
	for _, l := range ns.listeners {
		if l.Endpoint(broker).Port == 0 {
			return "", ""
		}
		bound = append(bound, l.Name+"://"+l.binding(broker).Bind.String())
		endpoints = append(endpoints, l.Name+"://"+l.Endpoint(broker).String())
	}
	return strings.Join(bound, ","), strings.Join(endpoints, ",")
}

// BoundAddr translates an advertised address to that of its socket. It returns others unchanged.
func (ns *Servers) BoundAddr(addr string) string {
	a, _ := listener.ParseAddr(addr)
	for _, l := range ns.listeners {
		for _, n := range ns.All() {
			if b := l.binding(n.ID); b.endpoint.Addr == a {
				return b.Bind.String()
			}
		}
	}
	return addr
}

// AddedHost returns the host to which AddListener binds.
func (ns *Servers) AddedHost() string {
	if first := ns.listeners[0].Bind; !first.Wildcard() {
		return first.Host
	}
	return "127.0.0.1"
}

// AddListener opens a listener with the name and security of the first one, on a free local port
// of every broker. Neither Listeners nor DescribeConfigs shows it.
func (ns *Servers) AddListener(owner *Owner) (*Listener, error) {
	l := ns.newListener(ns.listeners[0].Policy, listener.Listener{Bind: listener.Addr{Host: ns.AddedHost()}})
	l.Owner = owner
	if owner != nil {
		owner.LastEarlierConn = ns.connIDs.Load()
	}
	ns.opening.Lock()
	defer ns.opening.Unlock()
	var sockets []net.Listener
	nodes := ns.All()
	for _, n := range nodes {
		socket, err := n.bind(l)
		if err != nil {
			closeAll(slices.Values(sockets))
			return nil, err
		}
		sockets = append(sockets, socket)
	}
	ns.added = append(ns.added, l)
	for i, n := range nodes {
		n.attach(l, sockets[i])
	}
	return l, ns.Runner.CheckOpen()
}

// RemoveListener closes a listener from AddListener, and all connections of its owner. With reserve,
// nothing else can listen on its TCP ports until release is called.
func (ns *Servers) RemoveListener(l *Listener, reason string, reserve bool) (release func()) {
	ns.opening.Lock()
	defer ns.opening.Unlock()
	ns.added = slices.DeleteFunc(ns.added, func(other *Listener) bool { return other == l })
	return l.retirePorts(func() {
		for _, n := range ns.All() {
			n.detach(l, reason)
		}
	}, reserve)
}

// Conn returns the request's connection, or nil for a scripted member.
func (r *Request) Conn() *Conn {
	c, _ := r.Peer.(*Conn)
	return c
}

// BrokerAddr returns the address of a broker on the listener that the request came through.
func (r *Request) BrokerAddr(b *metadata.Broker) (host string, port int32) {
	c := r.Conn()
	if c == nil {
		return b.Host, b.Port
	}
	e := c.Listener.Endpoint(b.ID)
	if local, ok := c.localAddr.(*net.TCPAddr); ok && e.AnyHost {
		return local.IP.String(), e.Port
	}
	return e.Host, e.Port
}
