package ledger

import "slices"

// reader is a connection that fetches a partition under the client ID of one of a group's owners.
//
// A consumer fetches a partition from a broker on one connection at a time. So a second connection
// with the same client ID is either a reconnect or another consumer. It is another consumer if the
// first connection stays in use. That shows only later, so findings keep their readers and are
// evaluated when they are reported.
type reader struct {
	a       *account
	src     *source
	period  *period // the latest period that it fetched in, or the one that it appeared in
	member  string  // the member that it first fetched for
	started bool    // it has fetched for an owner

	// mayBeStale means that its only request in this period may have been sent in an earlier one.
	mayBeStale bool

	isolation isolation

	deliveries
	// late is the latest response, if the client did not own the partition when it asked. Clients
	// discard such a response, so it counts as sent only if the next fetch continues from it.
	late response

	leftover leftover

	start int64 // the lowest offset that it has fetched from for an owner, or noStart
	next  int64 // the highest offset at which its next fetch continues without a jump
	reach int64 // the highest offset that it has fetched from or been sent up to

	overlap  *overlap // with the reader that was current when this one appeared
	newer    *overlap // with readers that appeared while this one was current
	contests *overlap // like newer, if one of those readers can belong to no other group
}

// overlap records that a connection appeared while an older one was open.
type overlap struct {
	older    Conn
	requests int // on the older connection, since then
}

// proofRequests is how many requests prove that a connection is still in use. One is not enough:
// the client may have sent it just before closing the connection.
const proofRequests = 2

// holds reports whether the two connections belong to different consumers.
func (o *overlap) holds() bool { return o != nil && (o.requests >= proofRequests || o.older.inUse()) }

// attribution says whether a reader's connection belongs to its account's group.
type attribution int

const (
	foreign attribution = iota
	ambiguous
	own
)

func (r *reader) attribution() attribution {
	elsewhere := slices.ContainsFunc(r.src.readers, func(o *reader) bool { return o != r && !o.overlap.holds() })
	switch extra := r.overlap.holds(); {
	case extra && elsewhere:
		return foreign
	case extra || elsewhere || r.contests.holds():
		return ambiguous
	}
	return own
}

// current reports whether the reader is connected and has fetched in the current period.
func (r *reader) current() bool { return r.started && r.period == r.a.owner && r.src.conn.open() }

// otherProcess reports whether the reader belongs to a removed member whose process is still
// connected and is not the owner's.
func (r *reader) otherProcess() bool {
	was, is := r.period.conn, r.a.owner.conn
	return r.started && r.period.removed && !r.period.origin.Incidental && was != is && was.Broker == is.Broker && was.open()
}

// continuesRemoved reports whether a reader that has never fetched for an owner belongs to a removed member
// whose client does not know that yet. The reader must share that client's connection or its supervised
// process, and be its only one on this broker.
func (r *reader) continuesRemoved() bool {
	o := r.period
	isSameClient := o.conn == r.src.conn || o.client.Within != ""
	isRival := func(other *reader) bool {
		return other != r && other.period == o && other.src.conn.Broker == r.src.conn.Broker && other.src.conn.open()
	}
	return o.removed && o.conn.open() && isSameClient && !slices.ContainsFunc(r.a.readers, isRival)
}

// provesFetching reports whether a current reader shows that the owner is fetching. If owners in n
// groups share its client ID, it takes n connections to show that.
func (r *reader) provesFetching(since Stamp) bool {
	if who := r.attribution(); who != ambiguous {
		return who == own
	}
	owners, fetching := 0, map[*source]bool{}
	for _, candidate := range r.src.readers {
		if o := candidate.a.owner; o == nil || o.client != r.src.client {
			continue
		}
		owners++
		for _, other := range candidate.a.readers {
			if other.current() && other.active(since) && other.src.conn.Broker == r.src.conn.Broker {
				fetching[other.src] = true
			}
		}
	}
	for _, other := range r.a.readers {
		if !other.current() && other.attribution() != foreign {
			delete(fetching, other.src) // it may be the owner's, which has no position yet
		}
	}
	return len(fetching) >= owners
}

func (a *account) addReader(r *reader, log Log) {
	if len(a.readers) >= a.sweepAt {
		a.readers = slices.DeleteFunc(a.readers, a.retire)
		a.sweepAt = 2 * len(a.readers)
	}
	exclusive := len(r.src.readers) == 1
	for _, old := range slices.Backward(a.readers) {
		if !old.current() || old.period != r.period || old.src.conn.Broker != r.src.conn.Broker {
			continue
		}
		if old.member != r.period.member {
			continue // it may be a late fetch of the previous owner, with the same client ID
		}
		if who := old.attribution(); who == foreign || who == ambiguous && len(old.src.readers) > 1 {
			continue
		}
		if old.newer == nil || old.newer.requests >= proofRequests {
			old.newer = &overlap{older: old.src.conn}
		}
		r.overlap = old.newer
		if exclusive && !old.contests.holds() {
			old.contests = old.newer
		}
		log.Wake()
		break
	}
	a.readers = append(a.readers, r)
}

