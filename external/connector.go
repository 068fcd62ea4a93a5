package external

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// Connector wraps c, for [database/sql.OpenDB], so that statements and commits are steps. Their names
// have the verb and the table: "db INSERT inbox", "db COMMIT". BEGIN, ROLLBACK, pings, preparing and
// session settings are not steps.
//
// A step that a search fails also closes its connection, as a network error would, so the server
// rolls back its transaction. When the incarnation crashes or exits, its statements are canceled and
// its connections are closed before the next incarnation starts.
//
// [database/sql.Conn.Raw] receives the wrapper, not the driver's connection. If p or c is nil or name
// is empty, every attempt to connect fails.
//
// A step's name omits the schema and replaces numbers, so each run can have its own schema or
// tables.
func Connector(p *fakekafka.Process, name string, c driver.Connector) driver.Connector {
	w := &connector{p: p, name: name, next: c}
	if p != nil {
		closed := make(chan struct{})
		context.AfterFunc(p.Context(), func() {
			w.sessions.closeAll()
			close(closed)
		})
		p.Cleanup(func() { <-closed })
	}
	return w
}

type connector struct {
	p        *fakekafka.Process
	name     string
	next     driver.Connector
	sessions closers
}

func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	faketime.Latency()
	err := usable(c.p, c.name)
	if c.next == nil {
		err = errors.New("the connector is nil")
	}
	if err != nil {
		return nil, fmt.Errorf("external: Connector %q: %w", c.name, err)
	}
	defer core.AwaitServer(c.p, c.name)()
	ctx, cancel := within(c.p.Context(), ctx)
	next, err := c.next.Connect(ctx)
	if err != nil {
		cancel()
		return nil, err
	}
	s := newSession(c.p, c.name, next)
	context.AfterFunc(s.ctx, cancel) // a driver may use the context until the connection is closed
	w := &conn{s, c.sessions.add(func() { _ = s.close() })}
	return w.withDirectCalls(), nil
}

func (c *connector) Driver() driver.Driver {
	if c.next == nil {
		return nil
	}
	return c.next.Driver()
}

func (c *connector) Close() error {
	if next, ok := c.next.(io.Closer); ok {
		defer faketime.Pace(faketime.PaceLimit, nil)()
		return next.Close()
	}
	return nil
}
