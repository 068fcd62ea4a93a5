package external_test

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// sink starts a server that never responds. received waits for the end of its first connection.
func sink(t testing.TB) (addr string, received func() (string, error)) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	require.NoError(t, listener.SetDeadline(time.Now().Add(20*time.Second)))
	var data []byte
	done := make(chan error, 1)
	go func() {
		conn, err := listener.Accept()
		if err == nil {
			defer conn.Close()
			data, err = io.ReadAll(conn)
		}
		done <- err
	}()
	return listener.Addr().String(), func() (string, error) {
		err := <-done
		return string(data), err
	}
}

// job returns a function for Cluster.Go that connects through a proxy, calls work and exits.
func job(t testing.TB, server string, work func(*fakekafka.Process, net.Conn)) func(context.Context, *fakekafka.Process) error {
	return func(_ context.Context, p *fakekafka.Process) error {
		addr, err := external.Proxy(p, "db", server)
		if err != nil {
			return err
		}
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			return err
		}
		t.Cleanup(func() { conn.Close() })
		work(p, conn)
		return nil
	}
}

func TestProxyDeliversWhatWasWrittenBeforeAnExit(t *testing.T) {
	large := strings.Repeat("x", 4<<20)
	for name, c := range map[string]struct {
		text   string
		closes bool
	}{
		"closed":            {"orders 1\n", true},
		"left open":         {"orders 1\n", false},
		"a named step":      {redisSet, true},
		"large":             {large, true},
		"large, still open": {large, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			addr, received := sink(t)
			fakekafka.Start(t).Go("job", job(t, addr, func(p *fakekafka.Process, conn net.Conn) {
				context.AfterFunc(p.Context(), func() { _, _ = io.WriteString(conn, "after the exit") })
				assert.NoError(t, errOf(io.WriteString(conn, c.text)))
				if c.closes {
					conn.Close()
				}
			})).AwaitExit(t)
			got, err := received()
			require.NoError(t, err)
			require.Equal(t, len(c.text), len(got))
		})
	}
}

func TestProxyDeliversAnUndecidedStepAtAnExitButNotAtACrash(t *testing.T) {
	for _, crashes := range []bool{false, true} {
		h, reached := start(t), make(chan struct{})
		h.inject("db SET", func(fn func() error) error {
			close(reached)
			<-h.p.Context().Done()
			return fn()
		})
		client, server := connect(t, h)
		send(t, client, redisSet)
		<-reached
		send(t, client, redisPing)
		if crashes {
			h.app.Crash()
			requireCut(t, client, server)
			continue
		}
		require.NoError(t, h.app.Stop())
		got, err := io.ReadAll(server)
		require.NoError(t, err)
		require.Equal(t, redisSet+redisPing, string(got))
		requireCut(t, client)
	}
}

// fill writes to a connection until its buffers are full, and returns the number of bytes.
func fill(t *testing.T, conn net.Conn) (written int) {
	require.NoError(t, conn.SetWriteDeadline(time.Now().Add(100*time.Millisecond)))
	for block := make([]byte, 1<<20); ; {
		n, err := conn.Write(block)
		if written += n; err != nil {
			return written
		}
	}
}

func TestProxyLetsAProcessExitAlthoughItsServerDoesNotRead(t *testing.T) {
	long.Only(t)
	t.Parallel()
	h := start(t, fakekafka.WaitLimit(5*time.Second))
	client, _ := connect(t, h)
	fill(t, client)
	require.NoError(t, h.app.Stop())
}

func TestProxyDeliversToAServerThatIsBusyAtTheExit(t *testing.T) {
	long.Only(t)
	t.Parallel()
	h := start(t)
	client, server := connect(t, h)
	written := fill(t, client)
	stopped := make(chan error)
	go func() { stopped <- h.app.Stop() }()
	time.Sleep(1200 * time.Millisecond)
	read, err := io.Copy(io.Discard, server)
	assert.NoError(t, err)
	assert.EqualValues(t, written, read)
	require.NoError(t, <-stopped)
}

// A search must find a service that stops without waiting for its write.
func TestProxyLosesAHeldRequestAtAnExit(t *testing.T) {
	runs := 0
	explore.Replay(t, explore.Scenario{Delay: time.Minute, Test: func(t testing.TB, k *fakekafka.Cluster) {
		runs++
		addr, received := sink(t)
		k.Go("job", func(ctx context.Context, p *fakekafka.Process) error {
			if p.Incarnation() > 1 {
				return nil
			}
			return job(t, addr, func(_ *fakekafka.Process, conn net.Conn) {
				assert.NoError(t, errOf(io.WriteString(conn, redisSet)))
				if runs > 1 {
					<-ctx.Done()
					return
				}
				assert.NoError(t, conn.(*net.TCPConn).CloseWrite())
				assert.NoError(t, errOf(io.ReadAll(conn)))
			})(ctx, p)
		}).AwaitExit(t)
		got, _ := received()
		require.Equal(t, runs > 1, got == "")
	}}, "restart:job/External/db+SET#1")
}
