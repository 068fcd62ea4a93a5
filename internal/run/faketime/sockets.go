//go:build faketime && linux && !nonlinux

package faketime

import (
	"net/netip"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/fakekafka/fakekafka/internal/run/faketime/watchdog"
)

// A socket is a listener or a connection of this process.
type socket struct {
	fd            int
	local, remote netip.AddrPort // of TCP
	isListener    bool
	peer          *socket // the other end, if this process has it
	server        string  // the address, if it leads to another process
	isUnpaced     bool    // it was opened or used while nothing paced the clock
	// isWrapped means that package external may have opened it. Drivers ping and close such a connection
	// in the background, which needs no pacing.
	isWrapped bool
	sent      uint64 // bytes to the server at the latest refresh
}

// A socketTable lists the sockets of this process, including those that only the application knows.
type socketTable struct {
	byInode      map[uint64]*socket
	outside      []*socket     // those with a server
	lastDial     time.Duration // the real time at which a scan has last found a new one
	listening    map[uint16]bool
	open         descriptorSet
	seen         map[string]Mark // the latest scan in which each server had a connection
	unpaced      map[string]Mark // the same for unpaced connections
	wasPaced     bool            // at some time since the latest scan
	wasWrapped   bool            // isWrapperWaiting was true at some time since the latest scan
	scans        Mark
	isPaceUnseen bool // a pace has ended without a refresh, and none has followed
}

// followsPaces reports whether each pace begins and ends with a refresh, which tells paced from unpaced
// connections. That is expensive, so only ticks refresh until there is a connection to another process.
func (t *socketTable) followsPaces() bool { return len(t.seen) > 0 }

// refreshAtTick notices the connections that are opened or used while nothing paces the clock, and the
// first connection to another process. The caller holds the lock.
func refreshAtTick() {
	if isPaced := len(clock.paces) > 0; !isPaced || !clock.sockets.followsPaces() {
		clock.sockets.refresh(isPaced)
	}
}

// refresh is a cheaper scan. It misses a new socket that has taken the descriptor of one that was open
// at the previous refresh.
func (t *socketTable) refresh(isPaced bool) {
	t.wasPaced = t.wasPaced || isPaced
	if t.open.hasGrown() {
		t.scan(isPaced)
	}
	t.isPaceUnseen = false
	isSuspected := false
	for _, s := range t.outside {
		sent := s.info().Bytes_sent
		if sent != s.sent && !isPaced && !s.isUnpaced && !s.isWrapped {
			s.isUnpaced, isSuspected = true, true
		}
		s.sent = sent
	}
	if isSuspected {
		t.scan(false) // it drops the socket if its descriptor now belongs to another
	}
}

// scan updates the table. isPaced reports whether the clock was paced since the latest refresh.
func (t *socketTable) scan(isPaced bool) {
	t.scans++
	previous := t.byInode
	t.byInode, t.listening = make(map[uint64]*socket, len(previous)), map[uint16]bool{}
	var added []*socket
	fds := watchdog.Numbers(descriptors)
	for _, fd := range fds {
		var stat unix.Stat_t
		if t.open.isIgnored[fd] || unix.Fstat(fd, &stat) != nil {
			continue
		}
		if stat.Mode&unix.S_IFMT != unix.S_IFSOCK {
			blockIfOutput(fd, &stat)
			continue
		}
		s := previous[stat.Ino]
		if s == nil {
			s = inspect(fd)
			if s == nil {
				continue
			}
			mayBeMissed := t.wasPaced && t.open.has(fd) // by a refresh at the end of the pacing
			s.isUnpaced = !isPaced && !mayBeMissed && !t.isPaceUnseen
			s.isWrapped = t.wasWrapped
			added = append(added, s)
		}
		t.byInode[stat.Ino] = s
		if s.isListener {
			t.listening[s.local.Port()] = true
		}
	}
	for inode, s := range previous {
		if t.byInode[inode] == nil && s.peer != nil {
			s.peer.peer = nil
		}
	}
	t.findPeers(added)
	t.outside = nil
	for _, s := range t.byInode {
		if s.server == "" {
			continue
		}
		t.outside, t.seen[s.server] = append(t.outside, s), t.scans
		if s.isUnpaced {
			t.unpaced[s.server] = t.scans
		}
	}
	t.open.reset(fds)
	t.wasPaced, t.isPaceUnseen, t.wasWrapped = false, false, isWrapperWaiting()
}

// findPeers sets the peer or the server of new TCP connections.
func (t *socketTable) findPeers(added []*socket) {
	type ends struct{ local, remote netip.AddrPort }
	single := map[ends]*socket{}
	for _, s := range t.byInode {
		if s.peer == nil && s.remote.IsValid() {
			single[ends{s.local, s.remote}] = s
		}
	}
	for _, s := range added {
		switch peer := single[ends{s.remote, s.local}]; {
		case peer != nil:
			s.peer, peer.peer = peer, s
		case s.remote.IsValid() && !t.listensOn(s.remote) && !t.listensOn(s.local):
			s.server, s.sent = s.remote.String(), s.info().Bytes_sent
			t.lastDial = watchdog.Monotonic()
		}
	}
}

func (t *socketTable) listensOn(a netip.AddrPort) bool {
	return a.Addr().IsLoopback() && t.listening[a.Port()]
}

// inspect returns nil for a socket that neither listens on TCP nor is connected.
func inspect(fd int) *socket {
	local, _ := unix.Getsockname(fd)
	remote, _ := unix.Getpeername(fd)
	s := &socket{fd: fd, local: addrPort(local), remote: addrPort(remote)}
	if path, isUnix := remote.(*unix.SockaddrUnix); isUnix {
		if owner, err := unix.GetsockoptUcred(fd, unix.SOL_SOCKET, unix.SO_PEERCRED); err == nil && int(owner.Pid) != os.Getpid() {
			s.server = path.Name
		}
		return s
	}
	state := s.info().State
	s.isListener = state == unix.BPF_TCP_LISTEN
	if !s.isListener && state != unix.BPF_TCP_ESTABLISHED {
		return nil
	}
	return s
}

func addrPort(a unix.Sockaddr) netip.AddrPort {
	switch a := a.(type) {
	case *unix.SockaddrInet4:
		return netip.AddrPortFrom(netip.AddrFrom4(a.Addr), uint16(a.Port))
	case *unix.SockaddrInet6:
		return netip.AddrPortFrom(netip.AddrFrom16(a.Addr).Unmap(), uint16(a.Port))
	}
	return netip.AddrPort{}
}

// info returns the zero value unless the descriptor is a TCP socket.
func (s *socket) info() unix.TCPInfo {
	info, _ := unix.GetsockoptTCPInfo(s.fd, unix.IPPROTO_TCP, unix.TCP_INFO)
	return *info
}

// sinceOutsideTraffic returns the real time since a byte went to or came from another process. For a
// connection that is closed by now, it counts from its start.
func (t *socketTable) sinceOutsideTraffic() time.Duration {
	since := watchdog.Monotonic() - t.lastDial
	for _, s := range t.outside {
		if info := s.info(); info.State == unix.BPF_TCP_ESTABLISHED {
			since = min(since, time.Duration(min(info.Last_data_sent, info.Last_data_recv))*time.Millisecond)
		}
	}
	return since
}
