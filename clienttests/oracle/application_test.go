//go:build long

package oracle

import (
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// application is the code that a client calls: its rebalance callbacks and its handler. It reports
// to its incarnation, and is slow or seeks when a step tells it to.
type application struct {
	*incarnation
	w *world
}

// assigned runs before the client looks for its positions.
func (a application) assigned(partitions []partition) {
	a.incarnation.assigned(partitions)
	a.pass(assignCallback, partitions)
	a.w.arrive(afterAssignment, partitions)
}

// revoked runs while the client still owns the partitions.
func (a application) revoked(partitions []partition) {
	a.pass(revokeCallback, partitions)
	a.w.arrive(beforeRevocation, partitions)
	a.incarnation.revoked(partitions)
}

func (a application) holdsOnly(partitions []partition) { a.revoked(a.heldExcept(partitions)) }

// handle is called for each record that a poll has returned.
func (a application) handle(p partition, offset int64) {
	a.received(p, offset)
	a.pass(handler, []partition{p})
	a.rec.locked(func() {
		if e := a.rec.entry(p, offset); e != nil {
			e.handled++
			if a.w.marks {
				e.reported = true
				a.w.group().MarkHandled(p.topic, p.index, offset)
			}
			a.rec.signal()
		}
	})
}

// group is world.g for any goroutine.
func (w *world) group() *fakekafka.Group { return w.current.Load().Group(w.groupID()) }

// storedOffset returns the offset that the application keeps outside Kafka, at most once.
func (a application) storedOffset(p partition) (offset int64, ok bool) {
	a.rec.locked(func() {
		offset, ok = a.rec.stored[p]
		delete(a.rec.stored, p)
	})
	if ok {
		a.rec.note(nil, "    %s: starts %s", a.clientID, position(p, offset))
	}
	return offset, ok
}

// place is a part of the application.
type place string

const (
	assignCallback place = "assign callback"
	revokeCallback place = "revoke callback"
	handler        place = "handler"
)

// gate blocks the first call of a part of the application, until the test opens it.
type gate struct {
	place   place
	accepts func(member string, partitions []partition) bool
	opened  chan struct{}
	open    func()

	// The record's lock guards these fields, which describe the blocked call.
	member     string
	partitions []partition
}

// closeGate returns a gate for the calls that accepts selects.
func (w *world) closeGate(at place, accepts func(member string, partitions []partition) bool) *gate {
	g := &gate{place: at, accepts: accepts, opened: make(chan struct{})}
	g.open = sync.OnceFunc(func() {
		w.do(nil, "the %s continues", at)
		close(g.opened)
	})
	w.gate.Store(g)
	return g
}

func (a application) pass(at place, partitions []partition) {
	g, blocks := a.w.gate.Load(), false
	if g == nil || g.place != at || len(partitions) == 0 {
		return
	}
	a.rec.locked(func() {
		if blocks = g.member == "" && !a.ended && g.accepts(a.member, partitions); blocks {
			g.member, g.partitions = a.member, partitions
		}
	})
	if blocks {
		a.rec.note(nil, "    %s: is blocked in its %s for %v", a.clientID, at, partitions)
		<-g.opened
	}
}

// awaitGate returns the member that a gate has blocked.
func (w *world) awaitGate(g *gate) *member {
	w.awaitTruth("a call of the "+string(g.place), func() bool { return g.member != "" })
	return w.member(g.member)
}
