//go:build faketime && linux && !nonlinux

package faketime

import (
	"net"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// IsOutside reports whether a server's address belongs to another process.
func IsOutside(server net.Addr) bool {
	clock.Lock()
	defer clock.Unlock()
	clock.sockets.scan(len(clock.paces) > 0)
	tcp, ok := server.(*net.TCPAddr)
	return !ok || !clock.sockets.listensOn(tcp.AddrPort())
}

// NewMark returns the current moment.
func NewMark() Mark {
	clock.Lock()
	defer clock.Unlock()
	clock.sockets.scan(len(clock.paces) > 0) // the new test will reuse the descriptors that an earlier one has closed
	return clock.sockets.scans
}

// Unpaced returns a hint for a failed test, or "". It names the other processes to which this one was
// connected since the mark. It omits the connections that were used only while the clock was paced.
func (m Mark) Unpaced() string {
	servers := m.serversIn(clock.sockets.unpaced)
	if servers == "" {
		return ""
	}
	return "the test binary had its own connection to " + servers +
		"; the clock of the build tag faketime does not wait for another process there, so a timeout can expire early; " +
		"connect through package external, or remove the tag"
}

// RealTimers returns a hint for a wait that has expired, or "". It names the other processes to which
// this one was connected since the mark.
func (m Mark) RealTimers() string {
	servers := m.serversIn(clock.sockets.seen)
	if servers == "" {
		return ""
	}
	return "the timers of the server at " + servers + ", such as a Redis expiry or SQL's now(), stay in real time; " +
		"if the application waits for one, run this test without the build tag faketime"
}

// serversIn lists the servers that a map of the socket table has had since the mark.
func (m Mark) serversIn(latest map[string]Mark) string {
	clock.Lock()
	defer clock.Unlock()
	clock.sockets.scan(len(clock.paces) > 0)
	var servers []string
	for _, server := range sorted.Keys(latest) {
		if latest[server] > m {
			servers = append(servers, strconv.Quote(server))
		}
	}
	return strings.Join(servers, ", ")
}
