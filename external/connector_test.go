package external_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/external"
)

const (
	insert = "INSERT INTO inbox VALUES (?)"
	query  = "SELECT id FROM outbox WHERE id = ?"
)

func open(t *testing.T, driver string) (*harness, *fakeDB, *sql.DB) {
	h, server := start(t), &fakeDB{wrap: drivers[driver], blocked: make(chan struct{})}
	db := sql.OpenDB(external.Connector(h.p, "db", server))
	t.Cleanup(func() { db.Close() })
	return h, server, db
}

func eachDriver(t *testing.T, test func(*testing.T, *harness, *fakeDB, *sql.DB)) {
	for driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			h, server, db := open(t, driver)
			test(t, h, server, db)
		})
	}
}

func begin(t *testing.T, db *sql.DB) *sql.Tx {
	tx, err := db.Begin()
	require.NoError(t, err)
	return tx
}

func errOf[T any](_ T, err error) error { return err }

func TestConnectorMakesOneStepPerStatement(t *testing.T) {
	eachDriver(t, func(t *testing.T, h *harness, server *fakeDB, db *sql.DB) {
		tx := begin(t, db)
		require.NoError(t, errOf(tx.Exec("SET a = 1")))
		require.NoError(t, errOf(tx.Exec(insert, point{})))
		var got string
		require.NoError(t, tx.QueryRow(query, point{}).Scan(&got))
		require.Equal(t, "point", got)
		stmt, err := tx.Prepare(insert)
		require.NoError(t, err)
		require.NoError(t, errOf(stmt.Exec(point{})))
		require.NoError(t, tx.Commit())
		require.NoError(t, db.Close())
		require.Equal(t, []string{"db INSERT inbox", "db SELECT outbox", "db INSERT inbox", "db COMMIT"}, h.steps())
		require.Equal(t, []string{"begin", "SET a = 1", insert, query, "close rows", insert, "commit", "close"}, server.events())
	})
}

func TestConnectorPassesDriverErrorsAndKeepsConnection(t *testing.T) {
	eachDriver(t, func(t *testing.T, _ *harness, server *fakeDB, db *sql.DB) {
		tx := begin(t, db)
		require.IsType(t, duplicateError{}, errOf(tx.Exec("INSERT INTO duplicate")))
		require.NoError(t, tx.Rollback())
		require.Equal(t, []string{"begin", "rollback"}, server.events())
	})
}

func TestConnectorDoesNotRepeatStatementAfterLostResponse(t *testing.T) {
	eachDriver(t, func(t *testing.T, h *harness, server *fakeDB, db *sql.DB) {
		h.inject("db INSERT inbox", failAfter)
		require.ErrorIs(t, errOf(db.Exec(insert, 1)), errInjected)
		h.inject("db SELECT outbox", failAfter)
		require.ErrorIs(t, errOf(db.Query(query, 1)), errInjected)
		require.NoError(t, errOf(db.Exec(insert, 2)))
		require.Equal(t, []string{insert, "close", query, "close rows", "close", insert}, server.events())
	})
}

func TestConnectorFailedStepEndsTransaction(t *testing.T) {
	for name, c := range map[string]struct {
		step  string
		fault fault
		want  []string
	}{
		"statement":     {"db INSERT inbox", failAfter, []string{"begin", insert, "rollback", "close"}},
		"before commit": {"db COMMIT", failBefore, []string{"begin", insert, "rollback", "close"}},
		"after commit":  {"db COMMIT", failAfter, []string{"begin", insert, "commit", "close"}},
	} {
		t.Run(name, func(t *testing.T) {
			eachDriver(t, func(t *testing.T, h *harness, server *fakeDB, db *sql.DB) {
				h.inject(c.step, c.fault)
				tx := begin(t, db)
				_, _ = tx.Exec(insert, 1)
				require.Error(t, tx.Commit())
				require.Equal(t, c.want, server.events())
			})
		})
	}
}

