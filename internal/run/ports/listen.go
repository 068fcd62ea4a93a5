package ports

import (
	"net"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

// maxCandidates limits the ports that one call tries, in case other sockets have most of them.
const maxCandidates = 100

// program is shared by all clusters, because clients are too.
var program history

// Listen returns a *net.TCPListener. For port 0, it chooses a port that this program has not used.
// If there is none, it takes the free port that was chosen longest ago.
func Listen(addr string) (net.Listener, error) { return ListenWith(net.ListenConfig{}, addr) }

// ListenWith is Listen with a configuration. It disables multipath TCP, which no client uses and
// which slows every start and every connection.
func ListenWith(lc net.ListenConfig, addr string) (net.Listener, error) {
	lc.SetMultipathTCP(false)
	host, port, err := net.SplitHostPort(addr)
	if isFixed := err != nil || strings.TrimLeft(port, "0") != ""; isFixed {
		l, err := sockets.ListenWith(lc, addr)
		if err == nil {
			program.exclude(portOf(l))
		}
		return l, err
	}
	return choose(&program, func(port int32, exclusive bool) (net.Listener, error) {
		addr := net.JoinHostPort(host, strconv.Itoa(int(port)))
		if exclusive {
			return listenExclusive(lc, addr)
		}
		return sockets.ListenWith(lc, addr)
	})
}

// choose asks the system for a port, and looks for another if the history has that one. With
// exclusive, listen must not take a port that a Keeper holds, in this or in another program.
func choose(h *history, listen func(port int32, exclusive bool) (net.Listener, error)) (net.Listener, error) {
	offer, err := listen(0, false)
	hasOffer := err == nil
	if hasOffer && h.claim(portOf(offer)) {
		return offer, nil
	}
	if !hasOffer && !sockets.InUse(err) {
		return nil, err
	}
	// Asking again would not be enough: Linux offers a Go listener only a quarter of its range.
	for range maxCandidates {
		port, ok := h.next()
		if !ok || (hasOffer && port == portOf(offer)) {
			break
		}
		// Without an offer, every port has a socket. A port that is only held, or that has only closed
		// connections, is then better than an error.
		if l, err := listen(port, hasOffer); err == nil {
			if hasOffer {
				offer.Close()
			}
			return l, nil
		}
	}
	return offer, err
}

func portOf(l net.Listener) int32 { return int32(l.Addr().(*net.TCPAddr).Port) }
