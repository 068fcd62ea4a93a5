package dataplane

import (
	"time"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// ready reports whether the fetch can respond with what it has just read. If every partition has an
// early error, there is nothing to wait for.
func (f *fetchOp) ready() bool {
	if f.maxWait <= 0 || f.bytes >= f.minBytes || f.mustRespond {
		return true
	}
	if f.session != nil {
		// Partitions that are not due are idle now, but may get records.
		return f.session.s.Len() == len(f.targets)-f.tried
	}
	return f.tried == 0
}

// readAheadDelay is how long a fetch waits before it starts to read ahead on the connection, which
// detects a disconnect. A fetch that responds sooner avoids that cost.
const readAheadDelay = 5 * time.Millisecond

// shortWait is the longest capped wait that does not read ahead. It ends soon anyway, and idle
// consumers repeat it so often that the extra wakeup and goroutine would show in CPU use.
const shortWait = 200 * time.Millisecond

// wait blocks until the fetch should be read again and respond: a partition requires a response,
// there are enough bytes, or the maximum wait has passed. It returns an error if the connection
// ends. The caller holds the session's lock, which wait releases while it blocks.
func (f *fetchOp) wait() error {
	f.spins = 0
	if f.session != nil {
		f.session.waits++
		f.session.waiter = f
	}
	if f.wake == nil {
		f.wake = transport.NewWaker()
	}
	select {
	case <-f.wake.C: // discard a stale signal
	default:
	}
	f.box.setWake(f.wake)
	err := f.waitIn(f.box)
	f.wake.End(f.r)
	if err == nil && !f.overtaken {
		f.unlock()
		err = f.r.EndWait()
		f.lock()
	}
	if f.overtaken {
		f.unwatch()
		return err
	}
	f.box.setWake(nil)
	if f.session != nil {
		f.session.waiter = nil
	} else if !f.watches {
		f.unwatch()
	}
	return err
}

func (f *fetchOp) waitIn(box *inbox) error {
	wait := f.maxWait
	limit, capRestored := f.waitCap()
	if limit > 0 {
		wait = min(wait, limit)
	}
	until := time.Now().Add(wait)
	first := readAheadDelay
	if wait <= min(limit, shortWait) {
		first = wait
	}
	if f.timer == nil {
		f.timer = time.NewTimer(first)
	} else {
		f.timer.Reset(first)
	}
	defer f.timer.Stop()
	defer f.r.EndDelay()
	var ahead chan transport.Frame

	enough := f.subscribe(box, f.targets)
	for !enough {
		if f.sum > 0 {
			f.r.NoteDelay(transport.Delay{Kind: transport.ByMinBytes, Bytes: f.sum, MinBytes: f.minBytes, Limit: wait})
		}
		f.unlock()
		f.wake.Sleep(f.r)
		select {
		case <-f.wake.C:
		case <-capRestored:
			f.lock()
			return nil
		case <-f.timer.C:
			left := time.Until(until)
			if left <= 0 {
				f.lock()
				return nil
			}
			f.timer.Reset(left)
			if ahead == nil {
				ahead = f.r.Peer.ReadAhead()
			}
			f.lock()
			continue
		case frame := <-ahead:
			ahead <- frame // put it back for Conn.next
			if frame.Err != nil {
				f.lock()
				return frame.Err
			}
			ahead = nil
			f.lock()
			continue
		case <-f.r.Peer.Done():
			f.lock()
			return eventloop.ErrClosed
		}
		f.lock()
		switch {
		case f.overtaken && box != f.own:
			// Another request has taken over the session. This one keeps waiting on the partitions
			// that it had, and then responds with a session error.
			box = f.own
			enough = f.subscribe(box, f.targets)
		case f.session != nil && !f.overtaken:
			f.session.drain(func(t *target) {
				enough = f.count(box, t) || enough
			})
		default:
			f.spare = box.take(f.spare)
			for _, t := range f.spare {
				enough = f.count(box, t) || enough
			}
		}
	}
	return nil
}

// subscribe starts a wait. It watches the targets and checks each once more, and reports whether
// the wait is already over.
func (f *fetchOp) subscribe(box *inbox, targets []*target) bool {
	f.sum, f.waitID = 0, 0
	if f.session != nil {
		f.waitID = f.session.waits
	}
	for _, t := range targets {
		if t.early == wire.None {
			t.counted, t.countedIn = 0, f.waitID
			if f.count(box, t) {
				return true
			}
		}
	}
	return false
}

// count checks one partition of a waiting fetch, as Kafka does after each change. It reports
// whether the wait is over, because of this partition's state or because there are enough bytes. A
// partition counts for at most its max bytes. count also watches the partition for the next change.
func (f *fetchOp) count(box *inbox, t *target) (enough bool) {
	if t.countedIn != f.waitID {
		t.counted, t.countedIn = 0, f.waitID
	}
	t.p.WithLock(func(l metadata.Locked) { enough = f.countLocked(l, box, t) })
	return enough
}

// countLocked is the part of count that needs the partition's lock.
func (f *fetchOp) countLocked(l metadata.Locked, box *inbox, t *target) (enough bool) {
	p := t.p
	if p.Deleted.Load() {
		return true
	}
	t.inbox = box
	l.Watch(t)
	s := p.State.Load()
	fenced := t.part.CurrentLeaderEpoch >= 0 && s.CheckLeaderEpoch(t.part.CurrentLeaderEpoch) == wire.FencedLeaderEpoch
	if fenced || !s.Hosted(f.r.NodeID) || f.onlyLeader && s.Leader != f.r.NodeID {
		return true
	}
	have := l.Log().Available(t.begin, f.options(l, t, s.Leader == f.r.NodeID))
	if have.Ready {
		return true
	}
	f.sum -= t.counted
	t.counted = min(int64(have.Bytes), int64(t.part.MaxBytes))
	f.sum += t.counted
	return f.sum >= f.minBytes
}

// overtake detaches a waiting request from its session, because another request is about to change
// the session. The waiting request continues with a copy of the partitions. The caller holds the
// session's lock.
func (f *fetchOp) overtake() {
	members := f.session.s.Members()
	f.targets = make([]*target, 0, len(members))
	f.own = &inbox{wake: f.wake}
	for _, m := range members {
		part, was := m.Partition, f.targetOf(m)
		f.targets = append(f.targets, &target{part: &part, early: was.early, p: was.p, begin: was.begin, inbox: f.own})
	}
	f.overtaken = true
	f.session.inbox.setWake(nil)
	f.session.waiter = nil
	f.wake.Wake()
}

func (f *fetchOp) lock() {
	if f.session != nil {
		f.session.mu.Lock()
	}
}

func (f *fetchOp) unlock() {
	if f.session != nil {
		f.session.mu.Unlock()
	}
}

// targetOf returns the target of a session's partition, and creates it on first use.
func (f *fetchOp) targetOf(m *fetchsession.Member) *target {
	t, ok := m.Watch.(*target)
	if !ok {
		t = &target{part: &m.Partition, member: m, inbox: &f.session.inbox}
		m.Watch = t
	}
	return t
}
