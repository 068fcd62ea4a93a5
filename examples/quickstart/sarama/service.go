// Package quickstart is the billing service of docs/test-your-service.md, written with sarama.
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
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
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
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest // by default, a new group skips older orders
	config.Consumer.IsolationLevel = sarama.ReadCommitted // by default, it gets aborted orders too
	config.Producer.RequiredAcks = sarama.WaitForAll      // by default, only the leader has the write
	config.Producer.Return.Successes = true               // a SyncProducer requires it
	producer, err := sarama.NewSyncProducer(brokers, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	group, err := sarama.NewConsumerGroup(brokers, cmp.Or(getenv("KAFKA_GROUP"), "billing"), config)
	if err != nil {
		return err
	}
	defer group.Close() // leaves the group

	topics := []string{cmp.Or(getenv("ORDERS_TOPIC"), "orders")}
	h := &handler{work: work, producer: producer, paymentsURL: getenv("PAYMENTS_URL")}
	for {
		err := group.Consume(ctx, topics, h) // returns at each rebalance
		if failure := h.failure.Load(); failure != nil {
			return *failure
		}
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// A handler bills the orders of the partitions that the group assigns to this instance.
type handler struct {
	work        context.Context
	producer    sarama.SyncProducer
	paymentsURL string
	failure     atomic.Pointer[error] // the first error of ConsumeClaim, which Consume does not return
}

func (*handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// ConsumeClaim runs on one goroutine for each partition. Its return ends the session.
func (h *handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case <-session.Context().Done(): // a rebalance or a shutdown waits for this return
			return nil
		case m, ok := <-claim.Messages():
			if !ok {
				return nil
			}
			if err := h.process(session, m); err != nil {
				h.failure.CompareAndSwap(nil, &err)
				return err
			}
		}
	}
}

// process marks the order only after its result is stored, so that a crash loses none.
// sarama commits the marks every second, and at the end of a session.
func (h *handler) process(session sarama.ConsumerGroupSession, m *sarama.ConsumerMessage) error {
	result, err := bill(h.work, h.paymentsURL, m)
	if err != nil {
		return err
	}
	if _, _, err := h.producer.SendMessage(result); err != nil {
		return err
	}
	session.MarkMessage(m, "")
	return nil
}

// bill returns the receipt for an order, or a dead letter if the record is not an order.
func bill(ctx context.Context, paymentsURL string, m *sarama.ConsumerMessage) (*sarama.ProducerMessage, error) {
	key := sarama.ByteEncoder(m.Key)
	var order Order
	if err := json.Unmarshal(m.Value, &order); err != nil || order.ID == "" {
		reason := sarama.RecordHeader{Key: []byte("error"), Value: []byte("invalid order")}
		return &sarama.ProducerMessage{
			Topic: "dead-letters", Key: key, Value: sarama.ByteEncoder(m.Value), Headers: []sarama.RecordHeader{reason},
		}, nil
	}
	if paymentsURL != "" {
		if err := retry(ctx, func() error { return charge(ctx, paymentsURL, order) }); err != nil {
			return nil, fmt.Errorf("charging order %s: %w", order.ID, err)
		}
	}
	value, err := json.Marshal(Receipt{Order: order.ID, Paid: order.Cents})
	return &sarama.ProducerMessage{Topic: "receipts", Key: key, Value: sarama.ByteEncoder(value)}, err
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
