package share

import (
	"io"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func (f *fetch) maxWait() time.Duration {
	wait := time.Duration(f.req.MaxWaitMillis) * time.Millisecond
	if limit := f.s.m.FetchCap.For(int64(f.req.MinBytes), f.s.empties); limit > 0 {
		return min(wait, limit)
	}
	return wait
}

// poll acquires records, and waits for them if there are too few.
func (f *fetch) poll() error {
	s, deadline := f.s, time.Now().Add(f.maxWait())
	if f.r.ResourceError != nil || f.r.Access != nil && f.r.Access.Changed {
		f.queueAll()
	}
	defer f.requeue()
	if f.req.MinBytes > 1 {
		if err := f.awaitMinBytes(deadline); err != nil || f.topError != wire.None {
			return err
		}
	}
	err := f.repeat(deadline, f.acquire, func() bool { return f.acquired() || f.req.MinBytes < 1 })
	s.empties.Observe(f.acquired())
	return err
}

// queueAll makes the request visit every target, because an error can also affect the idle ones.
func (f *fetch) queueAll() {
	for _, t := range f.s.sortedTargets() {
		t.Changed()
	}
	f.s.unvisited = true
}

// requeue gives the partitions of this response their next turn after all others.
func (f *fetch) requeue() {
	for t := range f.failed {
		t.Changed()
	}
	for _, t := range f.served {
		t.Changed()
	}
}

// awaitMinBytes waits without acquiring, so that other members can take the records meanwhile.
func (f *fetch) awaitMinBytes(deadline time.Time) error {
	want, total, sizes := min(int(f.req.MinBytes), f.budget.MaxBytes), 0, map[*target]int{}
	var order []*target
	defer f.r.EndDelay()
	err := f.repeat(deadline, func(t *target, l metadata.Locked) {
		before, seen := sizes[t]
		if !seen {
			order = append(order, t)
		}
		sizes[t] = t.p.state.Readable(l.Log(), want)
		total += sizes[t] - before
		if total > 0 {
			limit := time.Duration(f.req.MaxWaitMillis) * time.Millisecond
			f.r.NoteDelay(transport.Delay{Kind: transport.ByMinBytes, Bytes: int64(total), MinBytes: int64(want), Limit: limit})
		} else {
			f.r.EndDelay() // another member has taken the records
		}
	}, func() bool { return total >= want })
	for _, t := range order {
		t.Changed()
	}
	return err
}

// repeat visits changed targets until done returns true, an error is due or the deadline passes.
func (f *fetch) repeat(deadline time.Time, visit visitor, done func() bool) error {
	s := f.s
	for epoch := s.epoch; ; {
		select {
		case <-s.queue.wake.C: // the visit covers it
		default:
		}
		f.visitQueued(visit)
		if done() || f.mustRespond() || !time.Now().Before(deadline) {
			return nil
		}
		if err := f.wait(deadline); err != nil {
			return err
		}
		if s.closed || s.epoch != epoch {
			f.topError = wire.InvalidShareSessionEpoch
			s.queue.signal() // the signal may have been for the newer request
			return nil
		}
		if f.r.ResourceError != nil { // it may have been set during the wait
			f.queueAll()
		}
	}
}

// wait blocks, without the session's lock, until a target changes or the deadline passes. It returns
// an error as soon as the connection ends, because that releases the member's records.
func (f *fetch) wait(deadline time.Time) error {
	f.s.mu.Unlock()
	defer f.s.mu.Lock()
	peer := f.r.Peer
	timer := time.NewTimer(time.Until(deadline))
	defer timer.Stop()
	f.s.queue.wake.Sleep(f.r)
	defer f.s.queue.wake.End(f.r)
	for ahead := peer.ReadAhead(); ; ahead = nil {
		select {
		case frame := <-ahead:
			if ahead <- frame; frame.Err != nil {
				return frame.Err
			}
			continue
		case <-peer.Done():
			return eventloop.ErrClosed
		case <-timer.C:
		case <-f.s.queue.wake.C:
		}
		f.s.queue.wake.End(f.r)
		if err := f.r.Woke(); err != nil {
			return err
		}
		// Records must not use up a delivery on a connection that has just ended.
		if conn, ok := peer.(*transport.Conn); ok && f.s.queue.len() > 0 && isGone(conn) {
			return io.EOF
		}
		return nil
	}
}
