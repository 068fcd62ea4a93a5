package realkafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/partitionlog"
)

const (
	// defaultBatchBytes is Kafka's default of max.message.bytes. No batch of several records is
	// larger, so that it also fits the brokers' other limits.
	defaultBatchBytes = 1048588
	// clientLimit is the highest size limit that franz-go accepts. It leaves the decision to Kafka.
	clientLimit = 1 << 30
)

// ProduceTo writes uncompressed batches, as the embedded broker does, so the same records fit a
// topic. It starts a producer per call, so its metadata and sequence numbers are never stale.
func (c *cluster) ProduceTo(topic string, partition int32, records []partitionlog.Record) (first int64, err error) {
	if err := c.checkOurs(topic, partition); err != nil || len(records) == 0 {
		return 0, err
	}
	var limit int
	var seeds []string // the brokers of FAKEKAFKA_BOOTSTRAP may have stopped
	if err := c.retry(func(ctx context.Context) error {
		resp, err := c.running(ctx)
		if err == nil {
			seeds = addrsOf(resp)
			limit, err = c.batchLimit(ctx, topic)
		}
		return err
	}); err != nil {
		return 0, err
	}
	batches, err := split(records, limit)
	if err != nil {
		return 0, err
	}
	producer, err := kgo.NewClient(slices.Concat(c.client.Opts(), []kgo.Opt{
		kgo.SeedBrokers(seeds...), kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.BrokerMaxWriteBytes(clientLimit), kgo.ProducerBatchMaxBytes(clientLimit),
	})...)
	if err != nil {
		return 0, err
	}
	closeProducer := sync.OnceFunc(producer.Close) // two calls at once would race
	defer closeProducer()
	for i, batch := range batches {
		offset, err := send(producer, closeProducer, topic, partition, batch)
		if err != nil {
			return 0, err
		}
		if i == 0 {
			first = offset
		}
	}
	return first, nil
}

// batchLimit returns the size of the largest batch that a topic accepts, or clientLimit if the user
// may not describe its configs.
func (c *cluster) batchLimit(ctx context.Context, topic string) (int, error) {
	configs, err := describeConfigs(ctx, c.client, topic, "max.message.bytes", "segment.bytes")
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return clientLimit, nil
	}
	limit := clientLimit
	for _, config := range configs {
		if n, err := strconv.Atoi(orEmpty(config.Value)); err == nil {
			limit = min(limit, n)
		}
	}
	return limit, err
}

// split divides records into batches of at most limit bytes. It fails if one record is larger.
func split(records []partitionlog.Record, limit int) (batches [][]partitionlog.Record, err error) {
	const batchHeaderBytes = 61
	size := min(limit, defaultBatchBytes)
	room := size - size/16 - batchHeaderBytes // the topic's codec can enlarge random data
	for len(records) > 0 {
		n := 1
		for free := room - maxEncodedSize(records[0]); n < len(records); n++ {
			if free -= maxEncodedSize(records[n]); free < 0 {
				break
			}
		}
		if maxEncodedSize(records[0])+batchHeaderBytes > limit {
			batch, err := partitionlog.BuildBatch(records[:1], partitionlog.BatchOptions{})
			if err != nil {
				return nil, err
			}
			if len(batch) > limit {
				return nil, fmt.Errorf("%w A record needs %d bytes, and the topic's max.message.bytes and segment.bytes allow %d", kerr.MessageTooLarge, len(batch), limit)
			}
		}
		batches, records = append(batches, records[:n]), records[n:]
	}
	return batches, nil
}

// maxEncodedSize returns the size of a record in a batch if every varint has its maximum length.
func maxEncodedSize(r partitionlog.Record) int {
	const recordOverhead, headerOverhead = 36, 10
	n := recordOverhead + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		n += headerOverhead + len(h.Key) + len(h.Value)
	}
	return n
}

// send writes one batch and returns its first offset.
func send(producer *kgo.Client, abort func(), topic string, partition int32, records []partitionlog.Record) (int64, error) {
	batch := make([]*kgo.Record, len(records))
	for i, r := range records {
		batch[i] = &kgo.Record{Topic: topic, Partition: partition, Key: r.Key, Value: r.Value, Timestamp: time.UnixMilli(r.Timestamp)}
		for _, h := range r.Headers {
			batch[i].Headers = append(batch[i].Headers, kgo.RecordHeader(h))
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	// An idempotent producer ignores its context while a request is in flight.
	defer context.AfterFunc(ctx, abort)()
	err := producer.ProduceSync(ctx, batch...).FirstErr()
	return batch[0].Offset, err
}
