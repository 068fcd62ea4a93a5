package ledger

import "sync/atomic"

// Position is how far a group has got in a partition.
type Position struct {
	// Done is the offset below which the group has nothing left to read.
	Done int64
	// Truncated means that the committed offset refers to records that a truncation removed.
	Truncated bool
	// ByEpoch means that only the commit's leader epoch, which is in Epoch, shows that.
	ByEpoch bool
	Epoch   int32
	// ReadCommitted means that the group reads the partition with that isolation level.
	ReadCommitted bool
	// Assumed means that no current owner has shown that level. It is that of the last owner, or else of
	// all of the group's fetches.
	Assumed bool
	// SharedID means that consumers with the owner's client ID read with both isolation levels.
	SharedID bool
}

// Position interprets a committed offset, which is -1 if there is none. end is the high watermark.
//
// A commit of records that a truncation removed does not cover those that reuse their offsets. A
// commit beyond the log end covers only the records that the group has been sent.
func (g *Group) Position(tp TopicPartition, committed, end int64) Position {
	pos := Position{Done: committed}
	if committed > end {
		pos.Done = 0
	}
	if g.levels.get() == readsCommitted {
		pos.ReadCommitted, pos.Assumed = true, true
	}
	a := g.accounts[tp]
	if a == nil {
		return pos
	}
	a.p.mu.Lock()
	defer a.p.mu.Unlock()
	if levels := a.isolationLevels(); levels != 0 {
		pos.ReadCommitted, pos.SharedID = levels == readsCommitted, levels == readsCommitted|readsUncommitted
		pos.Assumed = pos.ReadCommitted && a.owner == nil
	}
	if a.staleCommit == committed {
		for _, s := range a.lost {
			if s.From < committed && committed <= s.To {
				pos.Done, pos.Truncated = max(s.From, a.committed), true
				pos.ByEpoch, pos.Epoch = a.staleEpoch >= 0, a.staleEpoch
				return pos
			}
		}
	}
	if committed > end {
		pos.Done = max(a.withinLog, a.sentUpTo())
	}
	return pos
}

// sentUpTo returns the offset after the last record that the group may have been sent.
func (a *account) sentUpTo() int64 {
	end := max(a.sent.end(), a.maybe.end())
	for _, r := range a.readers {
		if r.attribution() != foreign {
			end = max(end, r.sent.end())
		}
	}
	return end
}

// isolation is a set of isolation levels. It can hold both if consumers share a client ID.
type isolation uint32

const (
	readsUncommitted isolation = 1 << iota
	readsCommitted
)

func isolationOf(readCommitted bool) isolation {
	if readCommitted {
		return readsCommitted
	}
	return readsUncommitted
}

// seenLevels has the isolation levels of all fetches of a group's owners. Any goroutine may use it.
type seenLevels struct{ set atomic.Uint32 }

func (s *seenLevels) get() isolation { return isolation(s.set.Load()) }

func (s *seenLevels) add(level isolation) {
	if s.get()&level == 0 { // most fetches then only read the shared value
		s.set.Or(uint32(level))
	}
}

// HasFetched reports whether a member's client has fetched a partition that it owned.
func (g *Group) HasFetched(member string) bool { return g.originOf(member).isolation.Load() != 0 }

// firstIsolation records the isolation level of a fetch and returns that of the first one.
func (o *Origin) firstIsolation(level isolation) isolation {
	if o.isolation.Load() == 0 {
		o.isolation.CompareAndSwap(0, uint32(level))
	}
	return isolation(o.isolation.Load())
}

// isolationLevels returns the levels that the owner may read with, or those of the last owner. It
// returns 0 while they are unknown.
func (a *account) isolationLevels() (levels isolation) {
	if a.owner == nil {
		return a.isolation
	}
	for _, r := range a.readers {
		if r.current() && r.attribution() != foreign {
			levels |= r.isolation
		}
	}
	if levels == 0 {
		return isolation(a.owner.origin.isolation.Load())
	}
	return levels
}
