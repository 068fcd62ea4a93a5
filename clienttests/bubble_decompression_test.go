package clienttests

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// The adapter's own tests cannot name this option, because they also run with franz-go 1.19.
func TestAdapterKeepsTheDecompressionLimit(t *testing.T) {
	t.Parallel()
	const size = 500_000
	for name, codec := range map[string]kgo.CompressionCodec{
		"gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
	} {
		test := func(t *testing.T, k *fakekafka.Cluster) {
			shared := kgotest.Opts(k, "app")
			connect := func(opts ...kgo.Opt) *kgo.Client {
				cl, err := kgo.NewClient(append(shared, opts...)...)
				require.NoError(t, err)
				t.Cleanup(cl.Close)
				return cl
			}
			strict := connect(kgo.ConsumeTopics("orders"), kgo.MaxDecompressBatchBytes(size/2))
			generous := connect(kgo.ConsumeTopics("orders"), kgo.MaxDecompressBatchBytes(size*2))
			large := &kgo.Record{Topic: "orders", Value: bytes.Repeat([]byte("a"), size)}
			require.NoError(t, connect(kgo.ProducerBatchCompression(codec)).ProduceSync(t.Context(), large).FirstErr())

			var tooLarge *kgo.ErrDecompressTooLarge
			require.ErrorAs(t, strict.PollFetches(t.Context()).Err(), &tooLarge)
			fetches := generous.PollFetches(t.Context())
			require.NoError(t, fetches.Err())
			require.Len(t, fetches.Records()[0].Value, size)
		}
		t.Run(name+"/control", func(t *testing.T) { test(t, fakekafka.Start(t, fakekafka.Topic("orders", 1))) })
		t.Run(name+"/bubble", func(t *testing.T) { fakekafka.Bubble(t, test, fakekafka.Topic("orders", 1)) })
	}
}
