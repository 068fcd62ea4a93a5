package report

import (
	"cmp"
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file reads the commits. The events have each request that the broker has accepted, while the
// checker sees only the latest offsets.

type commit struct {
	verdict.Place
	at    time.Time
	by    string
	event int // its index
}

// commits yields those of the input, in order.
func (e *Evidence) commits(yield func(commit) bool) {
	pending := map[verdict.Place]string{} // the event of a transaction's commit names no client
	for i, event := range e.Events {
		for _, partition := range event.Partitions[e.Contract.In] {
			at := verdict.Place{Partition: partition, Offset: event.Offset}
			if event.Kind == model.EventOffsetsPending {
				pending[at] = event.ClientID
			}
			if event.Kind == model.EventCommitted && !yield(commit{at, event.At, cmp.Or(event.ClientID, pending[at]), i}) {
				return
			}
		}
	}
}

func (c commit) isPast(at verdict.Place) bool {
	return c.Partition == at.Partition && c.Offset > at.Offset
}

// instance returns "" for nil.
func (c *commit) instance() string {
	if c == nil {
		return ""
	}
	return c.by
}

// equals returns false for nil.
func (c *commit) equals(other commit) bool {
	return c != nil && c.Place == other.Place && c.at.Equal(other.at) && c.by == other.by
}

// firstCommit returns the first one that fits, or nil.
func (e *Evidence) firstCommit(fits func(commit) bool) *commit {
	for c := range e.commits {
		if fits(c) {
			return &c
		}
	}
	return nil
}

// commitPast returns the first commit past a place, or nil.
func (e *Evidence) commitPast(at verdict.Place) *commit {
	return e.firstCommit(func(c commit) bool { return c.isPast(at) })
}

// Committer returns the instance that first committed past an input, or "".
func (e *Evidence) Committer(in *verdict.Input) string { return e.commitPast(in.Place()).instance() }

// moveBack returns the latest commit that fits and is below the one before it, with a description. It
// returns nil and "" if there is none.
func (e *Evidence) moveBack(fits func(from, to commit) bool) (found *commit, text string) {
	latest := map[int32]commit{}
	for to := range e.commits {
		if from, ok := latest[to.Partition]; ok && to.Offset < from.Offset && fits(from, to) {
			found, text = &to, fmt.Sprintf("%s committed offset %d of %s-%d at %s, and %s moved it back to %d at %s",
				instance(from.by), from.Offset, e.Contract.In, to.Partition, e.timeOf(from.at), instance(to.by), to.Offset, e.timeOf(to.at))
		}
		latest[to.Partition] = to
	}
	return found, text
}

// undoing is moveBack for the commit that has undone the commit of a place.
func (e *Evidence) undoing(at verdict.Place) (*commit, string) {
	return e.moveBack(func(from, to commit) bool { return from.isPast(at) && !to.isPast(at) })
}

// describeMovedBack describes a commit that makes a restart repeat input.
func (e *Evidence) describeMovedBack(p *Problem, f verdict.Finding) {
	partition, remedy := fmt.Sprintf("%s-%d", e.Contract.In, f.Commit.Partition), commitInOrder
	p.Signature = "moved back"
	p.guilty, p.Cause = e.undoing(f.Commit)
	switch f.Rule {
	case verdict.UndoneCommit:
		p.Instance = f.Client
		p.Headline = fmt.Sprintf("%s has undone its own commit of %s, so a restart would repeat finished input", instance(f.Client), partition)
	case verdict.StaleCommits:
		p.Instance, p.Signature, remedy = f.Client, "stale commits", commitOnlyOwned
		p.Headline = fmt.Sprintf("%s keeps committing old offsets of %s after it has lost that partition, so a restart would repeat finished input",
			instance(f.Client), partition)
	default:
		p.Headline = fmt.Sprintf("the committed offset of %s has moved back from %d to %d, although nothing was disturbed",
			partition, f.Bound, f.Commit.Offset)
	}
	p.Facts = []string{remedy}
}
