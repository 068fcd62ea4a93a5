//go:build faketime

package tagged

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"syscall"
	"testing"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestLoopsOfRequestsMoveTheClock(t *testing.T) {
	k := fakekafka.Start(t)
	c, p := rawclient.Dial(t, k.Bootstrap(), "a"), idleProcess(k)
	for name, call := range map[string]func(){
		"metadata": func() { c.Do(kmsg.NewPtrMetadataRequest()) },
		"fetch":    func() { c.Do(&kmsg.FetchRequest{Version: 4}) },
		"step":     func() { p.Step("call", func() error { return nil }) },
	} {
		for range 1000 {
			began := time.Now()
			call()
			call()
			require.Positive(t, time.Since(began), name)
			require.Less(t, time.Since(began), 100*time.Millisecond, name)
		}
	}
}

func TestLargeTransfersReachNoTimeout(t *testing.T) {
	const size = 16 << 20
	k := fakekafka.Start(t, fakekafka.Config("message.max.bytes", fmt.Sprint(2*size)))
	for i := range 10 {
		topic := fmt.Sprint("large-", i)
		cl, err := kgo.NewClient(kgo.SeedBrokers(k.Bootstrap()), kgo.ConsumeTopics(topic), kgo.DefaultProduceTopic(topic), kgo.AllowAutoTopicCreation(),
			kgo.ProducerBatchMaxBytes(2*size), kgo.ProducerBatchCompression(kgo.NoCompression()))
		require.NoError(t, err)
		roundTrip := func(size int) time.Duration {
			began := time.Now()
			require.NoError(t, cl.ProduceSync(t.Context(), kgo.SliceRecord(make([]byte, size))).FirstErr())
			require.Len(t, cl.PollFetches(t.Context()).Records(), 1)
			return time.Since(began)
		}
		roundTrip(1)
		require.Less(t, roundTrip(size), 100*time.Millisecond)
		cl.Close()
		k.Topic(topic).Delete()
	}
}

// The kernel holds a corked write for 200 ms of real time.
func TestClockWaitsForTheKernel(t *testing.T) {
	k := fakekafka.Start(t)
	dialer := net.Dialer{Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			assert.NoError(t, syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_CORK, 1))
		})
	}}
	conn, err := dialer.Dial("tcp", k.Bootstrap())
	require.NoError(t, err)
	began := time.Now()
	rawclient.New(t, conn, "a").Do(kmsg.NewPtrMetadataRequest())
	require.LessOrEqual(t, time.Since(began), 1100*time.Millisecond)
}

func TestMoreProcessorsAreUndone(t *testing.T) {
	c := rawclient.Dial(t, fakekafka.Start(t).Bootstrap(), "a")
	runtime.GOMAXPROCS(16)
	c.Do(kmsg.NewPtrMetadataRequest())
	require.Equal(t, 1, runtime.GOMAXPROCS(16))
	time.Sleep(time.Second)
	require.Equal(t, 1, runtime.GOMAXPROCS(0))
}

// kafka-go finishes its fetch before it closes, and asks for a wait of 9 s.
func TestIdleClientFetchesRarelyAndStopsAtOnce(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	app := k.Go("a", func(ctx context.Context, p *fakekafka.Process) error {
		r := kafkago.NewReader(kafkago.ReaderConfig{Brokers: p.Addrs(), GroupID: "g", Topic: "orders"})
		defer r.Close()
		_, err := r.ReadMessage(ctx)
		return err
	})
	fetchesIn := func(d time.Duration) int {
		before := k.Requests(fakekafka.Fetch).Count()
		time.Sleep(d)
		return k.Requests(fakekafka.Fetch).Count() - before
	}
	time.Sleep(2 * time.Minute)
	require.InDelta(t, 5, fetchesIn(10*time.Second), 1)
	k.Group("g").Rebalance()
	require.GreaterOrEqual(t, fetchesIn(10*time.Second), 20)

	time.Sleep(2 * time.Minute)
	for fetchesIn(10*time.Millisecond) == 0 { // until a fetch has just begun
		continue
	}
	began := time.Now()
	app.Stop()
	require.Less(t, time.Since(began), time.Second)
}

// In real time, kafka-go turns a deadline in one second into a wait of 750 ms.
func TestKafkaGoWaitsWithADeadlineOfOneSecond(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	conn, err := kafkago.DialLeader(t.Context(), "tcp", k.Bootstrap(), "orders", 0)
	require.NoError(t, err)
	defer conn.Close()
	k.Topic("orders").Produce(fakekafka.V("first"))
	defer time.AfterFunc(700*time.Millisecond, func() { k.Topic("orders").Produce(fakekafka.V("second")) }).Stop()
	for _, want := range []string{"first", "second"} {
		conn.SetReadDeadline(time.Now().Add(time.Second))
		m, err := conn.ReadMessage(1 << 10)
		require.NoError(t, err)
		require.Equal(t, want, string(m.Value))
	}
}

func TestLoopOfEmptyFetchesSlowsDown(t *testing.T) {
	c, fetches := rawclient.Dial(t, fakekafka.Start(t).Bootstrap(), "a"), 0
	for began := time.Now(); time.Since(began) < time.Second; fetches++ {
		c.Do(&kmsg.FetchRequest{Version: 4})
	}
	require.Less(t, fetches, 300)
}

func TestServiceThatRaisesTheProcessors(t *testing.T) {
	s := service(copyRecord)
	start := s.Start
	s.Start = func(t testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
		runtime.GOMAXPROCS(16)
		return start(t, k, name)
	}
	servicetest.Run(t, s)
}

// A simple check for leaks sleeps for a round time, and counts the goroutines.
func TestClockAddsNoGoroutine(t *testing.T) {
	c := rawclient.Dial(t, fakekafka.Start(t).Bootstrap(), "a")
	for _, pause := range []time.Duration{10 * time.Millisecond, 500 * time.Millisecond} {
		c.Do(kmsg.NewPtrMetadataRequest())
		for range 10 {
			time.Sleep(pause)
			stacks := make([]byte, 1<<20)
			require.NotContains(t, string(stacks[:runtime.Stack(stacks, true)]), "internal/run/faketime.")
		}
	}
}
