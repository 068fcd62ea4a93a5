package ledger

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
)

// This file follows a leftover fetcher. librdkafka can go on fetching a partition that it has lost,
// and discards those records. If the partition returns, the fetches continue from that position
// until the client has found its real one. An application that starts at exactly that position sends
// the same requests, so only a later fetch or commit shows whether the owner has skipped records.

// leftover describes the consecutive fetches that a reader began while it did not own the partition.
type leftover struct {
	latest   Span // the read of the latest one
	requests int  // those that arrived while it did not own the partition, up to proofRequests
}

// isProven reports whether the reader has fetched on after it lost the partition.
func (l leftover) isProven() bool { return l.requests == proofRequests }

// follow records a fetch. It reports whether that ends a proven leftover fetcher.
func (l *leftover) follow(f Fetch, owns bool) (ended bool) {
	if continues := l.latest.From <= f.Offset && f.Offset <= l.latest.To; !continues {
		ended, l.requests = l.isProven(), 0
	}
	switch {
	case !owns && f.First:
		l.requests = min(l.requests+1, proofRequests)
	case owns && !l.isProven():
		l.requests = 0
	}
	l.latest = Span{f.Offset, f.Next}
	return ended
}

// mayBeLeftover reports whether the position of an owner's reader may be that of a leftover fetcher.
func (r *reader) mayBeLeftover() bool {
	return r.leftover.isProven() && r.a.owner.origin.Traits.Has(clientprofile.FetchesLostPartitions)
}

// isProvisional reports whether a skip may be only the position of a leftover fetcher. A commit ends
// that doubt, because it shows that the application has received records.
func (a *account) isProvisional(s *skip) bool { return s.leftover && s.committed == a.committed }

// withdrawLeftoverSkips removes a reader's provisional skips, and reports whether it had any.
func (r *reader) withdrawLeftoverSkips() bool {
	a, before := r.a, len(r.a.skips)
	a.skips = slices.DeleteFunc(a.skips, func(s *skip) bool { return s.reader == r && a.isProvisional(s) })
	return len(a.skips) < before
}
