package ledger

// Position is how far a group has got in a partition.
type Position struct {
	// Done is the offset below which the group has nothing left to read.
	Done int64
	// Truncated means that the committed offset refers to records that a truncation removed.
	Truncated bool
	// ReadCommitted means that the latest owner is known to read with that isolation level.
	ReadCommitted bool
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
	a := g.accounts[tp]
	if a == nil {
		return pos
	}
	a.p.mu.Lock()
	defer a.p.mu.Unlock()
	levels := a.isolationLevels()
	pos.ReadCommitted, pos.SharedID = levels == readsCommitted, levels == readsCommitted|readsUncommitted
	if a.staleCommit == committed {
		for _, s := range a.lost {
			if s.From < committed && committed <= s.To {
				pos.Done, pos.Truncated = max(s.From, a.committed), true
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
