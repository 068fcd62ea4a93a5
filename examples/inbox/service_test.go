//go:build postgres

package inbox

import (
	"context"
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/examples/internal/pgtest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestService(t *testing.T) {
	t.Parallel()
	run := withConnector(sqlService.oneTransaction, sqlService.produceThenDelete)
	// Each deposit has its own account, whose balance shows how often it was credited.
	account := func(i int) string { return fmt.Sprint("account-", i) }
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("deposits", 2), fakekafka.Topic("receipts", 1)},
		Group:   "ledger", In: "deposits", Out: "receipts",
		Skip: []string{"OddInput"}, // it has no dead-letter topic, so it stops at a deposit that it cannot read
		Input: func(i int) fakekafka.Record {
			return fakekafka.V(fmt.Sprintf(`{"id": "d-%d", "account": %q, "amount": 1}`, i, account(i)))
		},
		Output: func(i int) []fakekafka.Record {
			return []fakekafka.Record{fakekafka.KV(account(i), fmt.Sprint("d-", i))}
		},
		Setup: func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			database, conn := pgtest.NewSchema(t, schema)
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error { return run(ctx, p, database) })
			}
			s.Stored = func(t testing.TB, _ *fakekafka.Cluster, i int) (got, want int) {
				got = pgtest.Number(t, conn, "SELECT coalesce(sum(balance), 0) FROM accounts WHERE name = $1", account(i))
				if got > 1 { // ExactlyOnce would also forbid a second receipt, which an outbox may send
					t.Errorf("deposit %d was credited %d times", i, got)
				}
				return got, 1
			}
		},
	})
}
