package verdict

import (
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file finds the input at which a service has stopped. One input can stop all partitions, and it
// need not be one whose result is missing.

// A stop is where the work on one partition ends.
type stop struct {
	blocker *input // see Unfinished.Blocker; may be nil
	waiting *input // the first one that lacks a result; nil if none does
}

func (s stop) first() *input {
	if s.blocker != nil {
		return s.blocker
	}
	return s.waiting
}

// likeliestStop returns the stop that probably causes the others. One of the inputs before the mark
// must lack a result.
func (c *Checker) likeliestStop(m Mark) stop {
	// A service that has handled only a part of a partition's waiting input has stopped there.
	isMidway := func(s stop) bool { return s.first().index < c.sentAtResult[s.first().Record.Partition] }
	return slices.MinFunc(slices.Collect(maps.Values(c.stops(m))), func(a, b stop) int {
		switch {
		case isMidway(a) != isMidway(b):
			return firstIf(isMidway(a))
		case (a.blocker == nil) != (b.blocker == nil):
			return firstIf(a.blocker != nil)
		}
		return int(a.first().index - b.first().index)
	})
}

func firstIf(isFirst bool) int {
	if isFirst {
		return -1
	}
	return 1
}

// stops returns those of the inputs before a mark, by partition.
func (c *Checker) stops(m Mark) map[int32]stop {
	mayBlock, stops := c.blockerTest(), map[int32]stop{}
	for _, in := range c.inputs[:m] {
		s := stops[in.Record.Partition]
		switch {
		case s.waiting != nil || in.Aborted:
			continue
		case !in.Optional && c.missing(in) > 0:
			s.waiting = in
		case s.blocker == nil && mayBlock(in):
			s.blocker = in
		default:
			continue
		}
		stops[in.Record.Partition] = s
	}
	return stops
}

// blockerTest returns a function that reports whether an input without a result may block its
// partition. It does not if the service has come past it, or past another one of its shape.
func (c *Checker) blockerTest() func(*input) bool {
	lastHandled := map[int32]Mark{}
	for _, in := range c.inputs {
		if c.showsResult(in) {
			lastHandled[in.Record.Partition] = in.index
		}
	}
	isPassed := func(in *input) bool { return c.isCommitted(in) || in.index < lastHandled[in.Record.Partition] }
	isHarmless := map[string]bool{}
	for _, in := range c.inputs {
		if !in.Aborted && !in.HasResult() && isPassed(in) {
			isHarmless[in.shape()] = true
		}
	}
	return func(in *input) bool {
		isSuspect := in.Optional || (!in.HasResult() && !isHarmless[in.shape()])
		return isSuspect && !c.showsResult(in) && !isPassed(in)
	}
}

func (c *Checker) noteResult(in *input) { c.sentAtResult[in.Record.Partition] = c.Mark() }

func (c *Checker) showsResult(in *input) bool {
	return in.stored > 0 || c.isParked(in) || slices.ContainsFunc(in.outputs, func(o *output) bool { return o.copies+o.letters > 0 })
}

func (in *input) shape() string { return textfmt.Shape(string(in.Record.Value)) }
