//go:build faketime

package tagged

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
	"github.com/fakekafka/fakekafka/servicetest"
)

const limitReached = "the virtual clock stops following real time"

func proxy(t testing.TB, p *fakekafka.Process, server string) string {
	addr, err := external.Proxy(p, "server", server)
	require.NoError(t, err)
	return addr
}

func redisCommands(commands ...string) (text string) {
	for _, command := range commands {
		words := strings.Fields(command)
		text += fmt.Sprintf("*%d\r\n", len(words))
		for _, word := range words {
			text += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
		}
	}
	return text
}

func TestClockWaitsForAnotherProcess(t *testing.T) {
	server, redis := startServer(t), startRedis(t)
	const ping, popFor2s = "*1\r\n$4\r\nPING\r\n", "*3\r\n$5\r\nBLPOP\r\n$1\r\nq\r\n$1\r\n2\r\n"
	for name, call := range map[string]func(*fakekafka.Process) error{
		"Step": func(p *fakekafka.Process) error {
			return p.Step("call", func() error { return exchange(server, request("/"), "done", timeout) })
		},
		"RoundTripper": func(p *fakekafka.Process) error {
			client := http.Client{Transport: external.RoundTripper(p, "server", new(http.Transport)), Timeout: timeout}
			resp, err := client.Get("http://" + server)
			if err == nil {
				defer resp.Body.Close()
				_, err = io.ReadAll(resp.Body)
			}
			return err
		},
		"HTTP": func(p *fakekafka.Process) error { return exchange(proxy(t, p, server), request("/"), "done", timeout) },
		"Redis": func(p *fakekafka.Process) error {
			return exchange(proxy(t, p, redis), ping+popFor2s, "*-1\r\n", timeout)
		},
		"Redis with a push": func(p *fakekafka.Process) error {
			commands := redisCommands("HELLO 3", "SET k 1", "CLIENT TRACKING ON", "GET k", "SET k 2", "BLPOP q 0.3")
			return exchange(proxy(t, p, redis), commands, "\n_\r\n", timeout)
		},
		"Redis with subscriptions": func(p *fakekafka.Process) error {
			commands := redisCommands("HELLO 3", "SUBSCRIBE a b c", "PUBLISH a x", "UNSUBSCRIBE", "BLPOP q 0.3")
			return exchange(proxy(t, p, redis), commands, "\n_\r\n", timeout)
		},
		"unknown": func(p *fakekafka.Process) error {
			return exchange(proxy(t, p, redis), "ping\r\nblpop q 0.01\r\n", "*-1", timeout)
		},
	} {
		t.Run(name, func(t *testing.T) {
			tb := faketb.New(t)
			k := fakekafka.Start(tb)
			require.NoError(t, call(idleProcess(k)))
			time.Sleep(time.Hour)
			require.NotContains(t, k.Timeline(), limitReached)

			tb.Error("another cause")
			tb.End()
			require.NotContains(t, fmt.Sprint(tb.Logs()), "external", "the test already follows that advice")
		})
	}
}

func TestPacingEndsWithoutAResponse(t *testing.T) {
	server, k := startServer(t), fakekafka.Start(t)
	p := idleProcess(k)
	go p.Step("sleep", func() error {
		time.Sleep(time.Minute)
		return nil
	})
	require.ErrorIs(t, exchange(proxy(t, p, server), request("/hang"), "done", time.Hour), os.ErrDeadlineExceeded)
	require.Contains(t, k.Timeline(), limitReached+` after 5s, although process "a" still waits for "server"`)
	require.Contains(t, k.Timeline(), `although the step "sleep" of process "a" has not returned`)
}

// wakePoller does what the runtime does at random to interrupt its network poller.
func wakePoller(t *testing.T) {
	for fd := range 100 {
		if target, _ := os.Readlink(fmt.Sprint("/proc/self/fd/", fd)); target == "anon_inode:[eventfd]" {
			_, err := syscall.Write(fd, binary.NativeEndian.AppendUint64(nil, 1))
			require.NoError(t, err)
			return
		}
	}
	t.Fatal("the runtime has no eventfd")
}

func TestTrafficExtendsThePacingOfAStep(t *testing.T) {
	wakePoller(t)
	server, k := startServer(t), fakekafka.Start(t)
	require.NoError(t, idleProcess(k).Step("migrate", func() (err error) {
		for began := faketime.RealNow(); err == nil && faketime.RealSince(began) < faketime.PaceLimit+time.Second; {
			time.Sleep(800 * time.Millisecond) // without an open connection
			err = exchange(server, request("/"), "done", timeout)
		}
		return err
	}))
}

