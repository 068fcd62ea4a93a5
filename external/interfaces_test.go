package external_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os/exec"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// driverInterfaces says how Connector treats the exported interfaces of database/sql/driver.
var driverInterfaces = map[string]string{
	"wrapped":                         "Connector Conn Stmt Rows Tx",
	"not wrapped":                     "Driver DriverContext Result ValueConverter Valuer",
	"present if the driver has it":    "ExecerContext QueryerContext ColumnConverter RowsColumnScanner",
	"called through its context form": "Execer Queryer",
	"present with database/sql's default": `Pinger SessionResetter Validator ConnPrepareContext ConnBeginTx NamedValueChecker
		StmtExecContext StmtQueryContext RowsNextResultSet RowsColumnTypeScanType RowsColumnTypeDatabaseTypeName
		RowsColumnTypeLength RowsColumnTypeNullable RowsColumnTypePrecisionScale`,
}

// A wrapper silently hides each interface that a new release of Go adds.
func TestConnectorAccountsForEveryDriverInterface(t *testing.T) {
	t.Parallel()
	binary.UseGo(t)
	files, err := exec.Command("go", "list", "-f", `{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}`, "database/sql/driver").Output()
	require.NoError(t, err)
	var declared, known []string
	for name := range strings.Lines(string(files)) {
		file, err := parser.ParseFile(token.NewFileSet(), strings.TrimSpace(name), nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.TypeSpec); ok && spec.Name.IsExported() {
				if _, ok := spec.Type.(*ast.InterfaceType); ok {
					declared = append(declared, spec.Name.Name)
				}
			}
		}
	}
	for _, names := range driverInterfaces {
		known = append(known, strings.Fields(names)...)
	}
	require.Contains(t, declared, "Pinger")
	require.Subset(t, known, declared)
}

// execOnlyConn and queryOnlyConn need a prepared statement for the other kind of call.
type (
	execOnlyConn  struct{ *basicConn }
	queryOnlyConn struct{ *basicConn }
)

func (c execOnlyConn) Exec(query string, _ []driver.Value) (driver.Result, error) {
	return driver.RowsAffected(2), c.run("direct " + query)
}

func (c queryOnlyConn) Query(query string, args []driver.Value) (driver.Rows, error) {
	return &echoRows{c.basicConn, args}, c.run("direct " + query)
}

// richConn has the optional interfaces that the other fake drivers lack.
type richConn struct{ skippingConn }

func (c richConn) ResetSession(context.Context) error { return c.note("reset") }
func (c richConn) IsValid() bool                      { return c.note("validate") == nil }

func (c richConn) PrepareContext(_ context.Context, query string) (driver.Stmt, error) {
	c.statements++
	return richStmt{basicStmt{c.basicConn, query}}, c.note("prepare with context")
}

type richStmt struct{ basicStmt }

var errRejected = errors.New("rejected argument")

func (richStmt) CheckNamedValue(v *driver.NamedValue) error {
	switch v.Value {
	case "option":
		return driver.ErrRemoveArgument
	case "invalid":
		return errRejected
	case "lower":
		v.Value = "UPPER"
		return nil
	}
	return driver.ErrSkip
}

func (s richStmt) ExecContext(_ context.Context, args []driver.NamedValue) (driver.Result, error) {
	return driver.RowsAffected(3), s.conn.note(fmt.Sprint("exec with context ", args))
}

func (s richStmt) QueryContext(_ context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return &richRows{echoRows{s.conn, []driver.Value{args[0].Value}}, true}, nil
}

type richRows struct {
	echoRows
	more bool
}

func (r *richRows) HasNextResultSet() bool                          { return r.more }
func (*richRows) ColumnTypeScanType(int) reflect.Type               { return reflect.TypeFor[string]() }
func (*richRows) ColumnTypeLength(int) (int64, bool)                { return 7, true }
func (*richRows) ColumnTypeNullable(int) (bool, bool)               { return true, true }
func (*richRows) ColumnTypePrecisionScale(int) (int64, int64, bool) { return 5, 2, true }

func (r *richRows) NextResultSet() error {
	if !r.more {
		return io.EOF
	}
	r.values, r.more = []driver.Value{"second set"}, false
	return nil
}

// observe returns what an application sees of each kind of call.
func observe(db *sql.DB) (seen []string) {
	see := func(values ...any) { seen = append(seen, fmt.Sprintln(values...)) }
	see(db.Ping())
	for _, args := range [][]any{{1}, {point{}}, {"lower"}, {"option", 1}, {"invalid"}} {
		result, err := db.Exec(insert, args...)
		if see(args, err == nil, errors.Is(err, errRejected)); err == nil {
			see(result.RowsAffected())
		}
		rows, err := db.Query(query, args...)
		if see(args, err == nil, errors.Is(err, errRejected)); err != nil {
			continue
		}
		types, _ := rows.ColumnTypes()
		see(*types[0])
		for more := true; more; more = rows.NextResultSet() {
			for rows.Next() {
				var value string
				err := rows.Scan(&value)
				see(value, err)
			}
		}
		see(rows.Err(), rows.Close())
	}
	see(db.Close())
	return seen
}

func TestConnectorBehavesLikeItsDriver(t *testing.T) {
	for name, wrap := range map[string]func(*basicConn) driver.Conn{
		"basic": drivers["basic"], "full": drivers["full"], "skipping": drivers["skipping"],
		"exec only":  func(c *basicConn) driver.Conn { return execOnlyConn{c} },
		"query only": func(c *basicConn) driver.Conn { return queryOnlyConn{c} },
		"rich":       func(c *basicConn) driver.Conn { return richConn{skippingConn{c}} },
	} {
		t.Run(name, func(t *testing.T) {
			direct, wrapped := &fakeDB{wrap: wrap}, &fakeDB{wrap: wrap}
			require.Equal(t, observe(sql.OpenDB(direct)), observe(sql.OpenDB(external.Connector(start(t).p, "db", wrapped))))
			require.Equal(t, direct.events(), wrapped.events())
		})
	}
}
