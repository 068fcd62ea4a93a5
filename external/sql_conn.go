package external

import (
	"context"
	"database/sql/driver"

	"github.com/fakekafka/fakekafka/external/internal/stepname"
)

// conn implements the optional interfaces of a driver's connection. Where the driver lacks one, conn
// does what database/sql would do without it.
type conn struct {
	*session
	unregister func()
}

// connExecer and connQueryer are separate types because database/sql converts arguments differently
// if their methods exist.
type (
	connExecer  struct{ c *conn }
	connQueryer struct{ c *conn }
)

// withDirectCalls adds ExecContext and QueryContext if the driver runs unprepared statements.
func (c *conn) withDirectCalls() driver.Conn {
	switch execs, queries := execer(c.next) != nil, queryer(c.next) != nil; {
	case execs && queries:
		return struct {
			*conn
			connExecer
			connQueryer
		}{c, connExecer{c}, connQueryer{c}}
	case execs:
		return struct {
			*conn
			connExecer
		}{c, connExecer{c}}
	case queries:
		return struct {
			*conn
			connQueryer
		}{c, connQueryer{c}}
	}
	return c
}

func (c *conn) Close() error {
	defer c.unregister()
	return c.close()
}

func (c *conn) IsValid() bool {
	return nil == c.use(func() error {
		if next, ok := c.next.(driver.Validator); ok && !next.IsValid() {
			return driver.ErrBadConn
		}
		return nil
	})
}

func (c *conn) ResetSession(ctx context.Context) error {
	return c.useContext(ctx, func(ctx context.Context) error {
		if next, ok := c.next.(driver.SessionResetter); ok {
			return next.ResetSession(ctx)
		}
		return nil
	})
}

func (c *conn) Ping(ctx context.Context) error {
	return c.useContext(ctx, func(ctx context.Context) error {
		if next, ok := c.next.(driver.Pinger); ok {
			return next.Ping(ctx)
		}
		return nil
	})
}

func (c *conn) CheckNamedValue(v *driver.NamedValue) error {
	if next, ok := c.next.(driver.NamedValueChecker); ok {
		return next.CheckNamedValue(v)
	}
	return driver.ErrSkip
}

func (c *conn) Prepare(query string) (driver.Stmt, error) {
	return c.PrepareContext(context.Background(), query)
}

func (c *conn) PrepareContext(ctx context.Context, query string) (driver.Stmt, error) {
	s := &stmt{session: c.session, query: query, step: stepname.SQL(query)}
	err := c.useContext(ctx, func(ctx context.Context) (err error) {
		if s.next, err = prepare(ctx, c.next, query); err == nil {
			s.resource, s.inputs = c.track(s.next.Close), s.next.NumInput()
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if next, ok := s.next.(columnConverter); ok {
		return convertingStmt{s, next}, nil
	}
	return s, nil
}

// ExecContext prepares the statement itself if the driver returns driver.ErrSkip. The step has begun
// by then, so leaving that to database/sql would make two steps of one statement.
func (e connExecer) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	c, exec := e.c, execer(e.c.next)
	return c.exec(ctx, stepname.SQL(query), &statement{query, args}, func(ctx context.Context) (driver.Result, error) {
		if result, err := exec(ctx, query, args); err != driver.ErrSkip {
			return result, err
		}
		s, args, err := prepareFor(ctx, c.next, query, args)
		if err != nil {
			return nil, err
		}
		defer s.Close()
		return execStmt(ctx, s, args)
	})
}

// QueryContext treats driver.ErrSkip as ExecContext does.
func (q connQueryer) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	c, run := q.c, queryer(q.c.next)
	return c.query(ctx, stepname.SQL(query), &statement{query, args}, func(ctx context.Context, r *rows) (err error) {
		if r.next, err = run(ctx, query, args); err != driver.ErrSkip {
			return err
		}
		if r.stmt, args, err = prepareFor(ctx, c.next, query, args); err != nil {
			return err
		}
		if r.next, err = queryStmt(ctx, r.stmt, args); err != nil {
			_ = r.stmt.Close()
		}
		return err
	})
}

func (s *session) exec(ctx context.Context, name string, st *statement, run func(context.Context) (driver.Result, error)) (driver.Result, error) {
	ctx, cancel := within(s.ctx, ctx)
	defer cancel()
	var result driver.Result
	err := s.step(ctx, name, st, func() (err error) {
		result, err = run(ctx)
		return err
	})
	if err != nil {
		return nil, err
	}
	return result, nil
}

func (c *conn) Begin() (driver.Tx, error) { return c.BeginTx(context.Background(), driver.TxOptions{}) }

func (c *conn) BeginTx(ctx context.Context, opts driver.TxOptions) (driver.Tx, error) {
	t := &tx{session: c.session}
	t.ctx, t.cancel = within(c.ctx, ctx) // drivers use the context until the transaction ends
	err := c.use(func() (err error) {
		if t.next, err = begin(t.ctx, c.next, opts); err == nil {
			t.resource = c.track(t.next.Rollback)
		}
		return err
	})
	if err != nil {
		t.cancel()
		return nil, err
	}
	return t, nil
}

type tx struct {
	session  *session
	next     driver.Tx
	resource *resource
	ctx      context.Context
	cancel   context.CancelFunc
}

func (t *tx) Commit() error {
	defer t.cancel()
	called := false
	err := t.session.step(t.ctx, "COMMIT", nil, func() error {
		called = true
		t.session.untrack(t.resource)
		return t.next.Commit()
	})
	if !called { // database/sql does not roll back after a failed commit
		_ = t.session.close()
	}
	return err
}

func (t *tx) Rollback() error {
	defer t.cancel()
	err := t.session.release(t.resource)
	// database/sql reuses the connection of a canceled transaction only if it has these interfaces.
	_, resets := t.session.next.(driver.SessionResetter)
	_, validates := t.session.next.(driver.Validator)
	if t.ctx.Err() != nil && !(resets && validates) {
		_ = t.session.close()
	}
	return err
}
