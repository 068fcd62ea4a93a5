package verdict

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
)

// This file finds the commits that come too late or too early.

// An offsetHistory follows the commits to one partition of the input.
type offsetHistory struct {
	latest    int64  // the committed offset
	committer string // the member that has committed it
	owner     string // the member that was assigned the partition last
	start     int64  // the committed offset at that time
	inherited int64  // the end of the partition at that time, unless that was its first assignment
	isUndone  bool   // a late commit has moved the offset back, and no commit has restored it
}

// mayHaveFormerOwners reports whether a partition may have moved between members.
func (c *Checker) mayHaveFormerOwners() bool { return c.isDisturbed || c.mayRepeat > 0 }

// observeEvents finds the late commits of former owners. The group's state may never show the offset
// that such a commit has replaced.
func (c *Checker) observeEvents(events []model.Event, ends []int64) {
	for _, e := range events {
		for _, partition := range e.Partitions[c.contract.In] {
			h := c.offsets[partition]
			switch e.Kind {
			case model.EventAssigned:
				if h.owner != "" {
					h.inherited = ends[partition]
				}
				h.owner, h.start = e.Member, h.latest
			case model.EventCommitted:
				if c.mayHaveFormerOwners() && h.isMovedBackByFormerOwner(e) {
					h.isUndone = true
					c.committed[partition] = max(c.committed[partition], min(h.latest, ends[partition]))
					c.add(Finding{Kind: Risk, Rule: LateCommit, Commit: Place{partition, e.Offset}, Bound: h.latest})
				}
				h.latest, h.committer = e.Offset, e.Member
				h.isUndone = h.isUndone && h.latest < c.committed[partition]
			}
			c.offsets[partition] = h
		}
	}
}

func (h offsetHistory) isMovedBackByFormerOwner(commit model.Event) bool {
	isByOther := commit.Member != "" && commit.Member != h.owner // a transaction's commit names no member
	// A member may own a partition before and after a rebalance, and still finish its earlier work.
	overtakesItself := commit.Member == h.committer && commit.Offset <= h.inherited
	return commit.Offset < h.latest && (isByOther || commit.Offset < h.start || overtakesItself)
}

// HasUndoneCommit reports whether an offset is still behind because of a former owner's late commit.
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
		if c.isCommitted(in) && c.missing(in) > ignored {
			return &in.Input
		}
	}
	return nil
}
