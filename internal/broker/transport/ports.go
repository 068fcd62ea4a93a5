package transport

import (
	"net"
	"slices"

	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/run/ports"
)

// listen opens a socket. For port 0, it avoids the addresses that the cluster's clients may still dial.
func (ns *Servers) listen(addr listener.Addr) (net.Listener, error) {
	// Package ports avoids them by itself, but the function of ListenFunc may not.
	const maxAttempts = 20
	for attempt := 1; ; attempt++ {
		socket, err := ns.network.Listen(addr.String())
		if err != nil || addr.Port != 0 {
			return socket, err
		}
		bound, _ := listener.ParseAddr(socket.Addr().String())
		if attempt < maxAttempts && ns.Ports.IsRetired(specificHost(bound), bound.Port) {
			socket.Close()
			continue
		}
		if _, choosesItself := ns.network.Network.(NetworkFunc); !choosesItself {
			ns.Ports.Adopt(bound.Port)
		}
		return socket, nil
	}
}

// retire makes listen avoid an address. keep is that of [ports.Keeper.Retire].
func (ns *Servers) retire(addr listener.Addr, keep bool) {
	ns.Ports.Retire(specificHost(addr), addr.Port, keep)
}

// specificHost returns "" for a wildcard address.
func specificHost(addr listener.Addr) string {
	if addr.Wildcard() {
		return ""
	}
	return addr.Host
}

// tcpSockets returns the operating system's sockets behind a listener, which may be nil.
func tcpSockets(socket net.Listener) (all []*net.TCPListener) {
	for l, _ := socket.(*flushableListener); l != nil; l = l.ipv6 {
		if tcp, ok := l.Listener.(*net.TCPListener); ok {
			all = append(all, tcp)
		}
	}
	return all
}

func (l *Listener) notePorts(socket net.Listener) {
	for _, tcp := range tcpSockets(socket) {
		if addr := tcp.Addr().(*net.TCPAddr).AddrPort(); !slices.Contains(l.ports, addr) {
			l.ports = append(l.ports, addr)
		}
	}
}

// retirePorts calls closeSockets. With reserve, it keeps the listener's ports taken until release is
// called. That includes the ports of stopped and removed brokers, if no other listener has them.
func (l *Listener) retirePorts(closeSockets func(), reserve bool) (release func()) {
	var open []*net.TCPListener
	for _, n := range l.set.All() {
		n.mu.Lock()
		open = append(open, tcpSockets(n.sockets[l])...)
		n.mu.Unlock()
	}
	retire := func() {
		for _, n := range l.set.All() {
			l.set.retire(l.binding(n.ID).Bind, l.KeepPorts.Load())
		}
		closeSockets()
	}
	if l.KeepPorts.Load() {
		l.set.Ports.Keep(open...)
	}
	if !reserve {
		retire()
		return func() {}
	}
	return ports.Reserve(l.ports, open, retire)
}

// PortCount returns the number of TCP ports that a removed listener has had.
func (l *Listener) PortCount() int { return len(l.ports) }
