package transport

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// maxServers bounds the brokers that a cluster has at one time.
const maxServers = 1000

func (ns *Servers) newServer(id int32, rack string) *Server {
	return &Server{set: ns, ID: id, rack: rack, conns: map[*Conn]struct{}{}, freed: make(chan struct{}, 1)}
}

// LockMembership must be held for NextID, Add and Unlist. It uses a channel, because waiting for a
// mutex stops the time of a synctest bubble.
func (ns *Servers) LockMembership() (unlock func()) {
	ns.membership <- struct{}{}
	return func() { <-ns.membership }
}

// NextID returns the ID for Add. IDs are not reused.
func (ns *Servers) NextID() (int32, error) {
	if ns.lastID == math.MaxInt32 {
		return -1, errors.New("the highest node ID is taken")
	}
	return ns.lastID + 1, ns.CheckNewID(ns.lastID + 1)
}

// CheckNewID returns an error if Add cannot take the ID.
func (ns *Servers) CheckNewID(id int32) error {
	if len(ns.All()) >= maxServers {
		return fmt.Errorf("a cluster has at most %d brokers", maxServers)
	}
	if _, err := ns.Find(id); err == nil {
		return fmt.Errorf("broker %d already exists", id)
	}
	return nil
}

// Add starts a new server on all listeners. bind is the address of the first one, or nil.
func (ns *Servers) Add(id int32, rack string, bind *listener.Addr) error {
	ns.opening.Lock()
	defer ns.opening.Unlock()
	ns.places.Store(id, place{slot: ns.nextSlot, bind: bind})
	for _, l := range slices.Concat(ns.listeners, ns.added) {
		l.bindings.Delete(id) // of a removed broker, or of a failed attempt
	}
	n := ns.newServer(id, rack)
	if err := n.open(); err != nil {
		return err
	}
	all := append(slices.Clone(ns.All()), n)
	sorted.Func(all, func(a, b *Server) int { return cmp.Compare(a.ID, b.ID) })
	concurrent.Store(&ns.nodes, &all)
	ns.lastID, ns.nextSlot = max(ns.lastID, id), ns.nextSlot+1
	return n.startAccepting()
}

// Unlist takes the server out of the set. The caller must then call Retire.
func (n *Server) Unlist() {
	all := slices.DeleteFunc(slices.Clone(n.set.All()), func(other *Server) bool { return other == n })
	concurrent.Store(&n.set.nodes, &all)
}

// Retire stops an unlisted server.
func (n *Server) Retire(why string) {
	n.ReleasePorts() // also waits for a concurrent Start
	n.Stop(why)
}

// CheckRelocatable returns an error if clients could not follow a broker to other ports.
func (ns *Servers) CheckRelocatable() error {
	for _, l := range ns.listeners {
		if l.template.Advertise.Port != 0 {
			return fmt.Errorf("listener %s advertises a fixed port (%s), so clients could not reach a new one; advertise only a host",
				l.Name, l.template.Advertise)
		}
	}
	return nil
}

// ReleasePorts makes the server's next start bind other ports.
func (n *Server) ReleasePorts() {
	n.set.opening.Lock()
	defer n.set.opening.Unlock()
	for _, l := range slices.Concat(n.set.listeners, n.set.added) {
		b := l.binding(n.ID)
		n.set.retire(b.Bind, true)
		b.fixed, b.Bind.Port = false, 0
		l.bindings.Store(n.ID, b)
	}
}
