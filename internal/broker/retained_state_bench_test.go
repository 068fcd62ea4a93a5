package broker_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// BenchmarkRetainedState measures the bytes that each short-lived client leaves behind, after the
// state that Kafka keeps for days has expired:
//
//	go test ./internal/broker -run - -bench RetainedState -benchtime 1x
//
// A warm-up fills the bounded lists, such as the request log, and grows the maps.
func BenchmarkRetainedState(b *testing.B) {
	const clients = 3000
	for _, name := range sorted.Keys(workloads) {
		b.Run(name, func(b *testing.B) {
			c := startForWorkloads(b, 1<<20, nil)
			fillBounded(b, c)
			count := 0
			runClients := func() {
				for range clients {
					workloads[name](newShortLivedClient(b, c, &count))
				}
			}
			runClients()
			before := retainedHeap(b, c)
			for b.Loop() {
				runClients()
			}
			b.StopTimer()
			b.ReportMetric(float64(retainedHeap(b, c)-before)/float64(b.N*clients), "B-retained/client")
		})
	}
}

// BenchmarkMixedWorkload reports the live heap after 1,000, 5,000 and 10,000 cycles. It is the step
// "memory" of .ci/soak.
//
// A cycle runs each workload once and skips a minute. Records, offsets and IDs expire after an hour,
// so the state that Kafka keeps too is constant. The first half fills the large lists that have a
// limit. The benchmark fails if the second half adds 3 MiB, which is 13 bytes for each client.
func BenchmarkMixedWorkload(b *testing.B) {
	const hour = "3600000"
	for b.Loop() {
		c := startForWorkloads(b, 16<<20, map[string]string{
			"log.retention.ms": hour, "log.roll.ms": "600000", "offsets.retention.minutes": "60",
			"producer.id.expiration.ms": hour, "transactional.id.expiration.ms": hour,
		})
		clients, cycles := 0, 0
		heapAt := func(n int) float64 {
			for ; cycles < n; cycles++ {
				runCycle(b, c, &clients)
			}
			compactInternalTopics(b, c)
			mib := float64(liveHeap()) / (1 << 20)
			b.ReportMetric(mib, fmt.Sprintf("MiB-at-%d", n))
			return mib
		}
		first, half, last := heapAt(1000), heapAt(5000), heapAt(10_000)
		require.Less(b, last-half, 3.0, "the live heap was %.1f, %.1f and %.1f MiB", first, half, last)
	}
}

// fillBounded fills the structures that remember the last few thousand clients.
func fillBounded(b *testing.B, c *broker.Cluster) {
	l := newShortLivedClient(b, c, new(int))
	for i := range 40_000 {
		l.ClientID = fmt.Sprintf("earlier-%06d", i)
		fetch := brokertest.FetchRequest("steady", 0, 0)
		fetch.SessionEpoch = 0
		l.Do(fetch)
	}
	l.Close()
}

// retainedHeap expires everything that can expire, and returns the heap size without the event
// history.
func retainedHeap(b *testing.B, c *broker.Cluster) int64 {
	for range 2 { // the second round removes what the first marked for deletion
		require.NoError(b, c.FastForward(8*24*time.Hour, time.Second, nil))
		compactInternalTopics(b, c)
	}
	c.Loop.Inspect(func() { c.Journal.ClearHistory() })
	return liveHeap()
}

func compactInternalTopics(b *testing.B, c *broker.Cluster) {
	for _, topic := range []string{protocol.OffsetsTopic, protocol.TransactionsTopic} {
		require.NoError(b, c.Meta.CompactTopic(topic))
	}
}

func liveHeap() int64 {
	for range 3 {
		runtime.GC()
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
