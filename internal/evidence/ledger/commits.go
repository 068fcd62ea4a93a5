package ledger

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
)

// commit is a commit that is unsafe, unless one of its witnesses turns out to be the group's.
type commit struct {
	Finding
	offset    int64
	witnesses []*reader // readers that had reached the offset
	doubt     string    // why the records may have reached the group without a witness

	zombie    bool // see isZombie
	contested bool // see addPending
	// ownerStart is the account's, for a zombie's commit that the owner may yet continue from.
	ownerStart *int64
	// restoredBy is the offset whose commit makes this one safe, or 0. See rejected_commits.go.
	restoredBy int64
}

func (g *Group) applyOffsets(e *model.Event) {
	for _, tp := range partitionsOf(e.Partitions) {
		g.withAccount(tp, e.Kind, func(a *account, log Log) {
			contested := slices.ContainsFunc(a.pending, func(p pendingOffset) bool { return p.offset == e.Offset && p.client != e.ClientID })
			g.checkHandled(a, e, log)
			a.noteOffsetChange(e, log)
			switch e.Kind {
			case model.EventOffsetsPending:
				// Before KIP-447 a transactional commit named no member.
				if e.Member != "" || a.owner != nil {
					a.addPending(g.checkCommit(a, e, log), e.Offset, contested)
				}
			case model.EventOffsetsAborted:
				a.takePending(e.Offset)
			case model.EventCommitted:
				a.noteEndAtCommit(e, log)
				end := log.Bounds().To
				reached, isStale := min(e.Offset, end), g.isStale(a, e, log)
				if e.Member != "" {
					a.takePending(e.Offset) // an earlier attempt no longer counts
					a.dropRestored(e.Offset)
					a.addCommit(g.checkCommit(a, e, log))
				} else if e.Cause != "" { // the end of a transaction
					a.commitPending(e.Offset)
				} else { // an admin reset, or a standalone consumer
					a.checkStandalone(e, log)
					if e.Offset > end {
						reached = a.floor // no client can start there, so it covers no further record
					}
					a.floor, a.lost, a.withinLog, isStale = 0, nil, 0, false
					g.Ownership.OffsetsSet(tp.Topic)
				}
				if isStale {
					a.staleCommit, a.staleEpoch = e.Offset, -1
					if !a.reachedOnlyInLost(e.Offset) {
						a.staleEpoch = g.l.env.CommittedEpoch(g.id, a.tp)
					}
					return
				}
				a.staleCommit = 0
				a.committedPast(e)
				a.setCommitted(e.Offset, log)
				a.floor = max(a.floor, reached)
				if e.Offset <= end {
					a.withinLog = e.Offset
				}
			default: // deleted or expired
				a.setCommitted(-1, log)
				a.staleCommit, a.withinLog = 0, 0
				g.Ownership.OffsetsDeleted(tp.Topic)
			}
		})
	}
}

