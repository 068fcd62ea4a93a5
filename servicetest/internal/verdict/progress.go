package verdict

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// This file finds the results and commits that are missing.

// Mark returns the mark of the inputs that were sent so far.
func (c *Checker) Mark() Mark { return Mark(len(c.inputs)) }

// missing counts the results that an input lacks.
func (c *Checker) missing(in *input) int { return c.missingGiven(in, c.isParked(in)) }

func (c *Checker) missingGiven(in *input, isParked bool) int {
	if isParked && (in.index < c.mayPark || !in.HasResult()) {
		return 0
	}
	if c.mustPark(in) {
		return 1
	}
	n := max(in.Effects-in.stored, 0)
	for _, o := range in.outputs {
		if c.isMissing(o) {
			n++
		}
	}
	return n
}

func (c *Checker) isMissing(o *output) bool {
	isParked := o.letters > 0 || o.hasEncodedEnvelope
	return o.copies == 0 && (!isParked || o.of.index >= c.mayPark)
}

func (c *Checker) isCommitted(in *input) bool {
	return c.committed[in.Record.Partition] > in.Record.Offset
}

func (c *Checker) lacksCommit(in *input) bool { return !c.ignoresCommits && !c.isCommitted(in) }

func (c *Checker) isFinished(in *input) bool { return c.missing(in) == 0 && !c.lacksCommit(in) }

func (c *Checker) openBefore(m Mark) []*input {
	n, _ := slices.BinarySearchFunc(c.open, m, func(in *input, m Mark) int { return int(in.index - m) })
	return c.open[:n]
}

// Left counts the results and the commits that the inputs before a mark lack. Later inputs do not
// count, so a working partition cannot hide one that is stuck.
func (c *Checker) Left(m Mark) (results, commits int) {
	for _, in := range c.openBefore(m) {
		results += c.missing(in)
		if c.lacksCommit(in) {
			commits++
		}
	}
	return results, commits
}

// IsHandled reports whether the input with a number has its results.
func (c *Checker) IsHandled(number int) bool { return c.missing(c.byNumber[number]) == 0 }

// HasResultSince reports whether a valid input from a mark on has its results.
func (c *Checker) HasResultSince(m Mark) bool {
	return slices.ContainsFunc(c.inputs[m:], func(in *input) bool { return in.HasResult() && c.missing(in) == 0 })
}

// Waive makes the unfinished inputs optional.
func (c *Checker) Waive() {
	for _, in := range c.open {
		in.Optional = true
	}
	c.open = nil
}

// Due reports whether progress is due: the service is not starting or recovering, or it has already
// committed the oldest unfinished input. Such a commit says nothing if the input may wait in a retry
// topic, or while a rebalance may keep an outbox from sending.
func (c *Checker) Due() bool {
	isRebalancing := len(c.group.Members) > 0 && !groupstate.Settled(c.group)
	isSteady := c.isWorking && !c.isDisturbed && !isRebalancing
	hasCommittedOldest := len(c.open) > 0 && c.isCommitted(c.open[0])
	return isSteady || (hasCommittedOldest && !c.hasRetries && !isRebalancing)
}

// Unstored returns the unfinished inputs that lack an effect. The later inputs of a partition
// probably wait for one whose element of blocks is true.
func (c *Checker) Unstored() (inputs []*Input, blocks []bool) {
	for _, in := range c.open {
		if in.stored < in.Effects {
			inputs = append(inputs, &in.Input)
			blocks = append(blocks, c.missing(in) > 0)
		}
	}
	return inputs, blocks
}

// Limited returns the inputs for which an extra effect is a finding.
func (c *Checker) Limited() (inputs []*Input) {
	for _, in := range c.inputs {
		if c.forbidsRepeat(in) || in.Effects == 0 {
			inputs = append(inputs, &in.Input)
		}
	}
	return inputs
}

// Inputs returns all inputs.
func (c *Checker) Inputs() (inputs []*Input) {
	for _, in := range c.inputs {
		inputs = append(inputs, &in.Input)
	}
	return inputs
}

// GiveUp is Unfinished for a wait that has failed. If only commits are missing, no input needs one
// from now on, because each later wait would fail in the same way.
func (c *Checker) GiveUp(m Mark) Finding {
	f := c.Unfinished(m)
	c.ignoresCommits = c.ignoresCommits || f.Kind == Uncommitted
	return f
}

// Unfinished returns the finding for the inputs before a mark, of which one must be unfinished. It is
// about the first lost input, or else about the one at which the service has probably stopped.
func (c *Checker) Unfinished(m Mark) Finding {
	open := c.openBefore(m)
	in, kind, blocker := c.blame(m)
	f := Finding{Kind: kind, Rule: NoCommit, Input: &in.Input, Unfinished: Unfinished{
		Sent: len(c.inputs), IsCommitted: c.isCommitted(in), IsParked: c.isParked(in),
		WasRemoved: in.wasRemoved, SharesLetter: len(in.rivals) > 0 && !c.isParked(in), UnknownLetters: c.unknownSince(in),
	}}
	if blocker != nil {
		f.Unfinished.Blocker = &blocker.Input
	}
	oldest := open[slices.IndexFunc(open, func(other *input) bool { return other.Record.Partition == in.Record.Partition })]
	if kind == Stuck && oldest != in {
		f.Other = &oldest.Input
	}
	for _, in := range open {
		if c.missing(in) > 0 {
			f.Unfinished.WithoutResult = append(f.Unfinished.WithoutResult, in.Number)
		} else {
			f.Unfinished.WithoutCommit = append(f.Unfinished.WithoutCommit, in.Number)
		}
	}
	switch i := slices.IndexFunc(in.outputs, c.isMissing); {
	case c.missing(in) == 0:
	case in.stored < in.Effects:
		f.Rule, f.Effects = NoEffect, in.stored
	case i >= 0:
		f.Rule, f.Wanted = NoOutput, in.outputs[i].pattern
	default:
		f.Rule = NoLetter
	}
	return f
}

// blame returns an open input before a mark. blocker may be nil.
func (c *Checker) blame(m Mark) (in *input, kind Kind, blocker *input) {
	open := c.openBefore(m)
	if i := slices.IndexFunc(open, c.isCommitted); i >= 0 {
		return open[i], Lost, nil
	}
	i := slices.IndexFunc(open, func(in *input) bool { return c.missing(in) > 0 })
	if i < 0 {
		return open[0], Uncommitted, nil
	}
	s := c.likeliestStop(m)
	return cmp.Or(s.waiting, open[i]), Stuck, s.blocker
}

// Owners returns the client IDs of the members that own the partitions with input.
func (c *Checker) Owners() map[int32]string {
	hasInput := map[int32]bool{}
	for _, in := range c.inputs {
		hasInput[in.Record.Partition] = true
	}
	owners := map[int32]string{}
	for _, m := range slices.Backward(c.group.Members) {
		for _, p := range m.Owned[c.contract.In] {
			if hasInput[p] {
				owners[p] = m.ClientID
			}
		}
	}
	return owners
}
