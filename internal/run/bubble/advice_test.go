package bubble

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAdviceOnBubbles(t *testing.T) {
	t.Parallel()
	socket, leftOpen, closed, foreign := echo(t, 0), echo(t, 0), echo(t, 0), make(chan int)
	web := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(web.Close)
	for advice, test := range map[string]func(t *testing.T, fixed bool){
		"replace the mutex with a channel of capacity 1": func(_ *testing.T, fixed bool) {
			var mu sync.Mutex
			lock, unlock := mu.Lock, mu.Unlock
			if token := make(chan int, 1); fixed {
				lock, unlock = func() { token <- 1 }, func() { <-token }
			}
			go func() { lock(); time.Sleep(time.Second); unlock() }()
			synctest.Wait()
			lock()
		},
		"Replace other sockets and pipes with net.Pipe": func(t *testing.T, fixed bool) {
			conn := socket
			if fixed {
				conn, _ = net.Pipe()
				t.Cleanup(func() { conn.Close() })
			}
			go io.Copy(io.Discard, conn)
			time.Sleep(time.Second)
		},
		"httptest.NewTestServer": func(t *testing.T, fixed bool) {
			client, url := &http.Client{Transport: new(http.Transport)}, web.URL
			if fixed {
				server := httptest.NewTestServer(t, http.NotFoundHandler())
				client, url = server.Client(), server.URL
			}
			if response, err := client.Get(url); err == nil {
				_, _ = io.Copy(io.Discard, response.Body) // the connection then stays open
				response.Body.Close()
			}
			time.Sleep(time.Second)
		},
		"Create channels, contexts, timers and clients inside": func(_ *testing.T, fixed bool) {
			done := foreign
			if fixed {
				done = make(chan int)
			}
			time.AfterFunc(time.Second, func() { close(done) })
			<-done
		},
		"Close what it left open": func(t *testing.T, fixed bool) {
			conn := leftOpen
			if fixed {
				conn = closed
				t.Cleanup(func() { conn.Close() })
			}
			go io.Copy(io.Discard, conn)
		},
		"stop every goroutine that the test starts": func(t *testing.T, fixed bool) {
			stop := make(chan int)
			if fixed {
				t.Cleanup(func() { close(stop) })
			}
			go func() { <-stop }()
		},
	} {
		t.Run(advice, func(t *testing.T) {
			t.Parallel()
			problem, _, _ := quick.run(t, func(t *testing.T) { test(t, false) }, noHolds)
			require.Contains(t, problem, advice)
			problem, passed, _ := defaultLimits.run(t, func(t *testing.T) { test(t, true) }, noHolds)
			require.Empty(t, problem)
			require.True(t, passed)
		})
	}
}
