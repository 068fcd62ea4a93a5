// Package quickstart is a billing service. It reads orders from one Kafka topic, charges them and
// writes receipts to another. It knows nothing about fakekafka; docs/test-your-service.md explains
// its tests.
package quickstart

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	gracePeriod    = 5 * time.Second  // how long a shutdown waits for the orders in progress
	chargeTimeout  = 10 * time.Second // of one attempt
	chargeAttempts = 5
	firstBackoff   = 50 * time.Millisecond
)

// Order is the value of a record in the topic orders. Its key is the customer.
type Order struct {
	ID    string `json:"id"`
	Cents int    `json:"cents"`
}

// Receipt is the value of a record in the topic receipts. It has the key of its order.
type Receipt struct {
	Order string `json:"order"`
	Paid  int    `json:"paid"`
}

// Run bills each order at least once, until ctx ends. It reads these variables with getenv:
//
//	KAFKA_BROKERS  the brokers' addresses, separated by commas
//	KAFKA_GROUP    the consumer group; billing by default
//	ORDERS_TOPIC   the topic to read; orders by default
//	PAYMENTS_URL   the payments API; without it, nothing is charged
//
// Any opts override the client's settings, and must name the brokers if KAFKA_BROKERS does not.
func Run(ctx context.Context, getenv func(string) string, opts ...kgo.Opt) error {
	if getenv("KAFKA_BROKERS") == "" && len(opts) == 0 {
		return errors.New("KAFKA_BROKERS is not set")
	}
	// The orders in progress use work, which outlasts ctx by the grace period.
	work, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(gracePeriod, abort) })()

	cl, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(strings.Split(getenv("KAFKA_BROKERS"), ",")...),
		kgo.ConsumerGroup(cmp.Or(getenv("KAFKA_GROUP"), "billing")),
		kgo.ConsumeTopics(cmp.Or(getenv("ORDERS_TOPIC"), "orders")),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(),                   // keeps the partitions until their orders are committed
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), // by default, it gets aborted orders too
		kgo.WithContext(work),
	}, opts...)...)
	if err != nil {
		return err
	}
	closeClient := sync.OnceFunc(cl.CloseAllowingRebalance) // two calls at once would race
	defer closeClient()                                     // leaves the group
	// In an outage, no context ends a write that the broker may have received. Only Close does.
	defer context.AfterFunc(work, closeClient)()

	for {
		fetches := cl.PollRecords(ctx, 100)
		if ctx.Err() != nil {
			return nil
		}
		if err := fetches.Err(); err != nil {
			return err
		}
		if err := process(work, cl, getenv("PAYMENTS_URL"), fetches.Records()); err != nil {
			return err
		}
		cl.AllowRebalance()
	}
}

// process commits the orders only after their results are stored, so that a crash loses none.
func process(ctx context.Context, cl *kgo.Client, paymentsURL string, orders []*kgo.Record) error {
	var results []*kgo.Record
	for _, r := range orders {
		result, err := bill(ctx, paymentsURL, r)
		if err != nil {
			return err
		}
		results = append(results, result)
	}
	if err := cl.ProduceSync(ctx, results...).FirstErr(); err != nil {
		return err
	}
	return cl.CommitRecords(ctx, orders...)
}

// bill returns the receipt for an order, or a dead letter if the record is not an order.
func bill(ctx context.Context, paymentsURL string, r *kgo.Record) (*kgo.Record, error) {
	var order Order
	if err := json.Unmarshal(r.Value, &order); err != nil || order.ID == "" {
		reason := kgo.RecordHeader{Key: "error", Value: []byte("invalid order")}
		return &kgo.Record{Topic: "dead-letters", Key: r.Key, Value: r.Value, Headers: []kgo.RecordHeader{reason}}, nil
	}
	if paymentsURL != "" {
		if err := retry(ctx, func() error { return charge(ctx, paymentsURL, order) }); err != nil {
			return nil, fmt.Errorf("charging order %s: %w", order.ID, err)
		}
	}
	value, err := json.Marshal(Receipt{Order: order.ID, Paid: order.Cents})
	return &kgo.Record{Topic: "receipts", Key: r.Key, Value: value}, err
}

// charge is safe to repeat, because the payments API applies each idempotency key once.
func charge(ctx context.Context, paymentsURL string, order Order) error {
	ctx, cancel := context.WithTimeout(ctx, chargeTimeout)
	defer cancel()
	form := url.Values{"cents": {strconv.Itoa(order.Cents)}}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, paymentsURL, strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Header.Set("Idempotency-Key", order.ID)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

// retry calls attempt until it succeeds, at most chargeAttempts times. The backoff doubles each time.
func retry(ctx context.Context, attempt func() error) error {
	for n := 1; ; n++ {
		err := attempt()
		if err == nil || n == chargeAttempts {
			return err
		}
		select {
		case <-time.After(firstBackoff << (n - 1)):
		case <-ctx.Done():
			return err
		}
	}
}
