//go:build postgres

package shapes

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestDeposits(t *testing.T) {
	t.Parallel()
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("deposits", 4)},
		Group:   "ledger", In: "deposits", Input: deposit,
		Setup: func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			database, store := newSchema(t, DepositsTable)
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				return k.Go(name, func(ctx context.Context, p *fakekafka.Process) (err error) {
					proxied := database
					if proxied.Host, err = external.Proxy(p, "db", database.Host); err != nil {
						return err
					}
					db, _ := sql.Open("pgx", proxied.String())
					defer db.Close()
					return StoreDeposits(ctx, p.Bootstrap(), db)
				})
			}
			s.Stored = func(t testing.TB, _ *fakekafka.Cluster, i int) (got, want int) {
				if err := store.QueryRow("SELECT count(*) FROM deposits WHERE id = $1", fmt.Sprint("d-", i)).Scan(&got); err != nil {
					t.Fatal(err)
				}
				return got, 1
			}
		},
		ExactlyOnce: true, Strict: true,
	})
}

func deposit(i int) fakekafka.Record {
	return fakekafka.KV(fmt.Sprint("account-", i%6), fmt.Sprintf(`{"id":"d-%d","cents":100}`, i))
}

// newSchema creates tables in a new schema, which is dropped when t ends.
func newSchema(t testing.TB, tables string) (url.URL, *sql.DB) {
	database, err := url.Parse(os.Getenv("POSTGRES_URL"))
	if err != nil || database.Port() == "" {
		t.Fatal("set POSTGRES_URL to postgres://USER:PASSWORD@HOST:PORT/DATABASE")
	}
	schema := "test_" + rand.Text()
	database.RawQuery = "sslmode=disable&search_path=" + schema // without TLS, the proxy can name statements
	db, _ := sql.Open("pgx", database.String())                 // Exec reports a bad URL
	t.Cleanup(func() { db.Exec("DROP SCHEMA " + schema + " CASCADE"); db.Close() })
	if _, err := db.Exec("CREATE SCHEMA " + schema + ";" + tables); err != nil {
		t.Fatal(err)
	}
	return *database, db
}
