package bubble

import (
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

var quick = limits{interval: 20 * time.Millisecond, clientLock: 40 * time.Millisecond, other: 100 * time.Millisecond, sharedLock: 200 * time.Millisecond}

// patient leaves a loaded machine a second to serve each wait.
var patient = limits{interval: 250 * time.Millisecond, clientLock: time.Second, other: time.Second, sharedLock: time.Second}

func noHolds() []string { return nil }

func TestActive(t *testing.T) {
	require.False(t, Active())
	require.Zero(t, Current())
	before := time.Now()
	var inside time.Time
	synctest.Test(t, func(t *testing.T) {
		require.True(t, Active())
		require.NotZero(t, Current())
		inside = faketime.RealNow()
	})
	require.WithinRange(t, inside, before.Add(-time.Second), time.Now().Add(time.Second))
}

type account struct{ mu sync.Mutex }

func (a *account) slowUpdate() {
	a.mu.Lock()
	defer a.mu.Unlock()
	time.Sleep(time.Second)
}

func (a *account) read() {
	a.mu.Lock()
	defer a.mu.Unlock()
}

// echo returns a real connection whose peer, outside any bubble, returns each byte after a delay.
func echo(t *testing.T, delay time.Duration) net.Conn {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { client.Close() })
	server, err := l.Accept()
	require.NoError(t, err)
	go func() {
		defer server.Close()
		for b := make([]byte, 1); ; {
			if _, err := server.Read(b); err != nil {
				return
			}
			time.Sleep(delay)
			_, _ = server.Write(b)
		}
	}()
	return client
}

func TestProblemsAreReported(t *testing.T) {
	t.Parallel()
	conn, foreign := echo(t, 0), make(chan int)
	for name, c := range map[string]struct {
		test func(*testing.T)
		want []string // in this order
	}{
		"mutex": {func(*testing.T) {
			var a account
			go a.slowUpdate()
			synctest.Wait()
			a.read()
		}, []string{"frozen", "waits for a lock", "(*account).read", "bubble_test.go:", "may be held by", "(*account).slowUpdate", "Unlock before the wait"}},
		"socket": {func(*testing.T) {
			go io.Copy(io.Discard, conn)
			time.Sleep(time.Second)
		}, []string{"frozen", "waits for a real socket", "created by bubble.TestProblemsAreReported", "The test is at", "k.DialContext"}},
		"foreign channel": {func(*testing.T) { <-foreign }, []string{"frozen", "from outside the bubble", "bubble_test.go:"}},
		"frozen after the end": {func(*testing.T) {
			go func() { <-foreign }()
		}, []string{"frozen", "cleanups have ended"}},
		"leftovers": {func(*testing.T) {
			for range 3 {
				go func() {
					for range time.Tick(time.Second) {
					}
				}()
			}
		}, []string{"still blocked", "(and 2 more)", "bubble_test.go:", "Close every client"}},
		"deadlock": {func(*testing.T) { <-make(chan int) }, []string{"deadlocked", "chan receive", "bubble_test.go:"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			problem, passed, _ := quick.run(t, c.test, noHolds)
			require.False(t, passed)
			t.Log(problem)
			rest := problem
			for _, want := range c.want {
				var found bool
				_, rest, found = strings.Cut(rest, want)
				require.True(t, found, want)
			}
		})
	}
}

func TestThawedBubbleCannotReportToEndedTest(t *testing.T) {
	t.Parallel()
	thaw, cleaned := make(chan struct{}), make(chan struct{})
	var id atomic.Uint64
	t.Run("frozen", func(t *testing.T) {
		problem, _, _ := quick.run(t, func(t *testing.T) {
			id.Store(uint64(Current()))
			t.Cleanup(func() { close(cleaned) })
			<-thaw
			panic("as t.Error does after its test has ended")
		}, noHolds)
		require.Contains(t, problem, "frozen")
	})
	close(thaw)
	<-cleaned
	require.Eventually(t, func() bool { return Inspect(ID(id.Load())).stalled() }, time.Minute, 10*time.Millisecond)
}

// It is not parallel, because the other tests' traces have another interval and would exclude its own.
func TestSlowBubblesAreNotReported(t *testing.T) {
	const slow = 2 * time.Second
	conn := echo(t, 20*time.Millisecond)
	for name, test := range map[string]func(*testing.T){
		"loop of short waits for a socket": func(t *testing.T) {
			b := make([]byte, 1)
			for end := faketime.RealNow().Add(slow); faketime.RealNow().Before(end); {
				_, _ = conn.Write(b)
				_, err := conn.Read(b)
				require.NoError(t, err)
			}
		},
		"computing under a contended lock": func(*testing.T) {
			var a account
			a.mu.Lock()
			go a.read()
			for end := faketime.RealNow().Add(slow / 4); faketime.RealNow().Before(end); {
			}
			a.mu.Unlock()
		},
	} {
		l := patient
		if strings.HasPrefix(name, "computing") {
			l = quick
		}
		problem, passed, _ := l.run(t, test, noHolds)
		require.Empty(t, problem, name)
		require.True(t, passed, name)
	}
}

