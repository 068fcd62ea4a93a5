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
	isUnpaced     bool    // it was opened while nothing paced the clock
}

// A socketTable lists the sockets of this process, including those that only the application knows.
type socketTable struct {
	byInode   map[uint64]*socket
	listening map[uint16]bool
	open      descriptorSet
	unpaced   map[string]Mark // the latest scan in which each server had an unpaced connection
	wasPaced  bool            // at some time since the latest scan
	scans     Mark
}

// refreshSockets notices the connections that are opened while nothing paces the clock. The caller
// holds the lock.
func refreshSockets() {
	if len(clock.paces) == 0 {
		clock.sockets.refresh(false)
	}
}

// refresh is a cheaper scan. It misses a new socket that has taken the descriptor of one that was open
// at the previous refresh.
func (t *socketTable) refresh(isPaced bool) {
	t.wasPaced = t.wasPaced || isPaced
	if t.open.hasGrown() {
		t.scan(isPaced)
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
		if unix.Fstat(fd, &stat) != nil || stat.Mode&unix.S_IFMT != unix.S_IFSOCK {
			continue
		}
		s := previous[stat.Ino]
		if s == nil {
			s = inspect(fd)
			if s == nil {
				continue
			}
			mayBeMissed := t.wasPaced && t.open.has(fd) // by a refresh at the end of the pacing
			s.isUnpaced = !isPaced && !mayBeMissed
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
	for _, s := range t.byInode {
		if s.isUnpaced && s.server != "" {
			t.unpaced[s.server] = t.scans
		}
	}
	t.open.reset(fds)
	t.wasPaced = false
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
			s.server = s.remote.String()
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

// inFlight reports whether a socket has nothing to read, although its peer has written more. It also
// returns the bytes that those sockets have received. A reader that leaves bytes unread waits for
// something else, such as the end of a pause.
func (t *socketTable) inFlight() (received uint64, found bool) {
	for _, s := range t.byInode {
		if s.peer == nil || s.fd > s.peer.fd {
			continue
		}
		ours, theirs := s.info(), s.peer.info()
		if s.awaitsBytes(&ours, &theirs) || s.peer.awaitsBytes(&theirs, &ours) {
			received += ours.Bytes_received + theirs.Bytes_received
			found = true
		}
	}
	return received, found
}

func (s *socket) awaitsBytes(own, sender *unix.TCPInfo) bool {
	isUndelivered := sender.Unacked > 0 && sender.Bytes_sent-sender.Bytes_retrans > own.Bytes_received
	if own.State != unix.BPF_TCP_ESTABLISHED || (sender.Notsent_bytes == 0 && !isUndelivered) {
		return false
	}
	unread, err := unix.IoctlGetInt(s.fd, unix.SIOCINQ)
	return err == nil && unread == 0
}

// sinceOutsideTraffic returns the real time since a byte went to or came from another process, or limit
// if that is shorter.
func (t *socketTable) sinceOutsideTraffic(limit time.Duration) time.Duration {
	for _, s := range t.byInode {
		if s.server == "" {
			continue
		}
		if info := s.info(); info.State == unix.BPF_TCP_ESTABLISHED {
			limit = min(limit, time.Duration(min(info.Last_data_sent, info.Last_data_recv))*time.Millisecond)
		}
	}
	return limit
}
