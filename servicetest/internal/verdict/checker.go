package verdict

import (
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

// A Checker has the inputs that were sent, and their results.
type Checker struct {
	contract Contract

	inputs   []*input // in the order of their sending
	open     []*input // those that lack a result or a commit
	byNumber map[int]*input
	byPlace  map[Place]*input
	byValue  promise.Inputs // empty without dead-letter topics

	outputs   []*output // in the order in which they are expected
	catalog   *match.Catalog
	byPattern map[*match.Pattern]*output
	order     promise.Order

	letterCatalog     *match.Catalog
	byLetter          map[*match.Pattern][]int // the indexes of equal inputs
	letters           int
	unknown           UnknownLetters
	sentBeforeUnknown Mark // the inputs before the latest unknown letter
	allowsUnknown     bool

	group     model.State
	committed map[int32]int64 // the highest offsets so far
	offsets   map[int32]offsetHistory

	isDisturbed    bool
	ignoresCommits bool // see GiveUp
	mayPark        Mark // the inputs before it may be parked instead of handled
	mayRepeat      Mark // the inputs before it were sent before a rebalance within one instance, or before Calm

	sentAtResult map[int32]Mark // by partition: the mark at its latest result

	isWorking     bool // the service has written or committed something
	hasRetries    bool
	comparedOrder bool
	invalid       map[int]bool
	findings      []Finding // of the current call
}

// A Mark separates the inputs that were sent before some moment from the later ones.
type Mark int

type input struct {
	Input
	index      Mark
	outputs    []*output
	stored     int
	wasRemoved bool
	letters    int
	rivals     [][]*input // for each letter that fits this input and others, those others
}

type output struct {
	of      *input
	pattern *match.Pattern
	rank    int // its index in Checker.outputs
	first   *match.Record
	copies  int
	letters int

	hasEncodedEnvelope bool // which is not among its letters
}

// New returns the checker of a cluster that has no input yet.
func New(c Contract) *Checker {
	return &Checker{
		contract: c, byNumber: map[int]*input{}, byPlace: map[Place]*input{}, byValue: promise.Inputs{AnyKey: true},
		catalog: match.NewCatalog(), byPattern: map[*match.Pattern]*output{}, order: promise.Order{},
		letterCatalog: match.NewCatalog(), byLetter: map[*match.Pattern][]int{},
		committed: map[int32]int64{}, offsets: map[int32]offsetHistory{}, sentAtResult: map[int32]Mark{}, invalid: map[int]bool{},
	}
}

// Sent adds an input. Call it before the service can read the record.
func (c *Checker) Sent(sent Input) []Finding {
	in := &input{Input: sent, index: c.Mark()}
	c.inputs = append(c.inputs, in)
	c.byNumber[in.Number], c.byPlace[in.Place()] = in, in
	if len(c.contract.DeadLetters) > 0 {
		c.byValue.Add(in.Record)
	}
	if !in.Aborted && !in.Optional {
		c.open = append(c.open, in)
	}
	for _, pattern := range in.Outputs {
		c.expect(&output{of: in, pattern: &pattern, rank: len(c.outputs)})
	}
	for _, pattern := range in.Letters {
		c.expectLetter(in, &pattern)
	}
	return c.takeFindings()
}

func (c *Checker) expect(o *output) {
	first, err := c.catalog.Add(c.contract.Matching, o.pattern)
	switch {
	case err != nil:
		c.add(Finding{Kind: Misuse, Rule: InvalidMatcher, Input: &o.of.Input, Err: err})
	case first != o.pattern:
		c.add(Finding{Kind: Misuse, Rule: SameMatchers, Input: &o.of.Input, Other: &c.byPattern[first].of.Input, Wanted: o.pattern})
	default:
		c.outputs = append(c.outputs, o)
		c.byPattern[o.pattern] = o
		o.of.outputs = append(o.of.outputs, o)
	}
}

// Disturb allows the service to park records from now on, and to repeat them unless ExactlyOnce is
// set.
func (c *Checker) Disturb() { c.isDisturbed, c.mayPark = true, math.MaxInt }

// Recover notes the end of all disturbances. The later inputs must not be parked.
func (c *Checker) Recover() { c.mayPark = c.Mark() }

// Calm is like Recover, but the later inputs must not be repeated either, and their progress is due.
func (c *Checker) Calm() { c.isDisturbed, c.mayPark, c.mayRepeat = false, c.Mark(), c.Mark() }

// IgnoreOrder accepts any order of the outputs that follow.
func (c *Checker) IgnoreOrder() { c.contract.Ordered = false }

// FlawsSince reports whether a finished input from a mark on has a dead letter in place of a result, and
// whether one has a duplicate.
func (c *Checker) FlawsSince(m Mark) (isParked, isRepeated bool) {
	for _, in := range c.inputs[m:] {
		isParked = isParked || in.stored < in.Effects || slices.ContainsFunc(in.outputs, func(o *output) bool { return o.copies == 0 })
		isRepeated = isRepeated || in.isRepeated()
	}
	return isParked, isRepeated
}

func (in *input) isRepeated() bool {
	return in.stored > in.Effects || slices.ContainsFunc(in.outputs, func(o *output) bool { return o.copies > 1 })
}

// Observe checks what the service has done. It returns no missing result, because that may still
// come.
func (c *Checker) Observe(o Observation) []Finding {
	c.observeGroup(o.Group, o.Ends)
	c.observeEvents(o)
	for _, r := range o.Outputs {
		c.addOutput(r)
	}
	for _, r := range o.Letters {
		c.addLetter(r)
	}
	for _, s := range o.Stored {
		c.setStored(c.byNumber[s.Number], s.Effects)
	}
	c.hasRetries = c.hasRetries || o.HasRetries
	c.isWorking = c.isWorking || len(o.Outputs)+len(o.Letters) > 0
	c.open = slices.DeleteFunc(c.open, func(in *input) bool { return in.Optional || c.isFinished(in) })
	return c.takeFindings()
}

// Close returns the findings that need the final state. The instances must have stopped, and the last
// observation must have had the effects of all inputs.
func (c *Checker) Close() []Finding {
	mayBeLate := c.mayHaveFormerOwners()
	for _, o := range c.group.Offsets {
		if highest := c.committed[o.Partition]; !mayBeLate && o.Topic == c.contract.In && o.Offset < highest {
			c.add(Finding{Kind: BadCommit, Rule: CommitMovedBack, Commit: Place{o.Partition, o.Offset}, Bound: highest})
		}
	}
	c.open = slices.DeleteFunc(slices.Clone(c.inputs), func(in *input) bool {
		return in.Aborted || in.Optional || !in.HasResult() || c.missing(in) == 0
	})
	if len(c.open) > 0 {
		c.add(c.Unfinished(c.Mark()))
	}
	return c.takeFindings()
}

func (c *Checker) add(f Finding) { c.findings = append(c.findings, f) }

func (c *Checker) takeFindings() []Finding {
	findings := c.findings
	c.findings = nil
	return findings
}

// Invalid returns the numbers of the inputs without a result that the service has parked without a
// disturbance.
func (c *Checker) Invalid() map[int]bool { return c.invalid }

// Summary counts the inputs of a run.
type Summary struct {
	Inputs, Duplicated, Parked int
	ComparedOrder              bool // the outputs of two inputs were compared
}

// Summary describes the run so far.
func (c *Checker) Summary() Summary {
	s := Summary{Inputs: len(c.inputs), ComparedOrder: c.comparedOrder}
	for _, in := range c.inputs {
		if in.isRepeated() || in.letters > 1 {
			s.Duplicated++
		}
		if in.letters > 0 || slices.ContainsFunc(in.outputs, func(o *output) bool { return o.letters > 0 }) {
			s.Parked++
		}
	}
	return s
}

// InputAt returns the input at a place, or nil.
func (c *Checker) InputAt(at Place) *Input {
	if in := c.byPlace[at]; in != nil {
		return &in.Input
	}
	return nil
}
