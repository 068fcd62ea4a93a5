package external

import (
	"context"
	"database/sql/driver"
)

// stmt is a prepared statement. Each execution is a step.
type stmt struct {
	session  *session
	next     driver.Stmt
	resource *resource
	query    string
	step     string
	inputs   int
}

// columnConverter is the deprecated driver.ColumnConverter, which drivers still implement.
type columnConverter interface {
	ColumnConverter(index int) driver.ValueConverter
}

// convertingStmt is a separate type because database/sql converts differently if the method exists.
type convertingStmt struct {
	*stmt
	columnConverter
}

func (s *stmt) Close() error  { return s.session.release(s.resource) }
func (s *stmt) NumInput() int { return s.inputs }

func (s *stmt) CheckNamedValue(v *driver.NamedValue) error {
	for _, next := range []any{s.next, s.session.next} {
		if checker, ok := next.(driver.NamedValueChecker); ok {
			return checker.CheckNamedValue(v)
		}
	}
	return driver.ErrSkip
}

func (s *stmt) Exec(args []driver.Value) (driver.Result, error) {
	return s.ExecContext(context.Background(), named(args))
}

func (s *stmt) Query(args []driver.Value) (driver.Rows, error) {
	return s.QueryContext(context.Background(), named(args))
}

func (s *stmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.session.exec(ctx, s.step, &statement{s.query, args}, func(ctx context.Context) (driver.Result, error) {
		return execStmt(ctx, s.next, args)
	})
}

func (s *stmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return s.session.query(ctx, s.step, &statement{s.query, args}, func(ctx context.Context, r *rows) (err error) {
		r.next, err = queryStmt(ctx, s.next, args)
		return err
	})
}
