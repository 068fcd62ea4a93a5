// Package enricher adds the customer's tier to each order on a Kafka topic.
// Delivery is at least once and in order for each key.
package enricher

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	group       = "enricher"
	inputTopic  = "orders"
	outputTopic = "orders.enriched"
	deadTopic   = "orders.dead"

	batchSize     = 50
	batchTimeout  = 30 * time.Second // with commitTimeout, below the 60 s rebalance timeout
	commitTimeout = 15 * time.Second
	lookupTimeout = 5 * time.Second
	maxBackoff    = 2 * time.Second
	closeGrace    = 2 * time.Second

	maxID        = 128
	maxKey       = 1024
	maxDeadValue = 900_000
	maxResponse  = 64 << 10
)

var errUnknownCustomer = errors.New("unknown customer")

type order struct {
	ID          string `json:"id"`
	CustomerID  string `json:"customer_id"`
	AmountCents *int64 `json:"amount_cents"`
}

type enriched struct {
	order
	Tier string `json:"tier"`
}

type service struct {
	kafka  *kgo.Client
	client *http.Client
	apiURL string
}

// Run enriches orders until ctx is canceled, and then returns nil. After an
// error, a new call resumes from the committed offsets.
func Run(ctx context.Context, brokers []string, apiURL string, client *http.Client) error {
	// The Kafka client outlives ctx briefly, to commit and to leave the group.
	kafkaCtx, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(closeGrace, abort) })
	defer stop()

	cl, err := kgo.NewClient(
		kgo.WithContext(kafkaCtx),
		kgo.SeedBrokers(brokers...),
		kgo.ConsumerGroup(group),
		kgo.ConsumeTopics(inputTopic),
		kgo.ConsumeStartOffset(kgo.NewOffset().AtStart()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(),
		kgo.ProducerLinger(0),
	)
	if err != nil {
		return fmt.Errorf("create Kafka client: %w", err)
	}
	defer func() {
		timer := time.AfterFunc(closeGrace, abort)
		defer timer.Stop()
		cl.CloseAllowingRebalance()
	}()

	s := &service{kafka: cl, client: client, apiURL: strings.TrimRight(apiURL, "/")}
	for {
		err := s.step(ctx, kafkaCtx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		cl.AllowRebalance()
	}
}

// step polls one batch, processes it and commits the records that finished.
func (s *service) step(ctx, kafkaCtx context.Context) error {
	fetches := s.kafka.PollRecords(ctx, batchSize)
	for _, f := range fetches.Errors() {
		var loss *kgo.ErrDataLoss
		var session *kgo.ErrGroupSession
		if !errors.As(f.Err, &loss) && !errors.As(f.Err, &session) {
			return fmt.Errorf("poll: %w", f.Err)
		}
		log.Printf("enricher: the client is recovering from: %v", f.Err)
	}
	done, err := s.process(ctx, fetches.Records())

	commitCtx, cancel := context.WithTimeout(kafkaCtx, commitTimeout)
	defer cancel()
	return errors.Join(err, s.kafka.CommitRecords(commitCtx, done...))
}

// process handles partitions in parallel and each partition in order. A
// partition stops at its first error. The result holds the finished records.
func (s *service) process(ctx context.Context, records []*kgo.Record) (done []*kgo.Record, err error) {
	ctx, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()

	lanes := make(map[int32][]*kgo.Record)
	for _, r := range records {
		lanes[r.Partition] = append(lanes[r.Partition], r)
	}
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, lane := range lanes {
		wg.Go(func() {
			for _, r := range lane {
				if failure := s.handle(ctx, r); failure != nil {
					mu.Lock()
					defer mu.Unlock()
					err = errors.Join(err, fmt.Errorf("partition %d offset %d: %w", r.Partition, r.Offset, failure))
					return
				}
				mu.Lock()
				done = append(done, r)
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	return done, err
}

// handle returns nil when r needs no more work.
func (s *service) handle(ctx context.Context, r *kgo.Record) error {
	o, ok := decode(r)
	if !ok {
		return s.publish(ctx, deadLetter(r, "invalid"))
	}
	if o == nil {
		return nil
	}
	for delay := 100 * time.Millisecond; ; delay = min(2*delay, maxBackoff) {
		tier, err := s.lookup(ctx, o.CustomerID)
		if err == nil {
			value, err := json.Marshal(enriched{*o, tier})
			if err != nil {
				return err
			}
			return s.publish(ctx, &kgo.Record{Topic: outputTopic, Key: r.Key, Value: value})
		}
		if errors.Is(err, errUnknownCustomer) {
			return s.publish(ctx, deadLetter(r, "unknown_customer"))
		}
		log.Printf("enricher: lookup for order %q: %v", o.ID, err)
		select {
		case <-ctx.Done():
			return errors.Join(ctx.Err(), err)
		case <-time.After(delay):
		}
	}
}

// decode reports whether r is valid. A tombstone is valid and has no order.
func decode(r *kgo.Record) (*order, bool) {
	if r.Value == nil {
		return nil, true
	}
	var o order
	if len(r.Key) > maxKey || !utf8.Valid(r.Value) || json.Unmarshal(r.Value, &o) != nil {
		return nil, false
	}
	return &o, validID(o.ID) && validID(o.CustomerID) && o.AmountCents != nil
}

func validID(id string) bool { return id != "" && len(id) <= maxID }

func deadLetter(r *kgo.Record, reason string) *kgo.Record {
	return &kgo.Record{
		Topic: deadTopic,
		Key:   r.Key[:min(len(r.Key), maxKey)],
		Value: r.Value[:min(len(r.Value), maxDeadValue)],
		Headers: []kgo.RecordHeader{
			{Key: "reason", Value: []byte(reason)},
			{Key: "source", Value: fmt.Appendf(nil, "%s/%d/%d", r.Topic, r.Partition, r.Offset)},
		},
	}
}

// lookup makes one request for the customer's tier.
func (s *service) lookup(ctx context.Context, customerID string) (string, error) {
	target := s.apiURL + "/customers?id=" + url.QueryEscape(customerID)
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return "", err
	}
	resp, err := s.client.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse))
	switch {
	case resp.StatusCode == http.StatusNotFound:
		return "", errUnknownCustomer
	case resp.StatusCode != http.StatusOK:
		return "", fmt.Errorf("status %d", resp.StatusCode)
	case err != nil:
		return "", fmt.Errorf("read response: %w", err)
	}
	var customer struct {
		Tier string `json:"tier"`
	}
	if json.Unmarshal(body, &customer) != nil || customer.Tier == "" {
		return "", errors.New("response has no tier")
	}
	return customer.Tier, nil
}

// publish waits until Kafka acknowledges r or ctx ends. ProduceSync would keep
// waiting after ctx ends while a request is in flight.
func (s *service) publish(ctx context.Context, r *kgo.Record) error {
	acked := make(chan error, 1)
	s.kafka.Produce(ctx, r, func(_ *kgo.Record, err error) { acked <- err })
	select {
	case err := <-acked:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
