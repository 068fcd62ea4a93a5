//go:build !linux || nonlinux

package ports

import (
	"errors"
	"io"
	"net"
	"net/netip"

	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

// CanHold reports whether the system can hold a port that refuses connections.
const CanHold = false

// listenExclusive needs no option, because no program holds a port without listening on it.
func listenExclusive(lc net.ListenConfig, addr string) (net.Listener, error) {
	return sockets.ListenWith(lc, addr)
}

func sharePort(*net.TCPListener) {}

// bindOnly is not supported, because not every system refuses connections to such a socket at once.
// macOS drops them.
func bindOnly(netip.AddrPort, bool) (io.Closer, error) { return nil, errors.ErrUnsupported }