// retire merges a reader into the account and reports true, if its connection is closed and its
// attribution can no longer change.
func (a *account) retire(r *reader) bool {
	if r.src.conn.open() {
		return false
	}
	for _, candidate := range r.src.readers {
		if o := candidate.overlap; o.holds() && o.requests < proofRequests && len(a.readers) < maxRecent {
			return false
		}
	}
	a.starts.add(r)
	switch r.attribution() {
	case ambiguous:
		a.record(&a.maybe, r.sent...)
		a.maybeReach = max(a.maybeReach, r.reach)
	case own:
		a.record(&a.sent, r.sent...)
		a.record(&a.received, r.received...)
		for _, response := range r.waiting {
			a.await(response)
		}
		a.reach = max(a.reach, r.reach)
	}
	return true
}

func (r *reader) fetch(f Fetch, log Log, out *Outcome) {
	a := r.a
	// The broker can read a request that the client canceled when it gave the partition up.
	if f.First && f.Next > f.Offset && (!r.started || r.period != a.owner) && !f.Conn.inUse() {
		f.Next = f.Offset
	}
	read := Span{f.Offset, f.Next}
	if o := r.newer; o != nil && o.requests < proofRequests && r.period == a.owner {
		if f.First {
			o.requests++
		}
		out.Again = true
	}
	r.reach = max(r.reach, f.Next)

	owns := a.owner != nil && a.owner.client == f.Client && !r.otherProcess()
	endsLeftover := r.leftover.follow(f, owns)
	if !owns || f.Arrived.Before(a.owner.since) {
		// A request from before the assignment says nothing about the owner's position.
		out.Again = out.Again || a.owner != nil && a.owner.client == f.Client
		if !owns && !r.period.removed && r.late.leadsTo(f.Offset) {
			// The client has given the partition up, so its application may not see what it still fetches.
			a.record(&a.maybe, Span{r.late.From, f.Offset})
			r.late = response{}
		}
		r.fetchedOn(f.Offset, r.period, out)
		if r.started || owns || r.continuesRemoved() {
			r.late = response{Span: read, listed: read.To == a.listed}
		}
		if r.period.removed {
			a.record(&a.maybe, read)
		}
		return
	}
	r.isolation = isolationOf(f.ReadCommitted)
	a.isolation = a.owner.origin.firstIsolation(r.isolation)
	a.groupLevels.add(r.isolation)
	first := !r.started || r.period != a.owner
	sent, next := response{Span: read, period: a.owner}, f.Next
	if first && r.started && f.Offset == r.next && f.Offset != a.committed {
		// The request may be from the earlier period, so the next one has its position checked too.
		sent.period, sent.listed, next = r.period, a.mayPrecedeLookup(f), f.Offset
	}
	// A new owner takes the committed offset from the coordinator, not from a response.
	startsAtStale := *a.ownerStart == noStart && f.Offset == a.staleCommit
	startsAtCommit := f.Offset == a.committed || startsAtStale
	if !first || !startsAtCommit {
		r.fetchedOn(f.Offset, a.owner, out)
	}
	if f.First && r.mayBeStale {
		r.mayBeStale, out.Positioned = false, true
	}
	if first {
		r.mayBeStale = r.started && f.RepeatsSoon
		if !r.started {
			r.member = a.owner.member
		}
		r.period, r.started, a.owner.fetched, out.Positioned = a.owner, true, true, true
	}
	out.Again = out.Again || r.mayBeStale
	if a.reset.due {
		r.followReset(f.Offset, first)
	}
	// The position that follows a leftover fetcher is the owner's real one, and is checked instead.
	withdrawn := endsLeftover && r.withdrawLeftoverSkips()
	out.Positioned = out.Positioned || withdrawn
	if first || withdrawn || f.Offset > r.next {
		if !startsAtCommit {
			a.confirmAll(f.Offset, a.owner)
		}
		a.checkPosition(r, f.Offset, first || withdrawn, log, out)
	}
	*a.ownerStart = min(*a.ownerStart, f.Offset)
	r.start, r.next, r.late = min(r.start, f.Offset), next, response{}
	a.record(&r.sent, read)
	r.await(sent)
}
