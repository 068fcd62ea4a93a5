//go:build long

package main

import (
	"bytes"
	"fmt"
	"runtime/debug"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

const storedRecordBytes = 1024

// storedBroker starts a broker with a data directory and a topic "t".
func storedBroker(b *testing.B, name, dir string, partitions int) (addr string, stop func()) {
	if name == "kfake" {
		c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.DataDir(dir), kfake.SeedTopics(int32(partitions), "t"))
		if err != nil {
			b.Fatal(err)
		}
		return c.ListenAddrs()[0], c.Close
	}
	k, err := fakekafka.New(fakekafka.DataDir(dir), fakekafka.Topic("t", partitions))
	if err != nil {
		b.Fatal(err)
	}
	return k.Bootstrap(), k.Close
}

// produceStored sends n records and waits for their acknowledgement, at most window at a time.
func produceStored(b *testing.B, addr string, n, window int) {
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.DefaultProduceTopic("t"), kgo.ProducerLinger(0),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.MaxBufferedRecords(window))
	if err != nil {
		b.Fatal(err)
	}
	defer cl.Close()
	value := bytes.Repeat([]byte("x"), storedRecordBytes)
	var first kgo.FirstErrPromise
	for range n {
		cl.Produce(b.Context(), kgo.SliceRecord(value), first.Promise())
	}
	if err := first.Err(); err != nil {
		b.Fatal(err)
	}
}

// BenchmarkDataDirProduce fills a new directory, one record at a time and in full batches.
func BenchmarkDataDirProduce(b *testing.B) {
	for _, load := range []struct{ records, window int }{{10_000, 1}, {256 << 10, 10_000}} {
		for _, name := range []string{"fakekafka", "kfake"} {
			b.Run(fmt.Sprintf("window=%d/%s", load.window, name), func(b *testing.B) {
				b.SetBytes(int64(load.records) * storedRecordBytes)
				for range b.N {
					b.StopTimer()
					addr, stop := storedBroker(b, name, b.TempDir(), 6)
					b.StartTimer()
					produceStored(b, addr, load.records, load.window)
					b.StopTimer()
					stop()
				}
			})
		}
	}
}

// BenchmarkDataDirReopen opens 1 GiB of records that are in the page cache.
func BenchmarkDataDirReopen(b *testing.B) {
	for _, partitions := range []int{1, 6} {
		b.Run(fmt.Sprintf("partitions=%d", partitions), func(b *testing.B) {
			dir := b.TempDir()
			addr, stop := storedBroker(b, "fakekafka", dir, partitions)
			produceStored(b, addr, 1<<30/storedRecordBytes, 10_000)
			for b.Loop() {
				b.StopTimer()
				stop()
				debug.FreeOSMemory() // a new process has no heap to reuse
				b.StartTimer()
				_, stop = storedBroker(b, "fakekafka", dir, partitions)
			}
			stop()
		})
	}
}
