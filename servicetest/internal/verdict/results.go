package verdict

import (
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

// This file has the rules for the commits, outputs and effects that exist.

func (c *Checker) observeGroup(s model.State, ends []int64) {
	// The members of one instance can join one after another, which disturbs the first.
	if len(s.Members) > 1 && (s.Epoch != c.group.Epoch || !groupstate.Settled(s)) {
		c.mayRepeat = c.Mark()
		for _, in := range c.open { // without a commit, the next owner may start at the latest offset
			lacksOffset := len(s.Offsets) < c.contract.Partitions && c.committed[in.Record.Partition] == 0
			in.Optional = lacksOffset && !c.contract.RequiresEarlyInput
		}
	}
	c.group = s
	for _, o := range s.Offsets {
		if o.Topic != c.contract.In || o.Offset <= c.committed[o.Partition] {
			continue
		}
		end := ends[o.Partition]
		c.committed[o.Partition], c.isWorking = min(o.Offset, end), true
		if o.Offset > end {
			c.add(Finding{Kind: BadCommit, Rule: CommitBeyondEnd, Commit: Place{o.Partition, o.Offset}, Bound: end})
		}
	}
}

// isRepeatExcused reports whether something has happened that makes a service handle an input again.
func (c *Checker) isRepeatExcused(in *input) bool { return c.isDisturbed || in.index < c.mayRepeat }

func (c *Checker) forbidsRepeat(in *input) bool {
	return c.contract.ExactlyOnce || !c.isRepeatExcused(in)
}

func (c *Checker) addOutput(r *match.Record) {
	found := c.catalog.Lookup(r)
	if len(found) == 0 {
		c.addUnknown(r)
		return
	}
	o := c.byPattern[found[0]]
	if len(found) > 1 {
		c.add(Finding{Kind: Misuse, Rule: SameMatchers, Input: &c.byPattern[found[1]].of.Input, Other: &o.of.Input, Record: r})
		return
	}
	c.checkNotAborted(o.of)
	o.copies++
	if o.copies == 1 {
		o.first = r
		c.noteResult(o.of)
		c.checkOrder(o)
	} else if c.forbidsRepeat(o.of) {
		c.add(Finding{Kind: Duplicate, Rule: DuplicateOutput, Input: &o.of.Input, Record: r, Earlier: o.first})
	}
	c.checkLetters(o.of)
}

func (c *Checker) addUnknown(r *match.Record) {
	f := Finding{Kind: Wrong, Rule: UnknownOutput, Record: r}
	f.Wanted, f.Differences = c.catalog.Closest(r)
	if f.Wanted != nil {
		f.Input = &c.byPattern[f.Wanted].of.Input
	}
	c.add(f)
}

func (c *Checker) setStored(in *input, effects int) {
	in.wasRemoved = in.wasRemoved || effects < in.stored
	if effects > in.stored {
		c.noteResult(in)
	}
	in.stored = effects
	if effects <= 0 {
		return
	}
	c.isWorking = true
	c.checkNotAborted(in)
	c.checkLetters(in)
	switch {
	case in.Effects == 0:
		c.add(Finding{Kind: Wrong, Rule: UnwantedEffect, Input: &in.Input})
	case effects > in.Effects && c.forbidsRepeat(in):
		c.add(Finding{Kind: Duplicate, Rule: DuplicateEffect, Input: &in.Input, Effects: effects})
	}
}

func (c *Checker) checkNotAborted(in *input) {
	if in.Aborted {
		c.add(Finding{Kind: Wrong, Rule: HandledAborted, Input: &in.Input})
	}
}

// checkOrder checks the first appearance of an output.
func (c *Checker) checkOrder(o *output) {
	in := o.of
	wasParked := in.letters+o.letters > 0
	if !c.contract.Ordered || in.Record.Key == nil || wasParked {
		return
	}
	stream := promise.Stream{Key: string(o.first.Key), InputKey: string(in.Record.Key), Source: in.Record.Partition}
	if o.first.Key == nil { // such outputs have an order only within a partition
		stream.Partition = o.first.Partition
	}
	rank, ok := c.order.Add(stream, o.rank)
	if !ok {
		return
	}
	before := c.outputs[rank]
	c.comparedOrder = c.comparedOrder || before.of != in
	f := Finding{Kind: Reordered, Rule: OutOfOrder, Input: &in.Input, Record: o.first, Other: &before.of.Input, Earlier: before.first}
	switch {
	case before.first.Partition != o.first.Partition:
		f.Rule = SplitKey
		c.add(f)
	case before.rank > o.rank:
		c.add(f)
	}
}
