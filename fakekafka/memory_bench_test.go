package fakekafka_test

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// BenchmarkMemory reports the memory of a cluster after it has repeated one operation. Run each
// case in a process of its own: reserved-MiB is the most that the process ever took from the system.
func BenchmarkMemory(b *testing.B) {
	for _, c := range []struct {
		name     string
		protocol fk.Protocol
		commits  bool
	}{{"commits", fk.Classic, true}, {"classic-rebalances", fk.Classic, false}, {"consumer-rebalances", fk.Consumer, false}} {
		b.Run(c.name, func(b *testing.B) {
			k, err := fk.New(fk.Topic("t", 12), fk.ManualClock(time.Now()))
			require.NoError(b, err)
			defer k.Close()
			spec := fk.Member{Topics: []string{"t"}, Protocol: c.protocol}
			m := k.Join("g", spec)
			if !c.commits {
				k.Join("g", spec) // stays while m leaves and returns
			}
			for i := int64(0); b.Loop(); i++ {
				if c.commits {
					require.Zero(b, m.Commit("t", int32(i%12), i))
				} else {
					require.Zero(b, m.Leave())
					require.NoError(b, m.ComeBack())
				}
			}
			var stats runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&stats)
			b.ReportMetric(float64(stats.HeapAlloc>>20), "live-MiB")
			b.ReportMetric(float64(stats.Sys>>20), "reserved-MiB")
		})
	}
}

// BenchmarkProduceMillion appends a million records of 1 kB in one call.
func BenchmarkProduceMillion(b *testing.B) {
	records := slices.Repeat([]fk.Record{fk.V(strings.Repeat("x", 1000))}, 1_000_000)
	for b.Loop() {
		k, err := fk.New(fk.Topic("t", 1))
		require.NoError(b, err)
		require.NoError(b, k.Topic("t").Produce(records...))
		require.EqualValues(b, len(records), k.Topic("t").EndOffset(0))
		k.Close()
	}
}
