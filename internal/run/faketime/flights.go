//go:build faketime && linux && !nonlinux

package faketime

import (
	"time"

	"golang.org/x/sys/unix"
)

// Linux delivers a small message within the sender's system call. A large one can wait for a timer of
// the kernel, such as that of a delayed acknowledgement, while both sides are blocked.

// largeTransfer is well below the initial window of a loopback connection.
const largeTransfer = 16 << 10

// NoteTransfer is called when n bytes are read from or written to a socket. If that is much, the clock
// waits for the bytes in flight at once, and not only after idleStep.
func NoteTransfer(n int) {
	if n < largeTransfer || InBubble() {
		return
	}
	clock.Lock()
	defer clock.Unlock()
	clock.flights.nextCheck, clock.flights.isAnnounced = time.Time{}, true
	tickSoon()
}

// NoteConnection is called for each connection that we accept. Its sockets may reuse the descriptors of
// closed ones, which only a scan notices.
func NoteConnection() {
	clock.Lock()
	defer clock.Unlock()
	clock.flights.isAnnounced = true
}

// flights follows the bytes that are between two sockets of this process.
type flights struct {
	nextCheck   time.Time // virtual
	isAnnounced bool      // the next check must scan

	position uint64        // of the backlog at the latest check
	since    time.Duration // the real time at which that last changed
}

// isUrgent reports whether the next tick must check, however soon it comes.
func (f *flights) isUrgent() bool { return f.nextCheck.IsZero() }

// check reports whether the clock must wait for the kernel.
func (f *flights) check(table *socketTable, now time.Duration) bool {
	if time.Now().Before(f.nextCheck) {
		return false
	}
	f.nextCheck = time.Now().Add(idleStep)
	if table.backlog() == (backlog{}) && !f.isAnnounced {
		return false
	}
	table.scan(len(clock.paces) > 0) // a descriptor may have been reused
	b := table.backlog()
	hasMoved := b.position != f.position
	if hasMoved || f.isAnnounced {
		f.position, f.since = b.position, now
	}
	f.isAnnounced = false
	isDue := b.isAwaited && now-f.since < PaceLimit // a firewall may drop the packets
	if !hasMoved && !isDue {
		return false
	}
	f.nextCheck = time.Time{}
	return true
}

// A backlog describes the sockets whose peers have written more than they have received.
type backlog struct {
	position uint64 // changes when one of them receives bytes
	// isAwaited means that one has nothing to read. A reader that leaves bytes unread waits for something
	// else, such as the end of a pause.
	isAwaited bool
}

func (t *socketTable) backlog() (b backlog) {
	for _, s := range t.byInode {
		if s.peer != nil && s.fd < s.peer.fd {
			ours, theirs := s.info(), s.peer.info()
			b.add(s, &ours, &theirs)
			b.add(s.peer, &theirs, &ours)
		}
	}
	return b
}

func (b *backlog) add(s *socket, own, sender *unix.TCPInfo) {
	isUndelivered := sender.Unacked > 0 && sender.Bytes_sent-sender.Bytes_retrans > own.Bytes_received
	if own.State != unix.BPF_TCP_ESTABLISHED || (sender.Notsent_bytes == 0 && !isUndelivered) {
		return
	}
	b.position += own.Bytes_received + 1
	unread, err := unix.IoctlGetInt(s.fd, unix.SIOCINQ)
	b.isAwaited = b.isAwaited || (err == nil && unread == 0)
}