func TestConnectorCrashClosesConnections(t *testing.T) {
	eachDriver(t, func(t *testing.T, h *harness, server *fakeDB, db *sql.DB) {
		tx := begin(t, db)
		rows, err := tx.Query(query, 1)
		require.NoError(t, err)
		h.app.Crash()
		want := []string{"begin", query, "close rows", "rollback", "close"}
		require.Equal(t, want, server.events())
		require.False(t, rows.Next())
		require.Error(t, rows.Err())
		require.Error(t, tx.Commit())
		require.ErrorContains(t, errOf(db.Exec(insert, 1)), "has ended")
		require.Equal(t, want, server.events())
	})
}

func TestConnectorCrashInterruptsStatement(t *testing.T) {
	h, server, db := open(t, "full")
	result := make(chan error)
	go func() { result <- errOf(db.Exec("UPDATE locked")) }()
	<-server.blocked
	h.app.Crash()
	require.Equal(t, []string{"canceled", "close"}, server.events())
	require.Error(t, <-result)
}

// connectFunc is a connector with its own Connect.
type connectFunc struct {
	driver.Connector
	connect func(context.Context) (driver.Conn, error)
}

func (c connectFunc) Connect(ctx context.Context) (driver.Conn, error) { return c.connect(ctx) }

func TestConnectorCrashInterruptsConnect(t *testing.T) {
	h, server := start(t), &fakeDB{wrap: drivers["full"]}
	var given context.Context
	connector := external.Connector(h.p, "db", connectFunc{server, func(ctx context.Context) (driver.Conn, error) {
		if given != nil {
			h.app.Crash()
			require.NotNil(t, ctx.Done(), "nothing can interrupt the call")
			<-ctx.Done()
			return nil, ctx.Err()
		}
		given = ctx
		return server.Connect(ctx)
	}})
	require.NoError(t, errOf(connector.Connect(context.Background())))
	require.NoError(t, given.Err(), "a driver may keep the context")
	require.ErrorIs(t, errOf(connector.Connect(context.Background())), context.Canceled)
}

func TestConnectorContextEndsStalledCommit(t *testing.T) {
	h, server, db := open(t, "full")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	h.inject("db COMMIT", func(fn func() error) error {
		cancel()
		<-t.Context().Done()
		return fn()
	})
	tx, err := db.BeginTx(ctx, nil)
	require.NoError(t, err)
	require.ErrorIs(t, tx.Commit(), context.Canceled)
	require.Equal(t, []string{"begin", "rollback", "close"}, server.events())
}

func TestConnectorKeepsOptionalFeatures(t *testing.T) {
	_, server, db := open(t, "full")
	require.NoError(t, db.Ping())
	tx, err := db.BeginTx(t.Context(), &sql.TxOptions{ReadOnly: true})
	require.NoError(t, err)
	require.Equal(t, []string{"ping", "begin read only"}, server.events())
	rows, err := tx.Query(query, 1)
	require.NoError(t, err)
	types, err := rows.ColumnTypes()
	require.NoError(t, err)
	require.Equal(t, "TEXT", types[0].DatabaseTypeName())
	require.False(t, rows.NextResultSet())
	require.NoError(t, rows.Err())

	_, _, db = open(t, "skipping")
	require.ErrorContains(t, errOf(db.BeginTx(t.Context(), &sql.TxOptions{ReadOnly: true})), "read-only")
	require.ErrorContains(t, errOf(db.Exec(insert, sql.Named("a", 1))), "named arguments")
	require.ErrorContains(t, errOf(db.Exec(insert)), "takes 1 arguments, not 0")
}

func TestConnectorRejectsBadArguments(t *testing.T) {
	p := start(t).p
	for want, db := range map[string]*sql.DB{
		"the process is nil":   sql.OpenDB(external.Connector(nil, "db", &fakeDB{})),
		"the name is empty":    sql.OpenDB(external.Connector(p, "", &fakeDB{})),
		"the connector is nil": sql.OpenDB(external.Connector(p, "db", nil)),
	} {
		require.ErrorContains(t, db.Ping(), want)
		require.NoError(t, db.Close())
	}
}
