// Package archiver stores each payment on a Kafka topic as one PostgreSQL row.
// Delivery is at least once and in order for each key, and inserts are
// idempotent. The table is in schema.sql.
package archiver

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/segmentio/kafka-go"
)

const (
	groupID = "archiver"
	topic   = "payments"

	batchSize     = 100
	batchWait     = 50 * time.Millisecond
	insertTimeout = 10 * time.Second
	maxBackoff    = 2 * time.Second
	rejoinPause   = time.Second
	closeGrace    = 3 * time.Second

	maxID   = 128
	maxNote = 4096
)

type payment struct {
	ID          string `json:"id"`
	Account     string `json:"account"`
	AmountCents *int64 `json:"amount_cents"`
	Note        string `json:"note"`
}

type row struct {
	id, account, note string
	amountCents       int64
	partition         int
	offset            int64
}

// Run archives payments until ctx is canceled, and then returns nil. After an
// error, a new call resumes from the committed offsets. The caller owns db.
func Run(ctx context.Context, brokers []string, db *sql.DB) error {
	// ConsumerGroup ties each commit to the generation that read the records,
	// so a member cannot commit for a partition that it has lost.
	group, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{
		ID:                    groupID,
		Brokers:               brokers,
		Topics:                []string{topic},
		StartOffset:           kafka.FirstOffset,
		WatchPartitionChanges: true,
	})
	if err != nil {
		return fmt.Errorf("create consumer group: %w", err)
	}
	defer closeGroup(group)

	for {
		gen, err := group.Next(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			// The group backs off and joins again by itself.
			log.Printf("archiver: join group: %v", err)
			continue
		}
		for _, assignment := range gen.Assignments[topic] {
			// When a worker returns, the generation ends. The next one
			// starts each partition from its committed offset.
			gen.Start(func(ctx context.Context) {
				err := consume(ctx, brokers, db, gen, assignment)
				if ctx.Err() == nil {
					log.Printf("archiver: partition %d: %v", assignment.ID, err)
					sleep(ctx, rejoinPause)
				}
			})
		}
	}
}

// closeGroup stops the workers and leaves the group. Close cannot interrupt a
// pending request, so after closeGrace it finishes in the background.
func closeGroup(group *kafka.ConsumerGroup) {
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		group.Close()
	}()
	select {
	case <-closed:
	case <-time.After(closeGrace):
	}
}

// consume archives one partition until ctx ends or a Kafka request fails.
func consume(ctx context.Context, brokers []string, db *sql.DB, gen *kafka.Generation, assignment kafka.PartitionAssignment) error {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers:         brokers,
		Topic:           topic,
		Partition:       assignment.ID,
		MaxWait:         time.Second, // Close waits for the fetch in flight
		ReadLagInterval: -1,
	})
	defer reader.Close()
	if err := reader.SetOffset(assignment.Offset); err != nil {
		return fmt.Errorf("seek: %w", err)
	}
	commit := func(next int64) error {
		return gen.CommitOffsets(map[string]map[int]int64{topic: {assignment.ID: next}})
	}

	for {
		batch, err := nextBatch(ctx, reader)
		if err != nil {
			return fmt.Errorf("fetch: %w", err)
		}
		rows := toRows(batch)
		next := batch[len(batch)-1].Offset + 1
		if err := store(ctx, db, rows); err != nil {
			return fmt.Errorf("store: %w", err)
		}
		if err := commit(next); err != nil {
			return fmt.Errorf("commit: %w", err)
		}
	}
}

// nextBatch waits for one message, then adds those that arrive in batchWait.
func nextBatch(ctx context.Context, reader *kafka.Reader) ([]kafka.Message, error) {
	first, err := reader.FetchMessage(ctx)
	if err != nil {
		return nil, err
	}
	batch := []kafka.Message{first}
	fill, cancel := context.WithTimeout(ctx, batchWait)
	defer cancel()
	for len(batch) < batchSize {
		m, err := reader.FetchMessage(fill)
		if err != nil {
			if fill.Err() != nil {
				break
			}
			return nil, err
		}
		batch = append(batch, m)
	}
	return batch, ctx.Err()
}

// toRows converts the valid messages, in order, and logs the others.
func toRows(batch []kafka.Message) []row {
	var rows []row
	for _, m := range batch {
		var p payment
		if err := decode(m.Value, &p); err != nil {
			log.Printf("archiver: skip partition %d offset %d: %v", m.Partition, m.Offset, err)
			continue
		}
		rows = append(rows, row{
			id: p.ID, account: p.Account, note: p.Note, amountCents: *p.AmountCents,
			partition: m.Partition, offset: m.Offset,
		})
	}
	return rows
}

// decode accepts only payments that the table can hold.
func decode(value []byte, p *payment) error {
	if !utf8.Valid(value) {
		return errors.New("value is not UTF-8")
	}
	if err := json.Unmarshal(value, p); err != nil {
		return err
	}
	switch {
	case p.ID == "" || p.Account == "" || p.AmountCents == nil:
		return errors.New("a required field is missing")
	case len(p.ID) > maxID || len(p.Account) > maxID || len(p.Note) > maxNote:
		return errors.New("a field is too long")
	case strings.ContainsRune(p.ID+p.Account+p.Note, 0):
		return errors.New("a field contains U+0000")
	}
	return nil
}

// store inserts rows. It tries until it succeeds or ctx ends.
func store(ctx context.Context, db *sql.DB, rows []row) error {
	if len(rows) == 0 {
		return nil
	}
	for delay := 100 * time.Millisecond; ; delay = min(2*delay, maxBackoff) {
		err := insert(ctx, db, rows)
		if err == nil {
			return nil
		}
		log.Printf("archiver: insert %d rows: %v", len(rows), err)
		if !sleep(ctx, delay) {
			return ctx.Err()
		}
	}
}

// insert writes all rows in one statement, which makes the batch atomic.
func insert(ctx context.Context, db *sql.DB, rows []row) error {
	var tuples []string
	var args []any
	for _, r := range rows {
		n := len(args)
		tuples = append(tuples, fmt.Sprintf("($%d, $%d, $%d, $%d, $%d, $%d)", n+1, n+2, n+3, n+4, n+5, n+6))
		args = append(args, r.id, r.account, r.amountCents, r.note, r.partition, r.offset)
	}
	query := "INSERT INTO payments (id, account, amount_cents, note, kafka_partition, kafka_offset) VALUES " +
		strings.Join(tuples, ", ") + " ON CONFLICT (id) DO NOTHING"

	ctx, cancel := context.WithTimeout(ctx, insertTimeout)
	defer cancel()
	_, err := db.ExecContext(ctx, query, args...)
	return err
}

// sleep waits for d, and returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
