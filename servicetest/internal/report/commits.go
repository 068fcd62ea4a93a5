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

// commitPast returns the index of the event that first committed past a place, or -1, and its
// instance.
func (e *Evidence) commitPast(at verdict.Place) (index int, by string) {
	for c := range e.commits {
		if c.isPast(at) {
			return c.event, c.by
		}
	}
	return -1, ""
}

// Committer returns the instance that first committed past an input, or "".
func (e *Evidence) Committer(in *verdict.Input) string {
	_, by := e.commitPast(in.Place())
	return by
}

// movedBack describes the latest commit that fits and is below the one before it, or returns "".
func (e *Evidence) movedBack(fits func(from, to commit) bool) (text string) {
	latest := map[int32]commit{}
	for to := range e.commits {
		if from, ok := latest[to.Partition]; ok && to.Offset < from.Offset && fits(from, to) {
			text = fmt.Sprintf("%s committed offset %d of %s-%d at %s, and %s moved it back to %d at %s",
				instance(from.by), from.Offset, e.Contract.In, to.Partition, e.timeOf(from.at), instance(to.by), to.Offset, e.timeOf(to.at))
		}
		latest[to.Partition] = to
	}
	return text
}

// uncommitted describes the commit that has undone the commit of a place, or returns "".
func (e *Evidence) uncommitted(at verdict.Place) string {
	return e.movedBack(func(from, to commit) bool { return from.isPast(at) && !to.isPast(at) })
}

// CommitOutOfOrder describes a commit with which an instance has undone one of its own, or returns "".
// It omits the commit of an input that was delivered again, as after a rebalance.
func (e *Evidence) CommitOutOfOrder() string {
	return e.movedBack(func(from, to commit) bool {
		return from.by == to.by && !e.isRedelivered(verdict.Place{Partition: to.Partition, Offset: to.Offset - 1})
	})
}
