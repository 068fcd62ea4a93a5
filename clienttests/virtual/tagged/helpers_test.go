//go:build faketime

package tagged

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(16) // as a library for containers does
	m.Run()
}

type handler func(context.Context, *kgo.Client, *kgo.Record) error

func copyRecord(ctx context.Context, cl *kgo.Client, r *kgo.Record) error {
	return cl.ProduceSync(context.WithoutCancel(ctx), &kgo.Record{Topic: "copies", Value: r.Value}).FirstErr()
}

func consume(ctx context.Context, handle handler, opts ...kgo.Opt) error {
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders")}, opts...)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		for _, r := range cl.PollFetches(ctx).Records() {
			if err := handle(ctx, cl, r); err != nil {
				return err
			}
		}
	}
	return nil
}

func service(handle handler) servicetest.Service {
	return servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("orders", 2), fakekafka.Topic("copies", 1)},
		Group:   "g", In: "orders", Out: "copies",
		Start: func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
				return consume(ctx, handle, kgo.SeedBrokers(p.Bootstrap()))
			})
		},
		Input:  func(i int) fakekafka.Record { return fakekafka.V(fmt.Sprint(i)) },
		Output: func(i int) []fakekafka.Record { return []fakekafka.Record{fakekafka.V(fmt.Sprint(i))} },
	}
}

// idleProcess returns a process for the test's own calls.
func idleProcess(k *fakekafka.Cluster) *fakekafka.Process {
	return k.Go("a", func(ctx context.Context, _ *fakekafka.Process) error {
		<-ctx.Done()
		return nil
	}).Process()
}

func startChild(t *testing.T, cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
}

// startServer runs serve in another process, and returns its address.
func startServer(t *testing.T) string {
	defer faketime.Pace(time.Minute, nil)()
	cmd := exec.Command(os.Args[0], "-test.run=^TestSubject$")
	cmd.Env = []string{"VIRTUAL_SUBJECT=server"}
	stdout, err := cmd.StdoutPipe()
	require.NoError(t, err)
	startChild(t, cmd)
	var addr string
	_, err = fmt.Fscanln(stdout, &addr)
	require.NoError(t, err)
	return addr
}

// serve is an HTTP server in real time. Its responses have two parts, and a delay before each.
func serve(*testing.T) {
	const delay = 50 * time.Millisecond
	faketime.Pace(time.Hour, nil)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/hang" {
			select {}
		}
		time.Sleep(delay)
		w.(http.Flusher).Flush()
		time.Sleep(delay)
		io.WriteString(w, "done")
	}))
	fmt.Println(server.Listener.Addr())
	select {}
}

// startRedis returns the address of a new Redis server.
func startRedis(t *testing.T) string {
	testcache.Disable(t)
	defer faketime.Pace(time.Minute, nil)()
	l, err := net.Listen("tcp", "127.0.0.2:0") // no other test can take the port on this address
	require.NoError(t, err)
	l.Close()
	addr := l.Addr().(*net.TCPAddr)
	startChild(t, exec.Command("redis-server", "--bind", addr.IP.String(), "--port", strconv.Itoa(addr.Port), "--save", "", "--dir", t.TempDir()))
	require.Eventually(t, func() bool { return exchange(addr.String(), "PING\r\n", "PONG", timeout) == nil }, time.Minute, 10*time.Millisecond)
	return addr.String()
}

// timeout passes within a millisecond of real time, unless the clock waits for the server.
const timeout = 20 * time.Second

func request(path string) string { return "GET " + path + " HTTP/1.1\r\nHost: server\r\n\r\n" }

// exchange sends a request on a new connection, and reads until the response contains want.
func exchange(addr, request, want string, limit time.Duration) error {
	conn, err := net.DialTimeout("tcp", addr, limit)
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(limit))
	_, err = io.WriteString(conn, request)
	for response := new(strings.Builder); err == nil && !strings.Contains(response.String(), want); {
		_, err = io.CopyN(response, conn, 1)
	}
	return err
}
