// Package transactor splits orders into shipments in Kafka transactions, with franz-go.
//
// It consumes the topic "orders" in the group "transactor", from the oldest record if the group has
// no offset. It ignores aborted transactions. Both topics must exist, and no input may exceed
// 32 KiB. An input has the customer as its key, and a value with a unique ID:
//
//	{"id":"o-1","status":"paid","items":["pen","ink"]}
//
// Each item yields one record in "shipments", with the same key. Lines count from 1:
//
//	{"order":"o-1","line":1,"item":"pen"}
//	{"order":"o-1","line":2,"item":"ink"}
//
// An input is filtered, and yields nothing, if its value does not decode as such an object, its ID
// is missing or empty, its status is not "paid", or it has no items.
//
// A read-committed consumer sees each shipment exactly once. The shipments of one key are in one
// partition, in the order of the inputs and then of the lines. An input's offset and shipments are
// committed together. Filtered inputs are committed too. The service runs until it is stopped, and
// returns an error only after a fault, such as a rejected write or an expired transaction.
package transactor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	maxBatch      = 50
	shutdownGrace = 5 * time.Second
)

type order struct {
	ID     string   `json:"id"`
	Status string   `json:"status"`
	Items  []string `json:"items"`
}

type shipment struct {
	Order string `json:"order"`
	Line  int    `json:"line"`
	Item  string `json:"item"`
}

// Run runs the service until ctx ends. It reads KAFKA_BOOTSTRAP_SERVERS and INSTANCE, a name that
// stays the same across restarts and that no other running instance has.
func Run(ctx context.Context, getenv func(string) string) error {
	instance := getenv("INSTANCE")
	if instance == "" {
		return errors.New("INSTANCE is not set")
	}

	// The client outlives ctx by a grace period, to end its transaction and leave the group.
	work, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(shutdownGrace, cancel) })
	defer stop()

	session, err := kgo.NewGroupTransactSession(
		kgo.WithContext(work),
		kgo.SeedBrokers(strings.Split(getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.TransactionalID("transactor-"+instance),
		kgo.ConsumerGroup("transactor"),
		kgo.ConsumeTopics("orders"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.DefaultProduceTopic("shipments"),
	)
	if err != nil {
		return fmt.Errorf("create client: %w", err)
	}
	closeSession := sync.OnceFunc(session.Close) // two calls at once would race
	defer closeSession()
	// In an outage, no context ends a write that the broker may have received. Only Close does.
	defer context.AfterFunc(work, closeSession)()

	// Abort any transaction that the previous run left open, because it blocks consumers.
	_, _, err = session.Client().ProducerID(ctx)
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("initialize producer: %w", err)
	}

	for {
		fetches := session.PollRecords(ctx, maxBatch)
		if ctx.Err() != nil {
			return nil
		}
		fetches.EachError(func(topic string, partition int32, err error) {
			slog.Warn("fetch failed", "topic", topic, "partition", partition, "error", err)
		})
		if fetches.NumRecords() == 0 {
			continue
		}
		outputs := transform(fetches.Records())
		if err := transact(work, session, outputs); err != nil {
			return err
		}
	}
}

// transact commits the outputs together with the offsets of everything polled so far.
func transact(ctx context.Context, session *kgo.GroupTransactSession, outputs []*kgo.Record) error {
	if err := session.Begin(); err != nil {
		return fmt.Errorf("begin transaction: %w", err)
	}
	writeErr := session.ProduceSync(ctx, outputs...).FirstErr()
	committed, endErr := session.End(ctx, kgo.TransactionEndTry(writeErr == nil))
	if err := errors.Join(writeErr, endErr); err != nil {
		return fmt.Errorf("write shipments: %w", err)
	}
	if !committed {
		// End has rewound the consumer, so the inputs are delivered again.
		slog.Info("transaction aborted", "outputs", len(outputs))
	}
	return nil
}

func transform(inputs []*kgo.Record) []*kgo.Record {
	var outputs []*kgo.Record
	for _, in := range inputs {
		var o order
		err := json.Unmarshal(in.Value, &o)
		shippable := err == nil && o.ID != "" && o.Status == "paid"
		if !shippable {
			continue
		}
		for i, item := range o.Items {
			value, _ := json.Marshal(shipment{o.ID, i + 1, item}) // This type always encodes.
			outputs = append(outputs, &kgo.Record{Key: in.Key, Value: value})
		}
	}
	return outputs
}
