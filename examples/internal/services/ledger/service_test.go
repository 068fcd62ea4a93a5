//go:build long && postgres

package main

import (
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/fakekafka/fakekafka/examples/internal/pgtest"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/soak"
	"github.com/fakekafka/fakekafka/servicetest"
)

//go:embed schema.sql
var schema string

// The test binary is also the service, which saves a second build.
func TestMain(m *testing.M) {
	if os.Getenv("LEDGER_CHILD") != "" {
		main()
		return
	}
	m.Run()
}

func TestCorrectWorkers(t *testing.T) {
	soak.Only(t)
	cents := func(i int) int { return i%10 - 2 } // 0 is invalid
	isMalformed := func(i int) bool { return i%10 == 5 }
	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("postings", 4)},
		Group:   "ledger", In: "postings",
		Input: func(i int) fakekafka.Record {
			account := fmt.Sprint("account-", i%7)
			if isMalformed(i) {
				return fakekafka.KV(account, "not JSON")
			}
			return fakekafka.KV(account, fmt.Sprintf(`{"id":"p-%d","account":%q,"cents":%d}`, i, account, cents(i)))
		},
		Setup: func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			database, conn := pgtest.NewSchema(t, schema)
			s.Start = func(t testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				return k.Exec(name, func(p *fakekafka.Process) *exec.Cmd {
					proxied := database
					host, err := external.Proxy(p, "db", database.Host)
					assert.NoError(t, err)
					proxied.Host = host
					cmd := exec.Command(os.Args[0])
					cmd.Env = append(os.Environ(), "LEDGER_CHILD=1", "DATABASE_URL="+proxied.String())
					return cmd
				})
			}
			s.Stored = func(t testing.TB, _ *fakekafka.Cluster, i int) (got, want int) {
				if cents(i) != 0 && !isMalformed(i) {
					want = 1
				}
				return pgtest.Number(t, conn, "SELECT count(*) FROM entries WHERE posting_id = $1", fmt.Sprint("p-", i)), want
			}
		},
		ExactlyOnce: true, Strict: true,
		Skip: []string{"AbortedInput"}, // kafka-go delivers aborted records
	})
}
