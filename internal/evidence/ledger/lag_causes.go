package ledger

import "github.com/fakekafka/fakekafka/groups/model"

// LagEvidence is what the ledger knows about why a group has not committed a partition's records.
type LagEvidence struct {
	// SkippedTo is the highest offset to which an owner skipped, if that is beyond the committed
	// offset. Otherwise it is 0. Skip describes that skip.
	SkippedTo int64
	Skip      Finding
	// CommittedAtRecord means that a consumer committed an offset that was already in the log, and
	// that the group has fetched beyond it.
	CommittedAtRecord bool
	// CommittedPastRecords means that a consumer committed the log end offset, or all that the
	// group has fetched.
	CommittedPastRecords bool
	// Unattributed says why the fetches that may be the owner's do not count for it, or is "".
	Unattributed string
}

// LagEvidence returns the evidence for a partition.
func (g *Group) LagEvidence(tp TopicPartition) (e LagEvidence) {
	a := g.accounts[tp]
	if a == nil {
		return e
	}
	a.p.mu.Lock()
	defer a.p.mu.Unlock()
	for _, s := range a.skips {
		if f, ok := a.evaluateSkip(s); ok && !f.Uncertain && s.offset > max(a.committed, e.SkippedTo) {
			e.SkippedTo, e.Skip = s.offset, f
		}
	}
	if a.owner != nil && a.onlyUnattributed() {
		e.Unattributed = a.unattributedText(a.owner.client)
	}
	reach := a.reach
	for _, r := range a.readers {
		if r.attribution() == own {
			reach = max(reach, r.reach)
		}
	}
	if a.endAtCommit > 0 && a.committed >= 0 && reach > 0 {
		e.CommittedAtRecord = a.committed < min(reach, a.endAtCommit)
		e.CommittedPastRecords = a.committed >= reach || a.committed >= a.endAtCommit
	}
	return e
}

// noteEndAtCommit must be called before a commit is applied to the account.
func (a *account) noteEndAtCommit(e *model.Event, log Log) {
	switch admin := e.Member == "" && e.ClientID != ""; {
	case admin:
		a.endAtCommit = 0
	case e.Offset != a.committed: // an idle consumer repeats its commit
		a.endAtCommit = log.Bounds().To
	}
}

// SentTo returns the offset up to which a partition's records may have been sent to the group.
func (g *Group) SentTo(tp TopicPartition) int64 {
	a := g.accounts[tp]
	if a == nil {
		return 0
	}
	a.p.mu.Lock()
	defer a.p.mu.Unlock()
	return max(a.reach, a.sentUpTo())
}
