package ledger

import (
	"slices"
	"sync/atomic"
)

// Activity follows the Fetch requests of one connection. An idle fetch session does not read its
// partitions, so their readers cannot tell by themselves whether the client still fetches.
//
// It is safe for concurrent use, and the zero value is ready for use.
type Activity struct {
	request   atomic.Uint64 // the number of the latest request
	listed    atomic.Uint64 // the latest request that listed all of the client's partitions
	removed   atomic.Uint64 // the latest request whose removals of partitions are all recorded
	inFlight  atomic.Bool
	delivered atomic.Bool   // the latest response had records
	polls     atomic.Bool   // the latest request did not wait, so the client fetches at a pace of its own
	ended     atomic.Uint64 // Ledger.Seq at the latest response
	endedAt   atomic.Int64  // the wall-clock time of that response, in Unix nanoseconds
}

// Begin records the arrival of a request.
func (a *Activity) Begin() {
	a.request.Add(1)
	a.inFlight.Store(true)
}

// ListedAll records that the current request has read all partitions that the client fetches.
func (a *Activity) ListedAll() {
	a.listed.Store(a.request.Load())
	a.RemovedAll()
}

// RemovedAll records that the partitions that the current request removes no longer count as fetched.
func (a *Activity) RemovedAll() { a.removed.Store(a.request.Load()) }

// Request returns the number of the latest request.
func (a *Activity) Request() uint64 { return a.request.Load() }

// Superseded reports whether a later request than the given one has listed all partitions.
func (a *Activity) Superseded(request uint64) bool { return request < a.listed.Load() }

// End records the end of the current request. now is the result of [Ledger.Now]. waits reports
// whether the request asked the broker to wait for records.
func (a *Activity) End(now Stamp, delivered, waits bool) {
	a.ended.Store(now.Seq)
	a.endedAt.Store(now.Wall)
	a.delivered.Store(delivered)
	a.polls.Store(!waits)
	a.inFlight.Store(false)
}

// Since reports whether the client is fetching now or has fetched since t. A client that was sent
// records also counts, because it fetches again only once the application has taken them.
func (a *Activity) Since(t Stamp) bool { return a.continues(t) || a.delivered.Load() }

// EndedBefore reports whether the latest response, if there is one, is older than t.
func (a *Activity) EndedBefore(t Stamp) bool { return a.ended.Load() < t.Seq }

// WaitsForApplication reports whether the client was sent records and has not fetched since. It may
// not fetch again until the application takes them.
func (a *Activity) WaitsForApplication() bool { return !a.inFlight.Load() && a.delivered.Load() }

func (a *Activity) continues(t Stamp) bool {
	return a.inFlight.Load() || a.polls.Load() || a.ended.Load() >= t.Seq
}

// Instant makes the checks of several partitions see one request of each connection. A client could
// otherwise replace one partition by another between two checks, and seem to fetch both. It holds the
// request that the first check of each connection saw. A nil Instant includes every partition.
type Instant map[*Activity]uint64

// Includes reports whether a partition that a connection has fetched ever since firstRequest was
// among its partitions at the instant.
func (at Instant) Includes(a *Activity, firstRequest uint64) bool {
	if _, seen := at[a]; !seen && at != nil {
		at[a] = a.removed.Load()
	}
	return at == nil || firstRequest <= at[a]
}

// Forget records that a client has removed the partition from its fetch session.
func (p *Partition) Forget(conn Conn, client Client) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if src := p.sources[sourceKey{conn, client}]; src != nil {
		src.forgotten = true
	}
}

// Reject records that a fetch has failed because of a new leader or leader epoch.
func (p *Partition) Reject(conn Conn, client Client) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if src := p.sources[sourceKey{conn, client}]; src != nil {
		src.rejected = true
	}
}

// isBuffered reports whether the client may have records of the partition that it has not processed.
// It may then leave the partition out. Records that are committed are no longer buffered.
func (r *reader) isBuffered() bool { return r.src.sentUpTo > max(r.a.committed, 0) }

// isDropped reports whether the connection's latest request has left the partition out.
func (s *source) isDropped() bool { return s.forgotten || s.activity.Superseded(s.request) }

// active is [Activity.Since] for one partition.
func (r *reader) active(since Stamp) bool {
	s := r.src
	if r.isBuffered() {
		return true
	}
	if s.isDropped() {
		return false
	}
	if s.sentUpTo > 0 {
		return s.activity.continues(since)
	}
	return s.activity.Since(since)
}

// awaitsConfirmation reports whether only the next request can show that the client has its new
// position.
func (r *reader) awaitsConfirmation() bool {
	return r.mayBeStale && r.src.sentUpTo == 0 && !r.src.activity.WaitsForApplication()
}

// Fetching reports whether the member has found its position in the partition and still fetches
// it. since is when the caller began to wait. If the result is false, hint may explain why.
func (g *Group) Fetching(memberID string, tp TopicPartition, since Stamp, at Instant) (ok bool, hint string) {
	g.withAccount(tp, "", func(a *account, _ Log) {
		if a.owner == nil || a.owner.member != memberID {
			if len(g.Ownership.Holdings(tp)) > 1 {
				hint = a.label() + " has more than one owner; only the fetches of the latest are tracked"
			}
			return
		}
		if a.onlyUnattributed() {
			hint = a.unattributedText(a.owner.client)
		}
		for _, r := range a.readers {
			// This comes first, so that the instant is no later than the checks below.
			isTooNew := r.current() && !at.Includes(r.src.activity, r.src.firstRequest) && !r.isBuffered()
			switch {
			case r.current() && !r.src.conn.inUse(): // the client has canceled this fetch
			case r.current() && r.src.rejected && !r.isBuffered():
				hint = a.label() + " has a new leader or leader epoch, which its consumer has not used yet"
			case r.current() && !r.active(since):
				hint = a.label() + " was fetched earlier; has the consumer paused it or stopped polling?"
			case isTooNew, r.current() && r.awaitsConfirmation():
			case r.current() && r.provesFetching(since):
				ok, hint = true, ""
				return
			case r.current(), r.src.client == a.owner.client && r.src.conn.open() && r.otherProcess():
				hint = a.sharedIDText(a.owner.client)
			}
		}
	})
	return ok, hint
}

// IsUnattributed reports whether a member's partition has fetches that may or may not be the member's.
func (g *Group) IsUnattributed(memberID string, tp TopicPartition) bool {
	a := g.accounts[tp]
	if a == nil {
		return false
	}
	a.p.mu.Lock()
	defer a.p.mu.Unlock()
	isAmbiguous := func(r *reader) bool { return r.current() && !r.src.isDropped() && r.attribution() == ambiguous }
	return a.owner != nil && a.owner.member == memberID && (a.onlyUnattributed() || slices.ContainsFunc(a.readers, isAmbiguous))
}
