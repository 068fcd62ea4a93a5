package external_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/external"
)

type scanningConn struct{ *basicConn }

func (c scanningConn) QueryContext(_ context.Context, _ string, args []driver.NamedValue) (driver.Rows, error) {
	return &scanningRows{echoRows: echoRows{c.basicConn, []driver.Value{args[0].Value}}}, nil
}

// scanningRows can scan into a *point, which database/sql cannot. Close overwrites its buffer.
type scanningRows struct {
	echoRows
	buffer []byte
}

func (*scanningRows) Next([]driver.Value) error { return errors.New("unexpected call of Next") }

func (r *scanningRows) NextRow() error {
	row := []driver.Value{""}
	err := r.echoRows.Next(row)
	r.buffer = []byte(row[0].(string))
	return err
}

func (r *scanningRows) ScanColumn(ctx driver.ScanContext, _ int, dest any) error {
	if _, ok := dest.(*point); ok {
		return nil
	}
	return sql.ConvertAssign(ctx, dest, r.buffer)
}

func (r *scanningRows) Close() error {
	clear(r.buffer)
	return nil
}

func TestConnectorLetsDriverScanColumns(t *testing.T) {
	h, server := start(t), &fakeDB{wrap: func(c *basicConn) driver.Conn { return scanningConn{c} }}
	db := sql.OpenDB(external.Connector(h.p, "db", server))
	defer db.Close()
	require.NoError(t, db.QueryRow(query, "(1,2)").Scan(&point{}))

	rows, err := db.Query(query, "text")
	require.NoError(t, err)
	defer rows.Close()
	require.True(t, rows.Next())
	var raw sql.RawBytes
	require.NoError(t, rows.Scan(&raw))
	h.app.Crash()
	require.Equal(t, "text", string(raw))
	require.False(t, rows.Next())
	require.ErrorIs(t, rows.Err(), driver.ErrBadConn)
}