func TestInjectedStallIsNotPaced(t *testing.T) {
	server := startServer(t)
	var longest time.Duration
	explore.Run(t, explore.Scenario{Faults: []explore.Kind{explore.Stall}, StallLimit: time.Minute, MaxFaults: 1, Test: func(t testing.TB, k *fakekafka.Cluster) {
		began := time.Now()
		require.NoError(t, exchange(proxy(t, idleProcess(k), server), strings.Replace(request("/"), "GET", "POST", 1), "done", time.Hour))
		longest = max(longest, time.Since(began))
		require.NotContains(t, k.Timeline(), limitReached)
	}})
	require.Greater(t, longest, 2*faketime.PaceLimit)
}

func TestFailureNamesAnUnpacedConnection(t *testing.T) {
	server, tb := startServer(t), faketb.New(t)
	k := fakekafka.Start(tb)
	rawclient.Dial(t, k.Bootstrap(), "a")
	tb.Error(exchange(server, request("/hang"), "done", time.Second))
	tb.End()
	require.Contains(t, fmt.Sprint(tb.Logs()), fmt.Sprintf("its own connection to %q;", server))
}

func TestFunctionsOfAServiceArePaced(t *testing.T) {
	server := startServer(t)
	called := map[string]bool{}
	callOnce := func(t testing.TB, name string) {
		if !called[name] {
			called[name] = true
			call := func() { assert.NoError(t, exchange(server, request("/"), "done", timeout), name) }
			call()
			t.Cleanup(call)
		}
	}
	s := service(copyRecord)
	start := s.Start
	s.Reset = func(t testing.TB, _ *fakekafka.Cluster) { callOnce(t, "Reset") }
	s.Setup = func(t testing.TB, _ *fakekafka.Cluster, _ *servicetest.Service) { callOnce(t, "Setup") }
	s.Start = func(t testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
		callOnce(t, "Start")
		return start(t, k, name)
	}
	s.Stored = func(t testing.TB, _ *fakekafka.Cluster, _ int) (got, want int) {
		callOnce(t, "Stored")
		return 0, 0
	}
	servicetest.Run(t, s)
	require.Len(t, called, 4)
}

func TestPacedConnectionAboveAClosedDescriptorIsNotNamed(t *testing.T) {
	server, mark := startServer(t), faketime.NewMark()
	end := faketime.PaceCalls(nil)
	lower, err := os.Open(os.DevNull)
	require.NoError(t, err)
	rawclient.Dial(t, server, "a")
	lower.Close()
	end()
	require.Empty(t, mark.Unpaced())
}

// A service may use a pool that Setup has opened.
func TestConnectionIsNamedAfterItsFirstUnpacedRequest(t *testing.T) {
	server, mark := startServer(t), faketime.NewMark()
	end := faketime.PaceCalls(nil)
	conn, err := net.Dial("tcp", server)
	require.NoError(t, err)
	defer conn.Close()
	io.WriteString(conn, request("/"))
	end()
	time.Sleep(time.Second)
	require.Empty(t, mark.Unpaced())

	io.WriteString(conn, request("/"))
	time.Sleep(time.Second)
	conn.Close()
	require.Contains(t, mark.Unpaced(), server)
}

const realTimers = "such as a Redis expiry or SQL's now(), stay in real time"

func TestFailedWaitNamesTheTimersOfAServer(t *testing.T) {
	redis, k := startRedis(t), fakekafka.Start(t, fakekafka.Topic("out", 1))
	awaitRecord := func() string {
		return faketb.Run(t, func(tb testing.TB) { k.Topic("out").AwaitCount(tb, 1) })
	}
	p := idleProcess(k)
	require.NotContains(t, awaitRecord(), realTimers, "it has called nothing")
	require.NoError(t, exchange(proxy(t, p, redis), redisCommands("SET lock 1 EX 2"), "OK", timeout))
	require.Contains(t, awaitRecord(), fmt.Sprintf(`process "a" has called another system; the timers of the server at %q, %s`, redis, realTimers))

	k = fakekafka.Start(t, fakekafka.Topic("out", 1))
	require.NoError(t, idleProcess(k).Step("in this process", func() error { return nil }))
	require.NotContains(t, awaitRecord(), realTimers)
}
