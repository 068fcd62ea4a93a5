//go:build postgres && !faketime

package shapes

import (
	"fmt"
	"os/exec"
	"testing"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

func TestLedger(t *testing.T) {
	t.Parallel()
	ledger := fakekafka.Build(t, "../programs/ledger")
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("deposits", 4)},
		Group:   "ledger", In: "deposits",
		Input: func(i int) fakekafka.Record { return fakekafka.V(fmt.Sprint("d-", i)) },
		Setup: func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			database, db := newSchema(t, "CREATE TABLE deposits (id text PRIMARY KEY)")
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				return k.Exec(name, func(p *fakekafka.Process) *exec.Cmd {
					proxied, err := database, error(nil)
					if proxied.Host, err = external.Proxy(p, "db", database.Host); err != nil {
						return &exec.Cmd{Err: err}
					}
					return ledger.Env("KAFKA_BROKER="+p.Bootstrap(), "DATABASE_URL="+proxied.String()).Command()
				})
			}
			s.Stored = func(t testing.TB, _ *fakekafka.Cluster, i int) (got, want int) {
				if err := db.QueryRow("SELECT count(*) FROM deposits WHERE id = $1", fmt.Sprint("d-", i)).Scan(&got); err != nil {
					t.Fatal(err)
				}
				return got, 1
			}
		},
		ExactlyOnce: true,
	})
}
