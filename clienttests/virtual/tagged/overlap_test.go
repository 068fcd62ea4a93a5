//go:build faketime

package tagged

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// The tests of this file share one connection of kafka-go between goroutines. They fail by hanging in
// its function waitResponse, which the watchdog then names.

var overlapSeeds = flag.Int("overlap-seeds", 3, "the number of random workloads for each network and delay")

// hidingListener returns connections that are not sockets to the broker.
type hidingListener struct{ net.Listener }

func (l hidingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return struct{ net.Conn }{conn}, err
}

var networks = map[string][]fakekafka.Option{
	"TCP":    nil,
	"TLS":    {fakekafka.TLS(nil)},
	"memory": {fakekafka.InMemoryNetwork()},
	"ListenFunc": {fakekafka.ListenFunc(func(network, address string) (net.Listener, error) {
		l, err := net.Listen(network, address)
		return hidingListener{l}, err
	})},
}

// delays slow the responses to an API by about d.
var delays = map[string]func(k *fakekafka.Cluster, api fakekafka.API, d time.Duration){
	"none":    func(*fakekafka.Cluster, fakekafka.API, time.Duration) {},
	"Delay":   func(k *fakekafka.Cluster, api fakekafka.API, d time.Duration) { k.On(api).Optional().Delay(d) },
	"Latency": func(k *fakekafka.Cluster, _ fakekafka.API, d time.Duration) { k.Broker(1).Latency(d) },
	"Bandwidth": func(k *fakekafka.Cluster, _ fakekafka.API, d time.Duration) {
		k.Broker(1).Bandwidth(int64(100 * time.Second / d))
	},
	"Hold": func(k *fakekafka.Cluster, api fakekafka.API, d time.Duration) {
		time.AfterFunc(d, k.On(api).Optional().Hold().Release)
	},
	"HoldReply": func(k *fakekafka.Cluster, api fakekafka.API, d time.Duration) {
		time.AfterFunc(d, k.On(api).Optional().HoldReply().Release)
	},
}

// An overlapRun is one random workload.
type overlapRun struct {
	*rand.Rand
	k      *fakekafka.Cluster
	dialer *kafkago.Dialer
	slow   func(fakekafka.API)
}

// duration returns one of a few round values, so that timers are often due together.
func (r overlapRun) duration() time.Duration {
	return []time.Duration{100, 200, 300, 1000, 1100, 5000, 10_000, 30_000}[r.IntN(8)] * time.Microsecond
}

// repeat calls fn 30 times on each of several goroutines, of which some never pause.
func (r overlapRun) repeat(fn func(worker int)) {
	var wg sync.WaitGroup
	for worker := range 2 + r.IntN(7) {
		pause := time.Duration(r.IntN(2)) * r.duration()
		wg.Go(func() {
			for range 30 {
				fn(worker)
				time.Sleep(pause)
			}
		})
	}
	wg.Wait()
}

func forEachOverlapRun(t *testing.T, test func(*testing.T, overlapRun)) {
	for network, options := range networks {
		for name, delay := range delays {
			for seed := range uint64(*overlapSeeds) {
				t.Run(fmt.Sprint(network, "/", name, "/", seed), func(t *testing.T) {
					k := fakekafka.Start(t, append(options, fakekafka.Topic("orders", 8), fakekafka.WaitLimit(time.Hour))...)
					r := overlapRun{Rand: rand.New(rand.NewPCG(seed, 0)), k: k, dialer: &kafkago.Dialer{ClientID: "a", DialFunc: k.DialContext}}
					r.slow = func(api fakekafka.API) { delay(k, api, r.duration()) }
					if network == "TLS" {
						r.dialer.TLS = k.ClientTLS()
					}
					test(t, r)
				})
			}
		}
	}
}

func TestOverlappingRequestsOfAReader(t *testing.T) {
	forEachOverlapRun(t, func(t *testing.T, r overlapRun) {
		reader := kafkago.NewReader(kafkago.ReaderConfig{
			Brokers: r.k.Addrs(), Dialer: r.dialer, GroupID: "g", Topic: "orders", MaxWait: 2 * time.Second,
			HeartbeatInterval: r.duration(), CommitInterval: time.Duration(r.IntN(2)) * r.duration(),
			WatchPartitionChanges: true, PartitionWatchInterval: r.duration(),
		})
		defer reader.Close()
		r.k.Group("g").AwaitStable(t, 1)
		r.k.Topic("orders").Produce(make([]fakekafka.Record, 100)...)
		for i := range 100 {
			if i == 10 {
				r.slow([]fakekafka.API{fakekafka.OffsetCommit, fakekafka.Heartbeat, fakekafka.Metadata}[r.IntN(3)])
			}
			_, err := reader.ReadMessage(t.Context())
			require.NoError(t, err)
			time.Sleep(time.Duration(r.IntN(2)) * time.Millisecond)
		}
		r.k.Group("g").AwaitLag(t, 0)
	})
}

func TestOverlappingCommitsOfAGeneration(t *testing.T) {
	forEachOverlapRun(t, func(t *testing.T, r overlapRun) {
		group, err := kafkago.NewConsumerGroup(kafkago.ConsumerGroupConfig{
			Brokers: r.k.Addrs(), Dialer: r.dialer, ID: "g", Topics: []string{"orders"}, HeartbeatInterval: r.duration(),
		})
		require.NoError(t, err)
		defer group.Close()
		generation, err := group.Next(context.Background())
		require.NoError(t, err)
		r.slow(fakekafka.OffsetCommit)
		r.repeat(func(partition int) {
			assert.NoError(t, generation.CommitOffsets(map[string]map[int]int64{"orders": {partition: 7}}))
		})
		r.k.Group("g").RequireCommitted(t, "orders", 1, 7)
	})
}

func TestOverlappingCallsOfAConn(t *testing.T) {
	forEachOverlapRun(t, func(t *testing.T, r overlapRun) {
		conn, err := r.dialer.DialLeader(t.Context(), "tcp", r.k.Bootstrap(), "orders", 0)
		require.NoError(t, err)
		defer conn.Close()
		r.k.Topic("orders").Produce(slices.Repeat([]fakekafka.Record{fakekafka.V("x").On(0)}, 30)...) // no fetch is empty
		r.slow([]fakekafka.API{fakekafka.Produce, fakekafka.Fetch, fakekafka.ListOffsets}[r.IntN(3)])
		r.repeat(func(worker int) {
			var err error
			switch worker {
			case 1:
				_, err = conn.ReadMessage(1 << 10)
			case 2:
				_, err = conn.ReadLastOffset()
			case 3:
				_, err = conn.ReadPartitions()
			case 4:
				_, err = conn.ApiVersions()
			default:
				_, err = conn.WriteMessages(kafkago.Message{Value: []byte("x")})
			}
			assert.NoError(t, err)
		})
	})
}

func TestRequestsOfKafkaGoThatDoNotOverlapStayQuick(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	conn, err := kafkago.DialLeader(t.Context(), "tcp", k.Bootstrap(), "orders", 0)
	require.NoError(t, err)
	defer conn.Close()
	began := time.Now()
	for range 1000 {
		_, err := conn.ReadLastOffset()
		require.NoError(t, err)
	}
	require.Less(t, time.Since(began), 120*time.Millisecond)
}
