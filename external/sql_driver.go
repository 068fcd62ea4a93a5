package external

//lint:file-ignore SA1019 This file calls drivers that have only the deprecated methods.

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
)

// The functions of this file call a driver's method that takes a context, or else its older one.

// direct runs a statement without preparing it.
type direct[T any] func(ctx context.Context, query string, args []driver.NamedValue) (T, error)

// execer returns nil if the driver executes only prepared statements.
func execer(c driver.Conn) direct[driver.Result] {
	switch c := c.(type) {
	case driver.ExecerContext:
		return c.ExecContext
	case driver.Execer:
		return withoutContext(c.Exec)
	}
	return nil
}

// queryer returns nil if the driver queries only with prepared statements.
func queryer(c driver.Conn) direct[driver.Rows] {
	switch c := c.(type) {
	case driver.QueryerContext:
		return c.QueryContext
	case driver.Queryer:
		return withoutContext(c.Query)
	}
	return nil
}

func withoutContext[T any](run func(string, []driver.Value) (T, error)) direct[T] {
	return func(ctx context.Context, query string, args []driver.NamedValue) (T, error) {
		return positional(ctx, args, func(values []driver.Value) (T, error) { return run(query, values) })
	}
}

func prepare(ctx context.Context, c driver.Conn, query string) (driver.Stmt, error) {
	if c, ok := c.(driver.ConnPrepareContext); ok {
		return c.PrepareContext(ctx, query)
	}
	return c.Prepare(query)
}

// prepareFor also converts the arguments and checks their number, which drivers leave to database/sql.
func prepareFor(ctx context.Context, c driver.Conn, query string, args []driver.NamedValue) (driver.Stmt, []driver.NamedValue, error) {
	s, err := prepare(ctx, c, query)
	if err != nil {
		return nil, nil, err
	}
	if args, err = statementArgs(s, args); err != nil {
		_ = s.Close()
		return nil, nil, err
	}
	return s, args, nil
}

// statementArgs applies a statement's own conversions to arguments that the connection has accepted.
func statementArgs(s driver.Stmt, args []driver.NamedValue) (converted []driver.NamedValue, err error) {
	inputs := s.NumInput()
	for _, arg := range args {
		arg.Ordinal, err = len(converted)+1, driver.ErrSkip
		if checker, ok := s.(driver.NamedValueChecker); ok {
			err = checker.CheckNamedValue(&arg)
		}
		if columns, ok := s.(columnConverter); ok && err == driver.ErrSkip && (inputs < 0 || arg.Ordinal <= inputs) {
			arg.Value, err = columns.ColumnConverter(arg.Ordinal - 1).ConvertValue(arg.Value)
		}
		switch err {
		case nil, driver.ErrSkip:
			converted = append(converted, arg)
		case driver.ErrRemoveArgument:
		default:
			return nil, fmt.Errorf("external: converting argument %d: %w", arg.Ordinal, err)
		}
	}
	if inputs >= 0 && inputs != len(converted) {
		return nil, fmt.Errorf("external: the statement takes %d arguments, not %d", inputs, len(converted))
	}
	return converted, nil
}

func begin(ctx context.Context, c driver.Conn, opts driver.TxOptions) (driver.Tx, error) {
	if c, ok := c.(driver.ConnBeginTx); ok {
		return c.BeginTx(ctx, opts)
	}
	if opts != (driver.TxOptions{}) {
		return nil, errors.New("external: the driver supports no isolation levels or read-only transactions")
	}
	return c.Begin()
}

func execStmt(ctx context.Context, s driver.Stmt, args []driver.NamedValue) (driver.Result, error) {
	if s, ok := s.(driver.StmtExecContext); ok {
		return s.ExecContext(ctx, args)
	}
	return positional(ctx, args, s.Exec)
}

func queryStmt(ctx context.Context, s driver.Stmt, args []driver.NamedValue) (driver.Rows, error) {
	if s, ok := s.(driver.StmtQueryContext); ok {
		return s.QueryContext(ctx, args)
	}
	return positional(ctx, args, s.Query)
}

func positional[T any](ctx context.Context, args []driver.NamedValue, run func([]driver.Value) (T, error)) (none T, err error) {
	var values []driver.Value
	for _, arg := range args {
		if arg.Name != "" {
			return none, errors.New("external: the driver supports no named arguments")
		}
		values = append(values, arg.Value)
	}
	if err := ctx.Err(); err != nil {
		return none, err
	}
	return run(values)
}

func named(values []driver.Value) (args []driver.NamedValue) {
	for i, value := range values {
		args = append(args, driver.NamedValue{Ordinal: i + 1, Value: value})
	}
	return args
}
