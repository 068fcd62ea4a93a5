//go:build long && postgres

package archiver

import (
	"context"
	"database/sql"
	_ "embed"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/stdlib"

	"github.com/fakekafka/fakekafka/examples/internal/pgtest"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/soak"
	"github.com/fakekafka/fakekafka/servicetest"
)

//go:embed schema.sql
var schema string

func TestCorrectWorkers(t *testing.T) {
	soak.Only(t)
	isInvalid := func(i int) bool { return i%10 == 2 }
	account := func(i int) string { return fmt.Sprint("a-", i%7) }
	note := func(i int) string { return []string{"rent", "fuel", ""}[i%3] }
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("payments", 4)},
		Group:   "archiver", In: "payments",
		Input: func(i int) fakekafka.Record {
			if isInvalid(i) {
				return fakekafka.KV(account(i), fmt.Sprint("not JSON ", i))
			}
			optional := ""
			if note(i) != "" {
				optional = fmt.Sprintf(`,"note":%q`, note(i))
			}
			return fakekafka.KV(account(i), fmt.Sprintf(`{"id":"p-%d","account":%q,"amount_cents":%d%s}`, i, account(i), 100+i, optional))
		},
		Setup: func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			_, conn := pgtest.NewSchema(t, schema)
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
					db := sql.OpenDB(external.Connector(p, "db", stdlib.GetConnector(*conn.Config())))
					defer db.Close()
					return Run(ctx, p.Addrs(), db)
				})
			}
			s.Stored = func(t testing.TB, _ *fakekafka.Cluster, i int) (got, want int) {
				if !isInvalid(i) {
					want = 1
				}
				const query = "SELECT count(*) FROM payments WHERE id = $1 AND account = $2 AND amount_cents = $3 AND note = $4"
				return pgtest.Number(t, conn, query, fmt.Sprint("p-", i), account(i), 100+i, note(i)), want
			}
		},
		ExactlyOnce: true, Strict: true,
		Skip: []string{"AbortedInput"}, // kafka-go delivers aborted records
	})
}
