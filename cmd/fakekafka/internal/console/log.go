// Package console is the log of the command: readable or JSON lines, at a limited rate, written so
// that a slow terminal never blocks the broker.
package console

import (
	"context"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
)

const (
	burstLines     = 200
	linesPerSecond = 20
	queueLines     = 4096
	flushLimit     = 2 * time.Second // after which the output is assumed to have no reader
)

// Log is a logger with its own writing goroutine.
type Log struct {
	*slog.Logger
	out            slog.Handler
	info, warnings *rate.Limiter // separate, so that routine lines cannot hide a warning
	omitted        atomic.Int64
	held           heldWarnings
	queue          chan func()
	closed         chan struct{}
}

// New returns a log that the caller must close. At level debug the rate is not limited.
func New(w io.Writer, level slog.Level, json bool) *Log {
	limit := rate.Limit(linesPerSecond)
	if level <= slog.LevelDebug {
		limit = rate.Inf
	}
	l := &Log{
		out:  newHandler(w, level, json),
		info: rate.NewLimiter(limit, burstLines), warnings: rate.NewLimiter(limit, burstLines),
		queue: make(chan func(), queueLines), closed: make(chan struct{}),
	}
	l.Logger = slog.New(queued{l.out, l})
	go l.write()
	return l
}

func (l *Log) write() {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case job := <-l.queue:
			job()
		case <-tick.C:
			l.reportOmitted()
		case <-l.closed:
			return
		}
	}
}

func (l *Log) reportOmitted() {
	if n := l.omitted.Swap(0); n > 0 {
		slog.New(l.out).Warn("log lines omitted; -log-level debug removes the rate limit", "lines", n)
	}
}

// Flush waits for the lines logged so far to be written.
func (l *Log) Flush() {
	l.held.release(l.Logger)
	done, timeout := make(chan struct{}), time.After(flushLimit)
	select {
	case l.queue <- func() { l.reportOmitted(); close(done) }:
	case <-timeout:
		return
	}
	select {
	case <-done:
	case <-timeout:
	}
}

// Close flushes the log and ends its goroutine.
func (l *Log) Close() {
	l.Flush()
	close(l.closed)
}

func (l *Log) allow(level slog.Level) bool {
	if level < slog.LevelWarn {
		return l.info.Allow()
	}
	return level >= slog.LevelError || l.warnings.Allow()
}

// queued passes records to the log's goroutine.
type queued struct {
	slog.Handler
	log *Log
}

func (q queued) Handle(ctx context.Context, r slog.Record) error {
	if q.log.held.add(ctx, q, r) {
		return nil
	}
	if q.log.allow(r.Level) {
		r = r.Clone()
		select {
		case q.log.queue <- func() { _ = q.Handler.Handle(ctx, r) }: // there is nowhere to report an error
			return nil
		default:
		}
	}
	q.log.omitted.Add(1)
	return nil
}

func (q queued) WithAttrs(a []slog.Attr) slog.Handler { return queued{q.Handler.WithAttrs(a), q.log} }
func (q queued) WithGroup(name string) slog.Handler   { return queued{q.Handler.WithGroup(name), q.log} }
