package external

import (
	"bytes"
	"context"
	"database/sql/driver"
	"io"
	"reflect"
)

// rows is the result of a query. It has the optional interfaces for which database/sql has a default.
type rows struct {
	session  *session
	next     driver.Rows
	stmt     driver.Stmt // set if the statement was prepared only for this query
	resource *resource
	columns  []string
	cancel   context.CancelFunc
}

// query runs a step in which run sets the driver's rows.
func (s *session) query(ctx context.Context, name string, st *statement, run func(context.Context, *rows) error) (driver.Rows, error) {
	r := &rows{session: s}
	ctx, r.cancel = within(s.ctx, ctx) // drivers use the context until the rows are closed
	err := s.step(ctx, name, st, func() error {
		if err := run(ctx, r); err != nil {
			return err
		}
		r.resource, r.columns = s.track(r.release), r.next.Columns()
		return nil
	})
	if err != nil {
		r.cancel()
		return nil, err
	}
	return r.withScanner(), nil
}

func (r *rows) release() error {
	if r.stmt != nil {
		defer r.stmt.Close()
	}
	return r.next.Close()
}

func (r *rows) Close() error {
	defer r.cancel()
	return r.session.release(r.resource)
}

func (r *rows) Columns() []string { return r.columns }

func (r *rows) Next(dest []driver.Value) error {
	return r.session.use(func() error {
		err := r.next.Next(dest)
		for i, value := range dest { // a crash may free the driver's buffers during a Scan
			if b, ok := value.([]byte); ok && err == nil {
				dest[i] = bytes.Clone(b)
			}
		}
		return err
	})
}

// optional calls fn if the driver's rows implement T and the session has not ended.
func optional[T any](r *rows, fn func(T)) {
	if next, ok := r.next.(T); ok {
		_ = r.session.use(func() error {
			fn(next)
			return nil
		})
	}
}

func (r *rows) HasNextResultSet() (has bool) {
	optional(r, func(next driver.RowsNextResultSet) { has = next.HasNextResultSet() })
	return has
}

func (r *rows) NextResultSet() error {
	return r.session.use(func() error {
		next, ok := r.next.(driver.RowsNextResultSet)
		if !ok {
			return io.EOF
		}
		err := next.NextResultSet()
		if err == nil {
			r.columns = next.Columns()
		}
		return err
	})
}

func (r *rows) ColumnTypeScanType(i int) reflect.Type {
	t := reflect.TypeFor[any]()
	optional(r, func(next driver.RowsColumnTypeScanType) { t = next.ColumnTypeScanType(i) })
	return t
}

func (r *rows) ColumnTypeDatabaseTypeName(i int) (name string) {
	optional(r, func(next driver.RowsColumnTypeDatabaseTypeName) { name = next.ColumnTypeDatabaseTypeName(i) })
	return name
}

func (r *rows) ColumnTypeLength(i int) (length int64, ok bool) {
	optional(r, func(next driver.RowsColumnTypeLength) { length, ok = next.ColumnTypeLength(i) })
	return length, ok
}

func (r *rows) ColumnTypeNullable(i int) (nullable, ok bool) {
	optional(r, func(next driver.RowsColumnTypeNullable) { nullable, ok = next.ColumnTypeNullable(i) })
	return nullable, ok
}

func (r *rows) ColumnTypePrecisionScale(i int) (precision, scale int64, ok bool) {
	optional(r, func(next driver.RowsColumnTypePrecisionScale) {
		precision, scale, ok = next.ColumnTypePrecisionScale(i)
	})
	return precision, scale, ok
}
