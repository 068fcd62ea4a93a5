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
	"github.com/fakekafka/fakekafka/internal/sorted"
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

// BenchmarkMixedWorkload compares the live heap after some cycles with that after ten times as many.
// It fails if the heap has grown by more than a fifth. .ci/soak runs it:
//
//	go test ./internal/broker -run - -bench MixedWorkload -benchtime 1x
//
// A cycle runs each workload once and skips a minute. Records, offsets and IDs expire after an hour,
// so the state that Kafka keeps too is constant. The first cycles fill every list that has a limit.
func BenchmarkMixedWorkload(b *testing.B) {
	const cycles, hour = 1200, "3600000"
	for b.Loop() {
		c := startForWorkloads(b, 16<<20, map[string]string{
			"log.retention.ms": hour, "log.roll.ms": "600000", "offsets.retention.minutes": "60",
			"producer.id.expiration.ms": hour, "transactional.id.expiration.ms": hour,
		})
		count := 0
		heapAfter := func(n int) float64 {
			for range n {
				runCycle(b, c, &count)
			}
			return float64(liveHeap()) / (1 << 20)
		}
		first := heapAfter(cycles)
		last := heapAfter(9 * cycles)
		b.ReportMetric(first, "MiB-at-1x")
		b.ReportMetric(last, "MiB-at-10x")
		require.Less(b, last, 1.2*first, "MiB of live heap")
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
		for _, topic := range []string{protocol.OffsetsTopic, protocol.TransactionsTopic} {
			require.NoError(b, c.Meta.CompactTopic(topic))
		}
	}
	c.Loop.Inspect(func() { c.Journal.ClearHistory() })
	return liveHeap()
}

func liveHeap() int64 {
	for range 3 {
		runtime.GC()
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
