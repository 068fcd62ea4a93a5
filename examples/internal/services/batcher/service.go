// Package batcher prices usage records in batches, with IBM/sarama and a pool of workers.
//
// It consumes the topic "usage" in the group "batcher", from the oldest record if the group has no
// offset. It ignores aborted transactions. All topics must exist, and no input may exceed 32 KiB.
// An input has the customer as its key, and a value with a unique ID:
//
//	{"id":"u-1","units":4}
//
// A valid input yields one record in "charges", with the same key and a price of 3 cents a unit:
//
//	{"id":"u-1","cents":12}
//
// An input is invalid if its value does not decode as such an object (a null value does not), its
// ID is missing or empty, or its units are not from 1 to 1,000,000. It is copied to "usage-dead"
// with its key and value unchanged.
//
// Each result is written at least once, before its input is committed. The charges of one key are
// in one partition, where their first copies have the order of the inputs. A batch is written when
// it has 20 records, or after 200 ms. The service runs until it is stopped.
package batcher

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log/slog"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"golang.org/x/sync/errgroup"
)

const (
	workers      = 4
	batchSize    = 20
	linger       = 200 * time.Millisecond
	backoff      = 500 * time.Millisecond
	maxUnits     = 1_000_000
	centsPerUnit = 3
)

type usage struct {
	ID    string `json:"id"`
	Units int64  `json:"units"`
}

type charge struct {
	ID    string `json:"id"`
	Cents int64  `json:"cents"`
}

// Run runs the service until ctx ends. It reads KAFKA_BOOTSTRAP_SERVERS.
func Run(ctx context.Context, getenv func(string) string) error {
	brokers := strings.Split(getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true

	producer, err := sarama.NewSyncProducer(brokers, config)
	if err != nil {
		return fmt.Errorf("create producer: %w", err)
	}
	defer producer.Close()
	group, err := sarama.NewConsumerGroup(brokers, "batcher", config)
	if err != nil {
		return fmt.Errorf("create consumer: %w", err)
	}
	defer group.Close()

	// Consume returns at each rebalance.
	for ctx.Err() == nil {
		err := group.Consume(ctx, []string{"usage"}, handler{producer})
		if err != nil && ctx.Err() == nil {
			slog.Warn("consume failed", "error", err)
			sleep(ctx, backoff)
		}
	}
	return nil
}

type handler struct{ producer sarama.SyncProducer }

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// ConsumeClaim batches one partition. It leaves an unwritten batch to the next owner.
func (h handler) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	ctx := s.Context()
	ticker := time.NewTicker(linger)
	defer ticker.Stop()
	var batch []*sarama.ConsumerMessage
	for {
		select {
		case <-ctx.Done():
			return nil
		case in, open := <-c.Messages():
			if !open {
				return nil
			}
			batch = append(batch, in)
			if len(batch) < batchSize {
				continue
			}
			ticker.Reset(linger)
		case <-ticker.C:
			if len(batch) == 0 {
				continue
			}
		}
		if err := h.flush(ctx, batch); err != nil {
			return err
		}
		s.MarkMessage(batch[len(batch)-1], "")
		batch = batch[:0]
	}
}

// flush divides a batch among the workers by key, and waits for them.
func (h handler) flush(ctx context.Context, batch []*sarama.ConsumerMessage) error {
	var lanes [workers][]*sarama.ConsumerMessage
	for _, in := range batch {
		i := crc32.ChecksumIEEE(in.Key) % workers
		lanes[i] = append(lanes[i], in)
	}
	var pool errgroup.Group
	for _, lane := range lanes {
		pool.Go(func() error { return h.work(ctx, lane) })
	}
	return pool.Wait()
}

// work writes a lane in runs of distinct keys. A write can fail in part, so a second record of a
// key in the same run could overtake the first.
func (h handler) work(ctx context.Context, lane []*sarama.ConsumerMessage) error {
	for len(lane) > 0 {
		seen := map[string]bool{}
		n := 0
		for n < len(lane) && !seen[string(lane[n].Key)] {
			seen[string(lane[n].Key)] = true
			n++
		}
		if err := h.write(ctx, lane[:n]); err != nil {
			return err
		}
		lane = lane[n:]
	}
	return nil
}

// write retries until Kafka has acknowledged every result, or ctx ends.
func (h handler) write(ctx context.Context, run []*sarama.ConsumerMessage) error {
	for {
		var results []*sarama.ProducerMessage
		for _, in := range run {
			results = append(results, result(in))
		}
		err := h.producer.SendMessages(results)
		if err == nil {
			return nil
		}
		slog.Warn("write failed", "error", err)
		sleep(ctx, backoff)
		if ctx.Err() != nil {
			return fmt.Errorf("write results: %w", err)
		}
	}
}

func result(in *sarama.ConsumerMessage) *sarama.ProducerMessage {
	out := &sarama.ProducerMessage{Key: sarama.ByteEncoder(in.Key)}
	var u usage
	err := json.Unmarshal(in.Value, &u)
	valid := err == nil && u.ID != "" && u.Units >= 1 && u.Units <= maxUnits
	if !valid {
		out.Topic, out.Value = "usage-dead", sarama.ByteEncoder(in.Value)
		return out
	}
	value, _ := json.Marshal(charge{u.ID, u.Units * centsPerUnit}) // This type always encodes.
	out.Topic, out.Value = "charges", sarama.ByteEncoder(value)
	return out
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