// checkCommit returns nil if the commit is safe.
func (g *Group) checkCommit(a *account, e *model.Event, log Log) *commit {
	zombie := g.isZombie(a, e, log)
	// A zombie's transaction repeats the output of records that the owner has committed too.
	repeatsOwner := zombie && *a.ownerStart < e.Offset
	if (e.Offset == a.committed && !repeatsOwner) || a.reachedOnlyInLost(e.Offset) {
		return nil
	}
	unsafe := func(format string, args ...any) *commit {
		text := fmt.Sprintf("committed %s at offset %d", a.label(), e.Offset) + fmt.Sprintf(format, args...)
		return &commit{Finding: Finding{At: e.At, Client: e.ClientID, Text: text}, offset: e.Offset}
	}
	bounds, owner, base := log.Bounds(), g.Ownership.Owner(a.tp), a.commitBase(log)
	isCommitter := func(h *ownership.Holding) bool { return h.Member == e.Member }
	switch {
	case e.Offset > bounds.To:
		return unsafe(", beyond the log end offset %d", bounds.To)
	case e.Member != "" && owner != nil && !slices.ContainsFunc(g.Ownership.Holdings(a.tp), isCommitter):
		return unsafe(" while %s (%s) owned it%s", g.l.env.Show(owner.Name()), g.l.env.Show(owner.Member), g.lateCommitHint(a, e))
	case zombie:
		c := unsafe(" while %s (%s) owned it; the transaction named no member, so the coordinator could not reject it",
			g.l.env.Show(owner.Name()), g.l.env.Show(owner.Member))
		if c.zombie = true; e.Offset > a.committed {
			c.ownerStart = a.ownerStart
		}
		return c
	case e.Offset < base:
		// Moving back over markers only repeats nothing.
		if _, ok := firstRecord(log, Span{e.Offset, base}); !ok && e.Offset >= bounds.From {
			return nil
		}
		c := unsafe(", backwards from offset %d", a.committed)
		c.Backwards = true
		if g.rejected.isRepeatedBy(e) {
			c.restoredBy = base
			c.Text += "; it repeats a commit that the coordinator had rejected, and no later commit has restored the offset"
		}
		return c
	}

	a.resume(e.Member, e.Offset)
	reach := max(a.reach, a.floor, base, bounds.From)
	for _, r := range a.readers {
		if r.reach > reach && r.attribution() == own {
			reach = r.reach
		}
	}
	unsent, ok := firstRecord(log, Span{reach, e.Offset})
	if !ok {
		return nil
	}
	covers := func(other int64) bool {
		_, ok := firstRecord(log, Span{max(reach, other), e.Offset})
		return !ok
	}
	c := unsafe(", but the group had not been sent the records from offset %d on", unsent)
	for _, r := range a.readers {
		if covers(r.reach) {
			c.witnesses = append(c.witnesses, r)
		}
	}
	if covers(a.maybeReach) {
		c.doubt = a.sharedIDText(a.last.client)
	} else if a.onlyUnattributed() && covers(a.p.unattributed.reach) {
		c.doubt = a.unattributedText(a.last.client)
	} else if covers(a.restoredEnd) {
		c.doubt = "cannot check: " + restartDoubt
	}
	return c
}

// lateCommitHint explains a commit by a former owner that may be kafka-go. Its Reader commits in the
// current generation, whichever generation the message was fetched in.
func (g *Group) lateCommitHint(a *account, e *model.Event) string {
	if !g.Traits(e.Member).Has(clientprofile.CommitsMovedPartitions) {
		return ""
	}
	client := g.Ownership.Client(e.Member)
	if !slices.Contains(a.former, Client{client.ClientID, client.Origin.(*Origin).Within}) {
		return ""
	}
	return "; the client looks like kafka-go, whose Reader does this in an ordinary loop " +
		"if a partition moves between FetchMessage and CommitMessages"
}

func firstRecord(log Log, s Span) (offset int64, ok bool) {
	if s.empty() {
		return 0, false
	}
	for records := range log.Records(s) {
		return records.From, true
	}
	return 0, false
}

// takePending removes and returns the transactional commit of an offset, or nil.
func (a *account) takePending(offset int64) *commit {
	i := slices.IndexFunc(a.transaction, func(c *commit) bool { return c.offset == offset })
	if i < 0 {
		return nil
	}
	c := a.transaction[i]
	a.transaction = slices.Delete(a.transaction, i, i+1)
	return c
}

func (a *account) addCommit(c *commit) {
	if c == nil {
		return
	}
	if len(c.witnesses) > 0 || c.ownerStart != nil || c.restoredBy > 0 {
		if a.undecided = append(a.undecided, c); len(a.undecided) <= maxFindings {
			return
		}
		c = a.undecided[0] // make room by deciding the oldest now
		a.undecided = slices.Delete(a.undecided, 0, 1)
	}
	if f, ok := a.evaluateCommit(c); ok {
		a.unsafe.add(f)
	}
}

func (a *account) evaluateCommit(c *commit) (f Finding, ok bool) {
	if c.ownerStart != nil && *c.ownerStart != noStart && *c.ownerStart >= c.offset { // no record is repeated
		return f, false
	}
	doubt := c.doubt
	for _, r := range c.witnesses {
		switch r.attribution() {
		case own:
			return f, false
		case ambiguous:
			doubt = a.sharedIDText(r.src.client)
		}
	}
	if f = c.Finding; doubt != "" {
		f.Uncertain, f.Text = true, fmt.Sprintf("the commit of offset %d may be unsafe; %s", c.offset, doubt)
	}
	return f, true
}

func (a *account) commitFindings() []Finding {
	all := a.unsafe.list()
	for _, c := range a.undecided {
		if f, ok := a.evaluateCommit(c); ok {
			all = append(all, f)
		}
	}
	return all
}
