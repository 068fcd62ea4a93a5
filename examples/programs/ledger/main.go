// Ledger inserts a row into PostgreSQL for each deposit. docs/package-main.md tests it.
//
// KAFKA_BROKER is the broker's address, and DATABASE_URL that of the database. A deposit is a record
// whose value is its ID. After an error, the program exits, and its next start repeats the records.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"os/signal"
	"regexp"
	"syscall"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/twmb/franz-go/pkg/kgo"
)

var validID = regexp.MustCompile(`^[\w-]{1,100}$`)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	db, err := sql.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer db.Close()
	cl, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA_BROKER")), kgo.ConsumerGroup("ledger"), kgo.ConsumeTopics("deposits"),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll())
	if err != nil {
		return err
	}
	defer cl.CloseAllowingRebalance()
	for {
		fetches := cl.PollRecords(ctx, 100)
		if ctx.Err() != nil {
			return nil
		}
		if err := fetches.Err(); err != nil {
			return err
		}
		if err := store(db, cl, fetches.Records()); err != nil {
			return err
		}
		cl.AllowRebalance()
	}
}

// store inserts and commits records. A shutdown does not interrupt it.
func store(db *sql.DB, cl *kgo.Client, records []*kgo.Record) error {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	for _, r := range records {
		if !validID.Match(r.Value) {
			continue
		}
		if _, err := db.ExecContext(ctx, "INSERT INTO deposits VALUES ($1) ON CONFLICT DO NOTHING", string(r.Value)); err != nil {
			return err
		}
	}
	return cl.CommitRecords(ctx, records...)
}
