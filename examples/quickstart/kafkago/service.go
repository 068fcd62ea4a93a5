// Package quickstart is the billing service of docs/test-your-service.md, written with kafka-go.
// This file replaces service.go of the parent folder, and passes the same tests.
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
	"time"

	"github.com/segmentio/kafka-go"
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
func Run(ctx context.Context, getenv func(string) string) error {
	if getenv("KAFKA_BROKERS") == "" {
		return errors.New("KAFKA_BROKERS is not set")
	}
	// The orders in progress use work, which outlasts ctx by the grace period.
	work, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(gracePeriod, abort) })()

	brokers := strings.Split(getenv("KAFKA_BROKERS"), ",")
	transport := &kafka.Transport{} // the default one keeps its connections after Run has returned
	defer transport.CloseIdleConnections()
	// Each write waits a second for its batch to fill. A busy service would lower BatchTimeout.
	writer := &kafka.Writer{
		Addr:         kafka.TCP(brokers...),
		Transport:    transport,
		RequiredAcks: kafka.RequireAll, // by default, a write is not acknowledged
		Balancer:     &kafka.Hash{},    // by default, a key does not stay in one partition
	}
	defer writer.Close()
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: brokers,
		GroupID: cmp.Or(getenv("KAFKA_GROUP"), "billing"),
		Topic:   cmp.Or(getenv("ORDERS_TOPIC"), "orders"),
	})
	defer reader.Close() // leaves the group

	for {
		m, err := reader.FetchMessage(ctx) // ReadMessage would commit the order at once
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		if err := process(work, reader, writer, getenv("PAYMENTS_URL"), m); err != nil {
			return err
		}
	}
}

// process commits the order only after its result is stored, so that a crash loses none.
func process(ctx context.Context, reader *kafka.Reader, writer *kafka.Writer, paymentsURL string, m kafka.Message) error {
	result, err := bill(ctx, paymentsURL, m)
	if err != nil {
		return err
	}
	if err := writer.WriteMessages(ctx, result); err != nil {
		return err
	}
	err = reader.CommitMessages(ctx, m)
	if errors.Is(err, kafka.RebalanceInProgress) || errors.Is(err, kafka.IllegalGeneration) {
		return nil // a Reader cannot delay a rebalance, so the partition's next owner repeats the order
	}
	return err
}

// bill returns the receipt for an order, or a dead letter if the record is not an order.
func bill(ctx context.Context, paymentsURL string, m kafka.Message) (kafka.Message, error) {
	var order Order
	if err := json.Unmarshal(m.Value, &order); err != nil || order.ID == "" {
		reason := kafka.Header{Key: "error", Value: []byte("invalid order")}
		return kafka.Message{Topic: "dead-letters", Key: m.Key, Value: m.Value, Headers: []kafka.Header{reason}}, nil
	}
	if paymentsURL != "" {
		if err := retry(ctx, func() error { return charge(ctx, paymentsURL, order) }); err != nil {
			return kafka.Message{}, fmt.Errorf("charging order %s: %w", order.ID, err)
		}
	}
	value, err := json.Marshal(Receipt{Order: order.ID, Paid: order.Cents})
	return kafka.Message{Topic: "receipts", Key: m.Key, Value: value}, err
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
