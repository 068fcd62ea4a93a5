package ledger

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
)

// This file decides which of the records that were sent count as received. A client can discard a
// response, for example because it has just given up the partition. So a response waits for a later
// fetch or commit at an offset that the client can only have learned from it.

// deliveries are the offsets that went to a reader, or to the retired readers of an account.
type deliveries struct {
	sent     spans
	received spans      // a subset of sent
	waiting  []response // the latest that have no evidence yet
}

// response is the offsets of one partition in a fetch response.
type response struct {
	Span
	period *period // in which the client sent the request
	// listed means that ListOffsets has returned an offset in the span or at its end. A client that
	// starts there in a later period may have reset its position without receiving anything.
	listed bool
}

// leadsTo reports whether a client that took a part of the response could be at offset.
func (r response) leadsTo(offset int64) bool { return r.From < offset && offset <= r.To }

// accept counts offsets as sent and received.
func (a *account) accept(d *deliveries, s Span) {
	a.record(&d.sent, s)
	a.record(&d.received, s)
}

// await adds a response that needs evidence. It replaces those that it contains.
func (d *deliveries) await(r response) {
	if r.empty() {
		return
	}
	d.waiting = slices.DeleteFunc(d.waiting, func(old response) bool { return r.From <= old.From && old.To <= r.To })
	d.waiting = appendRecent(d.waiting, r)
}

// confirm records that a client has reached offset in the given period, which may be nil. It reports
// whether that is evidence for a response.
func (a *account) confirm(d *deliveries, offset int64, in *period) (found bool) {
	for i := range d.waiting {
		if r := &d.waiting[i]; r.leadsTo(offset) && (!r.listed || r.period == in) {
			a.accept(d, Span{r.From, offset})
			r.From, found = offset, true
		}
	}
	if found {
		d.waiting = slices.DeleteFunc(d.waiting, response.empty)
	}
	return found
}

// confirmAll is confirm for the responses on all connections. A client takes its position along
// when it reconnects or changes brokers, and an application can hand it to the next owner.
func (a *account) confirmAll(offset int64, in *period) {
	a.confirm(&a.deliveries, offset, in)
	for _, r := range a.readers {
		a.confirm(&r.deliveries, offset, in)
	}
}

// fetchedOn takes a fetch offset as evidence for the reader's own earlier responses.
func (r *reader) fetchedOn(offset int64, in *period, out *Outcome) {
	a := r.a
	found := a.confirm(&r.deliveries, offset, in)
	if late := r.late; late.leadsTo(offset) && !late.listed {
		a.accept(&r.deliveries, Span{late.From, offset})
		r.start, found = min(r.start, late.From), true
	}
	if found && a.watched {
		a.watched, out.Positioned = false, true
	}
}

// committedPast takes a commit by a member or a transaction as evidence.
func (a *account) committedPast(e *model.Event) {
	if isAdmin := e.Member == "" && e.Cause == ""; isAdmin {
		return
	}
	in := a.last
	if in != nil && e.Member != "" && e.Member != in.member {
		in = nil
	}
	if e.Offset != a.committed {
		a.confirmAll(e.Offset, in)
	}
}

// Listed records the result of a client's ListOffsets request.
func (p *Partition) Listed(conn Conn, client Client, offset int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, a := range p.owned[client] {
		a.listed, a.listedOn, a.redirected = offset, conn, -1
		a.markListed(offset)
		for _, r := range a.readers {
			r.markListed(offset)
			r.late.listed = r.late.listed || r.late.leadsTo(offset)
		}
	}
}

// Redirected records that the leader has sent a client's fetch from an offset to a follower.
func (p *Partition) Redirected(conn Conn, client Client, offset int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, a := range p.owned[client] {
		if conn == a.listedOn {
			a.redirected = offset
		}
	}
}

// mayPrecedeLookup reports whether a fetch leads to the offset that the owner has looked up, and may
// have been sent before that lookup. A connection keeps the order of its requests, and a fetch from a
// follower comes after its redirect.
func (a *account) mayPrecedeLookup(f Fetch) bool {
	followsLookup := f.Conn == a.listedOn || f.Offset == a.redirected
	return f.Next == a.listed && !followsLookup
}

func (d *deliveries) markListed(offset int64) {
	for i := range d.waiting {
		r := &d.waiting[i]
		r.listed = r.listed || r.leadsTo(offset)
	}
}

// truncate forgets the offsets in gone, which extends to the end of the log.
func (d *deliveries) truncate(gone Span) {
	d.sent, d.received = d.sent.minus(spans{gone}), d.received.minus(spans{gone})
	for i := range d.waiting {
		d.waiting[i].To = min(d.waiting[i].To, gone.From)
	}
	d.waiting = slices.DeleteFunc(d.waiting, response.empty)
}

// hasReports reports whether a handler has marked a record of the partition as handled.
func (a *account) hasReports() bool {
	h := a.p.reportsByGroup[a.group]
	if h == nil {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.marked
}

// withoutReceived removes from set what the group's own readers have received, and what the
// application has reported.
func (a *account) withoutReceived(set spans) spans {
	set = set.minus(a.received)
	for _, r := range a.readers {
		if r.attribution() == own {
			set = set.minus(r.received)
		}
	}
	if h := a.p.reportsByGroup[a.group]; h != nil && !h.forgotten.Load() {
		h.mu.Lock()
		defer h.mu.Unlock()
		set = set.minus(h.polled).minus(h.handled)
	}
	return set
}

// mayConfirm reports whether the owner's next fetch can prove that it has received a part of set.
func (a *account) mayConfirm(set spans) bool {
	return slices.ContainsFunc(a.readers, func(r *reader) bool {
		if len(r.waiting) == 0 || !r.current() {
			return false
		}
		latest := r.waiting[len(r.waiting)-1]
		return latest.period == a.owner && latest.To == r.next && set.minus(spans{latest.Span}).size() < set.size()
	})
}

// Polled records that a client has passed a record to the application. Any goroutine may call it.
func (l *Ledger) Polled(group string, tp TopicPartition, offset int64) {
	l.env.WithPartition(tp, func(p *Partition, log Log) {
		p.mu.Lock()
		defer p.mu.Unlock()
		l.report(group, tp, p, log, offset, func(h *handlerReports) {
			// Transaction markers split the set. The oldest evidence is the least likely to be needed.
			if h.polled.add(Span{offset, offset + 1}); len(h.polled) > maxSpans {
				h.polled = h.polled[1:]
			}
		})
	})
}
