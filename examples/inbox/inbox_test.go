//go:build postgres

package inbox

import (
	"context"
	"database/sql"
	"net/url"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/examples/internal/pgtest"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/examples/internal/searchtest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/soak"
)

// A service runs one incarnation on the database at a URL.
type service func(ctx context.Context, p *fakekafka.Process, database url.URL) error

func withConnector(apply sqlApply, publish sqlPublish) service {
	return func(ctx context.Context, p *fakekafka.Process, database url.URL) error {
		config, err := pgx.ParseConfig(database.String())
		if err != nil {
			return err
		}
		db := sql.OpenDB(external.Connector(p, "db", stdlib.GetConnector(*config)))
		defer db.Close()
		return runSQL(ctx, p.Context(), db, apply, publish, kgotest.Opts(p, "ledger")...)
	}
}

func withProxy(apply pgxApply) service {
	return func(ctx context.Context, p *fakekafka.Process, database url.URL) (err error) {
		if database.Host, err = external.Proxy(p, "db", database.Host); err != nil {
			return err
		}
		db, err := pgxpool.New(ctx, database.String())
		if err != nil {
			return err
		}
		defer db.Close()
		config := kafka.ReaderConfig{GroupID: "ledger", Topic: "deposits"}
		kafkagotest.ConfigureReader(p, "ledger", &config)
		reader := kafka.NewReader(config)
		defer reader.Close()
		writer := &kafka.Writer{RequiredAcks: kafka.RequireAll, BatchTimeout: time.Millisecond}
		kafkagotest.ConfigureWriter(p, "ledger", writer)
		defer writer.Close()
		return pgxService{db, reader, writer}.run(ctx, p.Context(), apply)
	}
}

// newSchema gives a run its own tables, so that runs can be parallel. It returns their URL and a
// connection for the test, whose statements are not steps.
func newSchema(t testing.TB) (url.URL, *pgx.Conn) {
	return pgtest.NewSchema(t, schema+"; INSERT INTO accounts VALUES ('ann', 0)")
}

// scenario describes the happy path.
func scenario(run service) explore.Scenario {
	return explore.Scenario{
		Options:  []fakekafka.Option{fakekafka.Topic("deposits", 1), fakekafka.Topic("receipts", 1)},
		Promises: []explore.Promise{{Topic: "receipts", Guarantee: explore.AtLeastOnce}},
		Parallel: 8,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			database, conn := newSchema(t)
			k.Topic("deposits").Produce(
				fakekafka.V(`{"id": "d-1", "account": "ann", "amount": 1}`),
				fakekafka.V(`{"id": "d-2", "account": "ann", "amount": 10}`),
				fakekafka.V(`{"id": "d-3", "account": "ann", "amount": 100}`),
			)
			app := k.Go("ledger", func(ctx context.Context, p *fakekafka.Process) error { return run(ctx, p, database) })
			k.Group("ledger").AwaitLag(t, 0)
			for pgtest.Number(t, conn, "SELECT count(*) FROM outbox") > 0 { // Scenario.RunTimeout limits this wait
				time.Sleep(pollInterval / 4)
			}
			app.Stop()
			require.Equal(t, 111, pgtest.Number(t, conn, "SELECT balance FROM accounts"), "wrong balance")
		},
	}
}

func TestBuggyWorkers(t *testing.T) {
	const balance, receipt = "wrong balance", "at-least-once"
	for name, bug := range map[string]struct {
		service service
		symptom string
	}{
		"InboxFirst":          {withConnector(sqlService.inboxFirst, sqlService.produceThenDelete), balance},
		"NoInbox":             {withConnector(sqlService.noInbox, sqlService.produceThenDelete), balance},
		"DeferredCommit":      {withConnector(sqlService.deferredCommit, sqlService.produceThenDelete), balance},
		"DeleteThenProduce":   {withConnector(sqlService.oneTransaction, sqlService.deleteThenProduce), receipt},
		"ErrorMeansDuplicate": {withProxy(pgxService.errorMeansDuplicate), balance},
		"NoOutbox":            {withProxy(pgxService.noOutbox), receipt},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			searchtest.RequireBug(t, scenario(bug.service), bug.symptom)
		})
	}
}

func TestCorrectWorkers(t *testing.T) {
	soak.Only(t)
	for name, run := range map[string]service{
		"Connector": withConnector(sqlService.oneTransaction, sqlService.produceThenDelete),
		"Proxy":     withProxy(pgxService.oneTransaction),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			searchtest.RequireCorrect(t, scenario(run))
		})
	}
}
