package web

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

// killableDialer returns a client's option, and a function that closes its connections for good.
func killableDialer(t *testing.T) (_ kgo.Opt, kill func()) {
	var mu sync.Mutex
	var conns []net.Conn
	alive, cancel := context.WithCancel(t.Context())
	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		mu.Lock()
		defer mu.Unlock()
		conn, err := new(net.Dialer).DialContext(alive, network, address)
		if err == nil {
			conns = append(conns, conn)
		}
		return conn, err
	}
	return kgo.Dialer(dial), func() {
		cancel()
		mu.Lock()
		defer mu.Unlock()
		for _, conn := range conns {
			conn.Close()
		}
	}
}

func TestPageShowsKilledWorkerAndSkippedTime(t *testing.T) {
	b := start(t, "-topic", "orders:2")
	dialer, kill := killableDialer(t)
	b.consume("billing", "a", dialer, kgo.SessionTimeout(30*time.Minute), kgo.RebalanceTimeout(time.Hour))
	b.awaitStable("billing", 1)
	p := open(t, b.pageURL)
	p.awaitOwners("a")
	require.NotContains(t, eval[string](p, "document.body.innerText"), "skipped")

	kill()
	b.post("clock/fast-forward", `{"duration":"1m"}`)
	p.awaitOwners()
	p.hover(0.99, 0.5)
	p.awaitText("Unread", " skipped): the owner's process has ended or has no connection")

	b.consume("billing", "b", kgo.RebalanceTimeout(time.Hour))
	p.awaitText("in progress")
	b.post("clock/fast-forward", `{"duration":"31m"}`)
	p.awaitOwners("b")
	p.await(`[...document.querySelectorAll("td")].some((cell) => cell.textContent.endsWith(" min skipped)"))`)
	p.hover(0.5, 0.5)
	p.screenshot("killed")
}
