//go:build long || e2e

package cli

import (
	"context"
	"net"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

// killAndRestart ends a member's connections without a LeaveGroup, and returns its successor.
func killAndRestart(t *testing.T, p *process) *kgo.Client {
	alive, kill := context.WithCancel(t.Context())
	defer kill()
	dial := func(_ context.Context, network, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(alive, network, addr)
		if err == nil {
			context.AfterFunc(alive, func() { conn.Close() })
		}
		return conn, err
	}
	require.NoError(t, produce(t, p.client(), "orders", "one"))
	consumeUntil(t, p.client(member("worker", "billing", "orders", kgo.Dialer(dial), kgo.WithContext(alive))...), "one")
	kill()
	return p.client(member("worker", "billing", "orders", kgo.WithContext(t.Context()))...)
}

func TestLogExplainsTheWaitForAKilledWorker(t *testing.T) {
	t.Parallel()
	p := start(t, "-topic", "orders")
	killAndRestart(t, p)
	p.await("WARN", `group "billing" waits for member worker`, "45s", "-fast-restart")
}

func TestFastRestartSkipsTheWaitForAKilledWorker(t *testing.T) {
	t.Parallel()
	p := start(t, "-topic", "orders", "-fast-restart")
	consumeUntil(t, killAndRestart(t, p), "one")
	p.await("group billing: worker", "evicted", "-fast-restart")
}
