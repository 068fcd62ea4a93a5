// Package verdict checks what a service does with its input on one cluster. A [Checker] takes facts
// and returns findings. It uses no testing.T, cluster or clock, so the same facts always give the
// same verdict.
package verdict

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/check/match"
)

// Contract is what a service promises.
type Contract struct {
	In, Out              string
	DeadLetters          []string
	Ordered, ExactlyOnce bool
	// RequiresEarlyInput requires the results of the inputs that precede the first commit of their
	// partition, even if the members of one instance take that partition from each other.
	RequiresEarlyInput bool
	// AcceptsUndoneCommits lets a member move its own commit back, if it restores it later.
	AcceptsUndoneCommits bool

	Partitions int         // of In
	Matching   match.Topic // the view of Out, whose schema registry all matchers use

	// Invalid has the numbers of the inputs without a result that the service must park. It comes from
	// [Checker.Invalid] of an earlier run, because nothing else distinguishes them from filtered inputs.
	Invalid map[int]bool
}

// Input is a record that is sent, with what it must cause.
type Input struct {
	Number  int
	Record  fakekafka.Record // with its partition and offset
	Outputs []match.Pattern
	Effects int // in the store
	// Letters has the user's matchers, of which its dead letter fits at least one. An input without a
	// result must be parked if it has any.
	Letters []match.Pattern

	Aborted  bool // it must have no result
	Optional bool // the service may skip it
}

// HasResult reports whether the input is neither filtered nor invalid.
func (in *Input) HasResult() bool { return len(in.Outputs) > 0 || in.Effects > 0 }

// Place returns the place of the input in its topic.
func (in *Input) Place() Place { return Place{in.Record.Partition, in.Record.Offset} }

// Place is the position of a record in its topic.
type Place struct {
	Partition int32
	Offset    int64
}

// Observation is what has happened since the previous one. Group must be read after the results, so
// that it shows any rebalance that has caused a duplicate among them.
type Observation struct {
	Outputs, Letters []*match.Record // only committed ones
	Stored           []Stored
	Group            model.State
	Events           []model.Event // of the group
	Ends             []int64       // of the partitions of the input
	HasRetries       bool          // another topic that the service reads has records
	// WasInterrupted means that a client has reconnected to the coordinator, or may retry a commit. It must be
	// read after Events, and before Ends.
	WasInterrupted bool
}

// Stored is the number of effects that the store has for an input.
type Stored struct{ Number, Effects int }
