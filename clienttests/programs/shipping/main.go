// Shipping writes a JSON label to "labels" for each JSON order in "orders",
// under the order's key, at least once, as consumer group "shipping":
//
//	order: {"id":"o-17","country":"DE","grams":1200}
//	label: {"order":"o-17","carrier":"DHL","grams":1200}
//
// The carrier comes from the embedded carriers.json, or is FedEx for a country
// not listed there. Orders without an id, a country or a positive weight are
// logged and skipped.
//
// SHIPPING_BROKERS is the comma-separated broker list (default localhost:9092).
// On SIGINT or SIGTERM it finishes and commits the orders in hand, then exits.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	var carriers map[string]string
	if err := json.Unmarshal(carriersJSON, &carriers); err != nil {
		return fmt.Errorf("load carriers: %w", err)
	}
	brokers := cmp.Or(os.Getenv("SHIPPING_BROKERS"), "localhost:9092")
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(brokers, ",")...),
		kgo.ConsumerGroup("shipping"),
		kgo.ConsumeTopics("orders"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(),
		kgo.RequiredAcks(kgo.AllISRAcks()),
	)
	if err != nil {
		return fmt.Errorf("create client: %w", err)
	}
	defer client.CloseAllowingRebalance()

	for ctx.Err() == nil {
		// Batches are small because a rebalance waits for the one in hand.
		fetches := client.PollRecords(ctx, 100)
		fetches.EachError(func(topic string, partition int32, err error) {
			if !errors.Is(err, context.Canceled) {
				log.Printf("fetch %s/%d: %v", topic, partition, err)
			}
		})
		if err := ship(client, carriers, fetches.Records()); err != nil {
			return err
		}
		client.AllowRebalance()
	}
	return nil
}

// ship writes the labels for a batch of orders and then commits the batch.
func ship(client *kgo.Client, carriers map[string]string, orders []*kgo.Record) error {
	if len(orders) == 0 {
		return nil
	}
	// Not the signal's context: a batch that was started gets to finish.
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	var labels []*kgo.Record
	for _, r := range orders {
		value, err := makeLabel(carriers, r.Value)
		if err != nil {
			log.Printf("skip %s/%d@%d: %v", r.Topic, r.Partition, r.Offset, err)
			continue
		}
		labels = append(labels, &kgo.Record{Topic: "labels", Key: r.Key, Value: value})
	}
	if err := client.ProduceSync(ctx, labels...).FirstErr(); err != nil {
		return fmt.Errorf("write labels: %w", err)
	}
	if err := client.CommitRecords(ctx, orders...); err != nil {
		// The labels are written, so the worst outcome is a repeat.
		log.Printf("commit: %v", err)
	}
	return nil
}
