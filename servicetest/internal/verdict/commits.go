package verdict

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
)

// This file finds the commits that come too late or too early.

// MaxStaleCommits is how often in a row a correct member may commit an old offset of a partition that it has
// lost, without advancing. kafka-go's Reader reports no revocation, so it commits the work in its queues.
// With CommitInterval, a commit of the work that was already finished can precede those.
const MaxStaleCommits = 2

// An offsetHistory follows the commits to one partition of the input.
type offsetHistory struct {
	latest, highest int64       // of the committed offsets
	committer       string      // the member that has committed the latest, or else its client
	pending         model.Event // the latest offset in a transaction, whose commit names no sender
	owner           string      // the member that was assigned the partition last
	start           int64       // the committed offset at that time
	// inherited is the end of the partition at the latest rebalance or interruption. The commits up to
	// there may be repeated, or arrive in any order.
	inherited    int64
	isUndone     bool                // a commit has moved the offset back, and no commit has restored it
	staleCommits map[string]staleRun // of each former owner, since it has lost the partition
}

// A staleRun counts a former owner's commits since it has last advanced.
type staleRun struct {
	offset int64
	count  int
}

// mayHaveFormerOwners reports whether a partition may have moved between members.
func (c *Checker) mayHaveFormerOwners() bool { return c.isDisturbed || c.mayRepeat > 0 }

// observeEvents finds the commits that move an offset back. The group's state may never show the offset
// that such a commit has replaced.
func (c *Checker) observeEvents(o Observation) {
	if o.WasInterrupted {
		for partition, end := range o.Ends {
			h := c.offsets[int32(partition)]
			h.inherited = end
			c.offsets[int32(partition)] = h
		}
	}
	for _, e := range o.Events {
		for _, partition := range e.Partitions[c.contract.In] {
			h := c.offsets[partition]
			switch e.Kind {
			case model.EventAssigned:
				h.assign(e.Member, o.Ends[partition])
			case model.EventOffsetsPending:
				h.pending = e
			case model.EventCommitted:
				c.observeCommit(&h, e, partition, o.Ends[partition])
			}
			c.offsets[partition] = h
		}
	}
}

func (h *offsetHistory) assign(member string, end int64) {
	if h.owner == "" {
		h.staleCommits = map[string]staleRun{}
	} else {
		h.inherited, h.staleCommits[h.owner] = end, staleRun{}
	}
	delete(h.staleCommits, member)
	h.owner, h.start = member, h.latest
}

func (c *Checker) observeCommit(h *offsetHistory, e model.Event, partition int32, end int64) {
	sender := e
	if e.Member == "" && e.ClientID == "" && e.Offset == h.pending.Offset {
		sender = h.pending
	}
	committer := cmp.Or(sender.Member, sender.ClientID)
	f := Finding{Kind: BadCommit, Commit: Place{partition, e.Offset}, Bound: h.latest, Client: sender.ClientID}

	isByCommitter, isInherited := committer == h.committer, e.Offset <= h.inherited
	isByOther := e.Member != "" && e.Member != h.owner
	isLate := isByOther || e.Offset < h.start || (isByCommitter && isInherited)
	movesBack := false
	switch {
	case e.Offset >= h.latest:
	case isLate && c.mayHaveFormerOwners():
		f.Kind, f.Rule, movesBack = Risk, LateCommit, true
	case c.contract.AcceptsUndoneCommits: // the offset must still be committed in the end
	case isByCommitter && !isInherited && committer != "" && c.hasInputFrom(f.Commit, min(h.latest, end)):
		f.Rule, movesBack = UndoneCommit, true
	}
	if movesBack {
		h.isUndone = true
		c.committed[partition] = max(c.committed[partition], min(h.latest, end))
		c.add(f)
	}
	if run, isFormerOwner := h.staleCommits[e.Member]; isFormerOwner && e.Offset < h.highest {
		if e.Offset > run.offset { // it is working off a queue, which ends
			run = staleRun{offset: e.Offset}
		}
		run.count++
		h.staleCommits[e.Member] = run
		if run.count == MaxStaleCommits+1 {
			f.Kind, f.Rule, f.Bound = BadCommit, StaleCommits, h.highest
			c.add(f)
		}
	}
	h.latest, h.highest, h.committer = e.Offset, max(h.highest, e.Offset), committer
	h.isUndone = h.isUndone && h.latest < c.committed[partition]
}

// hasInputFrom reports whether a restart at a place would repeat an input before an offset. It would not
// if only the markers and the records of aborted transactions are there.
func (c *Checker) hasInputFrom(from Place, end int64) bool {
	for at := (Place{from.Partition, max(from.Offset, 0)}); at.Offset < end; at.Offset++ {
		if in := c.byPlace[at]; in != nil && !in.Aborted {
			return true
		}
	}
	return false
}

// StaleCommits returns the most that a current member has sent for one partition that it has lost.
func (c *Checker) StaleCommits() (most int) {
	for _, h := range c.offsets {
		for _, m := range c.group.Members {
			most = max(most, h.staleCommits[m.ID].count)
		}
	}
	return most
}

// HasUndoneCommit reports whether an offset is still behind because a commit has moved it back.
// The current owner commits again only after more input.
func (c *Checker) HasUndoneCommit() bool {
	for _, h := range c.offsets {
		if h.isUndone {
			return true
		}
	}
	return false
}

// CommittedEarly returns the last input that is committed and lacks a result, or nil. A missing
// effect counts only with countsEffects.
func (c *Checker) CommittedEarly(countsEffects bool) *Input {
	for _, in := range slices.Backward(c.open) {
		ignored := 0
		if !countsEffects {
			ignored = max(in.Effects-in.stored, 0)
		}
		mayBeParked := len(in.rivals) > 0 // its letter counts only when the others that it fits are finished
		if c.isCommitted(in) && c.missingGiven(in, in.letters > 0 || mayBeParked) > ignored {
			return &in.Input
		}
	}
	return nil
}
