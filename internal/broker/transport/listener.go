package transport

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/authn"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/listener"
)

// Listener is one listener on all brokers. Its addresses are fixed before any client is accepted,
// and a restarted broker binds them again.
type Listener struct {
	*authn.Policy
	Owner *Owner // of its connections; nil for a configured listener

	firstID   int32
	brokers   []listener.Listener // in the order of node IDs
	endpoints []listener.Endpoint // zero until the broker's socket has been bound
}

func (ns *Servers) newListener(p *authn.Policy, addrs listener.Listener) *Listener {
	l := &Listener{Policy: p, firstID: ns.nodes[0].ID, endpoints: make([]listener.Endpoint, len(ns.nodes))}
	for i := range ns.nodes {
		l.brokers = append(l.brokers, addrs.ForBroker(i))
	}
	return l
}

// Endpoint returns the advertised address of a broker.
func (l *Listener) Endpoint(broker int32) listener.Endpoint { return l.endpoints[broker-l.firstID] }

// Addrs returns the advertised addresses in the order of node IDs.
func (l *Listener) Addrs() []string {
	addrs := make([]string, len(l.endpoints))
	for i, e := range l.endpoints {
		addrs[i] = e.String()
	}
	return addrs
}

// BoundAddrs returns the addresses of the sockets in the order of node IDs.
func (l *Listener) BoundAddrs() []string {
	addrs := make([]string, len(l.brokers))
	for i, b := range l.brokers {
		addrs[i] = b.Bind.String()
	}
	return addrs
}

// bind opens the broker's socket for a listener. The first call fixes its address.
func (n *Server) bind(l *Listener) (net.Listener, error) {
	i := n.ID - l.firstID
	b := &l.brokers[i]
	socket, err := n.set.network.Listen(b.Bind.String())
	if addressInUse(err) {
		return nil, fmt.Errorf("broker %d can't listen on %s: %w; another program has this port: port 0 takes a free one", n.ID, b.Bind, err)
	}
	if err != nil {
		return nil, fmt.Errorf("broker %d can't listen on %s: %w", n.ID, b.Bind, err)
	}
	if l.endpoints[i].Port != 0 {
		return socket, nil
	}
	if l.Protocol.TLS() && b.Advertise.Host == "" && !b.Bind.Wildcard() {
		b.Advertise.Host = b.Bind.Host // the certificate has the name, not the address it resolves to
	}
	if b.Bind, err = listener.ParseAddr(socket.Addr().String()); err != nil {
		socket.Close()
		return nil, err
	}
	l.endpoints[i] = b.Endpoint()
	if tcp, ok := socket.Addr().(*net.TCPAddr); ok && i == 0 && !tcp.IP.IsLoopback() {
		n.set.Log.Warn("listening beyond loopback: other machines may connect, and fakekafka is not meant for untrusted networks",
			"listener", l.Name, "address", b.Bind.String())
	}
	return socket, nil
}

// Listeners returns the configured listeners. The caller must not modify the slice.
func (ns *Servers) Listeners() []*Listener { return ns.listeners }

// ListenerConfigs returns a broker's settings listeners and advertised.listeners, or "" before its
// ports are known.
func (ns *Servers) ListenerConfigs(broker int32) (listeners, advertised string) {
	var bound, endpoints []string
	for _, l := range ns.listeners {
		if l.Endpoint(broker).Port == 0 {
			return "", ""
		}
		bound = append(bound, l.Name+"://"+l.brokers[broker-l.firstID].Bind.String())
		endpoints = append(endpoints, l.Name+"://"+l.Endpoint(broker).String())
	}
	return strings.Join(bound, ","), strings.Join(endpoints, ",")
}

// BoundAddr translates an advertised address to that of its socket. It returns others unchanged.
func (ns *Servers) BoundAddr(addr string) string {
	a, _ := listener.ParseAddr(addr)
	for _, l := range ns.listeners {
		if i := slices.IndexFunc(l.endpoints, func(e listener.Endpoint) bool { return e.Addr == a }); i >= 0 {
			return l.brokers[i].Bind.String()
		}
	}
	return addr
}

// AddListener opens a listener with the name and security of the first one, on a free local port
// of every broker. Neither Listeners nor DescribeConfigs shows it.
func (ns *Servers) AddListener(owner *Owner) (*Listener, error) {
	first := ns.listeners[0]
	at := listener.Addr{Host: first.Bind.Host}
	if at.Wildcard() {
		at.Host = "127.0.0.1"
	}
	l := ns.newListener(first.Policy, listener.Listener{Bind: at})
	l.Owner = owner
	ns.opening.Lock()
	defer ns.opening.Unlock()
	var sockets []net.Listener
	for _, n := range ns.nodes {
		socket, err := n.bind(l)
		if err != nil {
			closeAll(slices.Values(sockets))
			return nil, err
		}
		sockets = append(sockets, socket)
	}
	ns.added = append(ns.added, l)
	for i, n := range ns.nodes {
		n.attach(l, sockets[i])
	}
	return l, ns.Runner.CheckOpen()
}

// RemoveListener closes a listener from AddListener, and its connections.
func (ns *Servers) RemoveListener(l *Listener, reason string) {
	ns.opening.Lock()
	defer ns.opening.Unlock()
	ns.added = slices.DeleteFunc(ns.added, func(other *Listener) bool { return other == l })
	for _, n := range ns.nodes {
		n.detach(l, reason)
	}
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
