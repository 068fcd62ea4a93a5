//go:build postgres

// Package pgtest gives a test its own tables on the PostgreSQL server in POSTGRES_URL.
package pgtest

import (
	"context"
	"crypto/rand"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

// NewSchema runs statements in a new schema, which is dropped when the test ends. It returns the URL of
// the schema and a connection for the test.
func NewSchema(t testing.TB, statements string) (url.URL, *pgx.Conn) {
	database, err := url.Parse(os.Getenv("POSTGRES_URL"))
	require.True(t, err == nil && database.Port() != "", "set POSTGRES_URL to postgres://USER:PASSWORD@HOST:PORT/DATABASE, or use with-postgres")
	name := "run_" + strings.ToLower(rand.Text())
	query := database.Query()
	query.Set("search_path", name)
	query.Set("sslmode", "disable") // so that the proxy can name the statements
	database.RawQuery = query.Encode()

	ctx := context.Background()
	conn, err := pgx.Connect(ctx, database.String())
	require.NoError(t, err)
	t.Cleanup(func() {
		defer conn.Close(ctx)
		_, err := conn.Exec(ctx, "DROP SCHEMA IF EXISTS "+name+" CASCADE")
		require.NoError(t, err)
	})
	_, err = conn.Exec(ctx, "CREATE SCHEMA "+name+";"+statements)
	require.NoError(t, err)
	return *database, conn
}

// Number returns the result of a query for one number.
func Number(t testing.TB, conn *pgx.Conn, query string, args ...any) (n int) {
	require.NoError(t, conn.QueryRow(context.Background(), query, args...).Scan(&n))
	return n
}