// fake parses the dump of a goroutine in bubble 3.
func fake(t *testing.T, id int, state string, calls ...string) goroutine {
	text := fmt.Sprintf("goroutine %d [%s, synctest bubble 3]:", id, state)
	for _, call := range calls {
		text += "\n" + call + "(0xc000010000, {0x1, 0x2})\n\t/src/file.go:10 +0x1d"
	}
	g, ok := parseGoroutine(text)
	require.True(t, ok)
	return g
}

func TestRuntimeMarksKeepAGoroutineWaiting(t *testing.T) {
	t.Parallel()
	for state, want := range map[string]wait{
		"chan receive (leaked)": outside, "select (leaked) (scan)": outside, "chan send (durable) (leaked)": durable, "runnable (scan)": busy,
	} {
		require.Equal(t, want, fake(t, 1, state).wait(), state)
	}
}

func TestBusySocketFreezesOnlyAKafkaClient(t *testing.T) {
	t.Parallel()
	const clock, test, reader = 1, 2, 3
	const consumer = "github.com/twmb/franz-go/pkg/kgo.(*brokerCxn).readConn"
	for _, c := range []struct {
		call   string
		ran    map[uint64]bool
		frozen bool
	}{
		{consumer, map[uint64]bool{reader: true}, true},
		{consumer, map[uint64]bool{reader: true, test: true}, false},
		{consumer, map[uint64]bool{reader: true, clock: true}, false},
		{"billing.load", map[uint64]bool{reader: true}, false},
		{"billing.load", nil, true},
	} {
		s := snapshotOf(3, []goroutine{
			fake(t, clock, "synctest.Run (durable)", "internal/synctest.Run"),
			fake(t, test, "sleep (durable)", "time.Sleep", "testing.tRunner"),
			fake(t, reader, "IO wait", "net.(*conn).Read", c.call),
		})
		w := watcher{limits: defaultLimits, last: s}
		for range 4 {
			require.Zero(t, w.observe(s, c.ran))
		}
		require.Equal(t, c.frozen, w.observe(s, c.ran) > 0, c)
	}
}

func TestReportNamesPausesOnlyIfALockBlocks(t *testing.T) {
	t.Parallel()
	report := func(state string, calls ...string) string {
		return snapshotOf(3, []goroutine{fake(t, 7, state, calls...)}).frozenReport(time.Second, []string{"the pause of w2"})
	}
	require.Contains(t, report("sync.Mutex.Lock", "sync.(*Mutex).Lock", "github.com/IBM/sarama.(*Broker).sendAndReceive"),
		"the pause of w2. Call Resume or Release")
	require.NotContains(t, report("IO wait", "net.(*conn).Read"), "w2")
}

func TestAdviceAndLimitDependOnTheCaller(t *testing.T) {
	t.Parallel()
	const mutex, read = "sync.(*Mutex).Lock", "net.(*conn).Read"
	for _, c := range []struct {
		state string
		calls []string
		want  string
		limit time.Duration
	}{
		{"sync.Mutex.Lock", []string{mutex, "github.com/twmb/franz-go/pkg/kgo.(*Client).EndTransaction"}, "-tags synctests", 2 * time.Second},
		{"sync.Mutex.Lock, 3 minutes", []string{mutex, "github.com/IBM/sarama.(*Broker).sendAndReceive"}, "saramatest.Configure", 2 * time.Second},
		{"IO wait", []string{read, "github.com/Shopify/sarama.(*Broker).readFull"}, "Shopify/sarama has no adapter", 5 * time.Second},
		{"sync.RWMutex.RLock", []string{mutex, "billing.onRevoke", "github.com/twmb/franz-go/pkg/kgo.(*groupConsumer).revoke"}, "Unlock before", 5 * time.Second},
		{"IO wait", []string{read, "github.com/segmentio/kafka-go.(*Conn).waitResponse"}, "kafkagotest", 5 * time.Second},
		{"IO wait", []string{read, "example.com/driver.recv", "database/sql.(*DB).Query"}, "database", 5 * time.Second},
		{"IO wait", []string{read, "billing.onRevoke", "github.com/twmb/franz-go/pkg/kgo.(*groupConsumer).revoke"}, "other sockets", 5 * time.Second},
		{"IO wait", []string{read, "net/http.(*persistConn).readLoop"}, "HTTP", 5 * time.Second},
		{"chan receive", []string{"github.com/rcrowley/go-metrics.(*meterArbiter).tick"}, "UseNilMetrics", 2 * time.Second},
		{"chan receive", []string{"github.com/rcrowley/go-metrics.(*meterArbiter).tick"}, "With IBM/sarama", 2 * time.Second}, // Shopify/sarama has it too
	} {
		g := fake(t, 7, c.state, c.calls...)
		s := snapshotOf(3, []goroutine{g})
		require.Contains(t, s.frozenReport(time.Second, nil), c.want)
		require.Equal(t, c.limit, defaultLimits.of(s), c.want)

		if c.want == "Unlock before" {
			s = snapshotOf(3, []goroutine{g, {id: 8, state: "running"}})
			require.Equal(t, 15*time.Second, defaultLimits.of(s), "the holder may be running")
		}
	}
}
