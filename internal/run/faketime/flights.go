//go:build faketime && linux && !nonlinux

package faketime

import "time"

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

	received uint64        // by the sockets that were waiting at the latest check
	since    time.Duration // the real time at which that last changed
}

// check reports whether the clock must wait for the kernel.
func (f *flights) check(table *socketTable, now time.Duration) bool {
	if time.Now().Before(f.nextCheck) {
		return false
	}
	f.nextCheck = time.Now().Add(idleStep)
	if _, isSuspected := table.inFlight(); !isSuspected && !f.isAnnounced {
		return false
	}
	table.scan(len(clock.paces) > 0) // a descriptor may have been reused
	received, isInFlight := table.inFlight()
	if received != f.received || f.isAnnounced {
		f.received, f.since = received, now
	}
	f.isAnnounced = false
	if !isInFlight || now-f.since > PaceLimit { // a firewall may drop the packets
		return false
	}
	f.nextCheck = time.Time{}
	return true
}
