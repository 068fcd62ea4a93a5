package external

import (
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// closeLimit bounds the wait for a driver call that ignores the cancellation of its context.
const closeLimit = 5 * time.Second

// session guards a driver's connection. A crash closes the connection from another goroutine, and
// drivers do not allow concurrent calls, so every call goes through use.
type session struct {
	p      *fakekafka.Process
	name   string
	next   driver.Conn
	ctx    context.Context // ends when the connection is to be closed
	cancel context.CancelFunc

	content atomic.Uint32 // of its last statement

	lock   chan struct{} // not a mutex, which would stop the time of a bubble
	open   []*resource
	closed bool
}

// resource is a statement, transaction or result that must end before its connection does.
type resource struct{ release func() error }

func newSession(p *fakekafka.Process, name string, next driver.Conn) *session {
	s := &session{p: p, name: name, next: next, lock: make(chan struct{}, 1)}
	s.ctx, s.cancel = context.WithCancel(p.Context())
	return s
}

// use calls fn with exclusive access. If the session has ended, it returns driver.ErrBadConn without
// calling fn, so database/sql can safely retry on another connection.
func (s *session) use(fn func() error) error {
	s.lock <- struct{}{}
	defer func() { <-s.lock }()
	if s.ctx.Err() != nil {
		return driver.ErrBadConn
	}
	defer core.AwaitServer(s.p, s.name)()
	err := fn()
	if err != nil && err != io.EOF {
		// pgx now cancels the statement in the background, on a new connection.
		faketime.Pace(time.Millisecond, nil)
	}
	return err
}

// useContext is use for a call that the end of the session must interrupt.
func (s *session) useContext(ctx context.Context, fn func(context.Context) error) error {
	ctx, cancel := within(s.ctx, ctx)
	defer cancel()
	return s.use(func() error { return fn(ctx) })
}

// step is use as a step, unless the name is empty. An injected error closes the session.
// A nil statement is a COMMIT, which has the content of the step before it.
func (s *session) step(ctx context.Context, name string, st *statement, fn func() error) error {
	if name == "" || s.ctx.Err() != nil {
		return s.use(fn)
	}
	call := describe(s.p, func() uint32 {
		if st != nil {
			s.content.Store(st.content())
		}
		return s.content.Load()
	})
	injected, err := step(ctx, s.p, s.name+" "+name, call, func() error { return s.use(fn) })
	if injected {
		_ = s.close()
	}
	return err
}

// track registers a resource. The caller holds the lock.
func (s *session) track(release func() error) *resource {
	r := &resource{release}
	s.open = append(s.open, r)
	return r
}

// untrack reports whether r was open. The caller holds the lock.
func (s *session) untrack(r *resource) bool {
	i := slices.Index(s.open, r)
	if i >= 0 {
		s.open = slices.Delete(s.open, i, i+1)
	}
	return i >= 0
}

// release ends a resource, unless that has happened.
func (s *session) release(r *resource) error {
	return s.use(func() error {
		if !s.untrack(r) {
			return nil
		}
		return r.release()
	})
}

// close interrupts the current call, ends all resources and closes the driver's connection.
func (s *session) close() error {
	s.cancel()
	result := make(chan error, 1)
	go func() {
		s.lock <- struct{}{}
		defer func() { <-s.lock }()
		if s.closed {
			result <- nil
			return
		}
		defer core.AwaitServer(s.p, s.name)()
		for _, r := range slices.Backward(s.open) {
			_ = r.release()
		}
		s.open, s.closed = nil, true
		result <- s.next.Close()
	}()
	limit := time.NewTimer(closeLimit)
	defer limit.Stop()
	select {
	case err := <-result:
		return err
	case <-limit.C:
		return errors.New("external: the driver is still busy with a canceled call")
	}
}
