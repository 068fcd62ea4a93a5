//go:build postgres

// Ledger applies postings to accounts in PostgreSQL, with segmentio/kafka-go and pgx.
//
// It consumes the topic "postings" in the group "ledger", from the oldest record if the group has
// no offset, and writes to no topic. The topic and the tables of schema.sql must exist. Producers
// must not use transactions, because kafka-go delivers aborted records. An input has any key, and a
// value with a unique ID:
//
//	{"id":"p-1","account":"ada","cents":-250}
//
// An input is invalid, and is skipped, if its value does not decode as such an object, its cents
// are missing or 0, or its ID or account is not 1 to 128 bytes long or contains NUL.
//
// Each valid input is applied exactly once, before it is committed: one database transaction adds a
// row to entries and adds the cents to the account's row in balances. Invalid inputs are committed
// too. No order is guaranteed. This query tells how often each input was applied:
//
//	SELECT posting_id, count(*) FROM entries GROUP BY posting_id
//
// The service runs until SIGTERM or SIGINT, and then exits with status 0.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/segmentio/kafka-go"
)

const (
	topic        = "postings"
	backoff      = 500 * time.Millisecond
	applyTimeout = 15 * time.Second

	claimSQL   = `INSERT INTO applied (id) VALUES ($1) ON CONFLICT DO NOTHING`
	entrySQL   = `INSERT INTO entries (posting_id, account, cents) VALUES ($1, $2, $3)`
	balanceSQL = `INSERT INTO balances (account, cents) VALUES ($1, $2)
		ON CONFLICT (account) DO UPDATE SET cents = balances.cents + excluded.cents`
)

type posting struct {
	ID      string `json:"id"`
	Account string `json:"account"`
	Cents   int64  `json:"cents"`
}

type ledger struct {
	brokers []string
	db      *pgxpool.Pool
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	err := Run(ctx, os.Getenv)
	stop()
	if err != nil {
		slog.Error("ledger failed", "error", err)
		os.Exit(1)
	}
}

// Run runs the service until ctx ends. It reads KAFKA_BOOTSTRAP_SERVERS and DATABASE_URL.
func Run(ctx context.Context, getenv func(string) string) error {
	config, err := pgxpool.ParseConfig(getenv("DATABASE_URL"))
	if err != nil {
		return fmt.Errorf("parse DATABASE_URL: %w", err)
	}
	// A paused instance must not keep row locks that its successor needs.
	config.ConnConfig.RuntimeParams["idle_in_transaction_session_timeout"] = "5s"
	db, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return fmt.Errorf("open database: %w", err)
	}
	defer db.Close()

	l := ledger{strings.Split(getenv("KAFKA_BOOTSTRAP_SERVERS"), ","), db}
	group, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{
		ID:          "ledger",
		Brokers:     l.brokers,
		Topics:      []string{topic},
		StartOffset: kafka.FirstOffset,
	})
	if err != nil {
		return fmt.Errorf("create consumer: %w", err)
	}
	defer group.Close()

	for {
		gen, err := group.Next(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			slog.Warn("join failed", "error", err)
			continue // The group has its own backoff.
		}
		for _, a := range gen.Assignments[topic] {
			// A return ends the generation. The next one resumes at the committed offsets.
			gen.Start(func(genCtx context.Context) {
				err := l.consume(genCtx, gen, a)
				slog.Info("partition released", "partition", a.ID, "cause", err)
				sleep(genCtx, backoff)
			})
		}
	}
}

// consume processes one partition until ctx ends or a Kafka request fails.
func (l ledger) consume(
	ctx context.Context, gen *kafka.Generation, a kafka.PartitionAssignment,
) error {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers:   l.brokers,
		Topic:     topic,
		Partition: a.ID,
		MaxWait:   time.Second, // Close waits for the fetch in progress, by default for up to 10 s.
	})
	defer reader.Close()
	if err := reader.SetOffset(a.Offset); err != nil {
		return fmt.Errorf("seek: %w", err)
	}
	for {
		m, err := reader.FetchMessage(ctx)
		if err != nil {
			return fmt.Errorf("fetch: %w", err)
		}
		if err := l.handle(ctx, m); err != nil {
			return err
		}
		offsets := map[string]map[int]int64{topic: {a.ID: m.Offset + 1}}
		if err := gen.CommitOffsets(offsets); err != nil {
			return fmt.Errorf("commit: %w", err)
		}
	}
}

// handle skips an invalid record. It retries a valid one until it is applied, or ctx ends.
func (l ledger) handle(ctx context.Context, m kafka.Message) error {
	var p posting
	err := json.Unmarshal(m.Value, &p)
	valid := err == nil && validName(p.ID) && validName(p.Account) && p.Cents != 0
	if !valid {
		slog.Warn("invalid posting", "partition", m.Partition, "offset", m.Offset)
		return nil
	}
	for ctx.Err() == nil {
		err := l.apply(ctx, p)
		if err == nil {
			return nil
		}
		slog.Warn("apply failed", "posting", p.ID, "error", err)
		sleep(ctx, backoff)
	}
	return ctx.Err()
}

// apply is idempotent, so a commit with an unknown outcome is safe to retry.
func (l ledger) apply(ctx context.Context, p posting) error {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	return pgx.BeginFunc(ctx, l.db, func(tx pgx.Tx) error {
		claim, err := tx.Exec(ctx, claimSQL, p.ID)
		if err != nil || claim.RowsAffected() == 0 {
			return err
		}
		if _, err := tx.Exec(ctx, entrySQL, p.ID, p.Account, p.Cents); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, balanceSQL, p.Account, p.Cents)
		return err
	})
}

func validName(s string) bool {
	return s != "" && len(s) <= 128 && !strings.ContainsRune(s, 0)
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
