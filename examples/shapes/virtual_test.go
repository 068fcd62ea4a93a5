//go:build postgres && faketime

package shapes

import (
	"context"
	"database/sql"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestClockWaitsForPostgres(t *testing.T) {
	database, _ := newSchema(t, DepositsTable)
	k := fakekafka.Start(t)
	p := k.Go("a", func(ctx context.Context, _ *fakekafka.Process) error {
		<-ctx.Done()
		return nil
	}).Process()
	config, err := pgx.ParseConfig(database.String())
	require.NoError(t, err)
	database.Host, err = external.Proxy(p, "db", database.Host)
	require.NoError(t, err)
	throughProxy, err := sql.Open("pgx", database.String())
	require.NoError(t, err)

	for name, db := range map[string]*sql.DB{"Proxy": throughProxy, "Connector": sql.OpenDB(external.Connector(p, "db", stdlib.GetConnector(*config)))} {
		t.Run(name, func(t *testing.T) {
			defer db.Close()
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			_, err := db.ExecContext(ctx, "DO $$ BEGIN RAISE NOTICE 'a first part'; PERFORM pg_sleep(2); END $$")
			require.NoError(t, err)

			holder, err := db.BeginTx(ctx, nil)
			require.NoError(t, err)
			_, err = holder.Exec("LOCK TABLE deposits")
			require.NoError(t, err)
			time.AfterFunc(200*time.Millisecond, func() { holder.Rollback() })
			_, err = db.ExecContext(ctx, "DELETE FROM deposits")
			require.NoError(t, err)

			time.Sleep(time.Hour)
			require.NotContains(t, k.Timeline(), "time limit")
		})
	}
}
