//go:build faketime && linux && !nonlinux

package faketime

import (
	"net"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/sorted"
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
	clock.Lock()
	defer clock.Unlock()
	clock.sockets.scan(len(clock.paces) > 0)
	var servers []string
	for _, server := range sorted.Keys(clock.sockets.unpaced) {
		if clock.sockets.unpaced[server] > m {
			servers = append(servers, strconv.Quote(server))
		}
	}
	if len(servers) == 0 {
		return ""
	}
	return "the test binary had its own connection to " + strings.Join(servers, ", ") +
		"; the clock of the build tag faketime does not wait for another process there, so a timeout can expire early; " +
		"connect through package external, or remove the tag"
}
