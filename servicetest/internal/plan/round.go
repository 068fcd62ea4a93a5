// Package plan turns a seed into the rounds of the subtests Churn and LongChurn, and has the fixed rounds
// of others. It uses no testing.T, cluster or clock.
package plan

import (
	"fmt"
	"time"
)

// A Round is one incident. Its condition begins, its input arrives, and its event follows.
type Round struct {
	Input     Input
	Condition Condition
	Event     Event

	Lead   time.Duration // from the input to the event
	Length time.Duration // from the event to the end of the condition

	IsPartial bool // the condition affects only some requests or calls
	IsRefusal bool // a failure is an error response, and not a lost connection
	IsStall   bool // a slow call lasts until the condition ends
	Returns   bool // after a stop or a crash, instance b starts again when the condition has ended
}

// Input is how the records of a round arrive.
type Input int

// The inputs.
const (
	Few Input = iota
	Burst
	Stream
	Backlog // no seed draws it
)

// A Condition lasts during the input and the event of a round.
type Condition int

// The conditions.
const (
	Healthy Condition = iota
	SlowCommits
	SlowWrites
	SlowCalls
	SlowWork // both writes and calls; no seed draws it
	FailingCommits
	FailingWrites
	FailingCalls
)

// IsFailure reports whether requests or calls fail.
func (c Condition) IsFailure() bool { return c >= FailingCommits }

func (c Condition) String() string {
	return []string{"", "slow commits", "slow writes", "slow calls", "slow writes and calls", "failing commits", "failing writes", "failing calls"}[c]
}

// An Event happens once in a round.
type Event int

// The events. Those from HungCall on take minutes, and have no condition.
const (
	NoEvent Event = iota
	Start
	Stop
	Crash
	Expiry
	Election
	Restart
	HungCall
	Outage
	Quiet
	NewPartitions
)

// EndsPeer reports whether the event ends instance b.
func (e Event) EndsPeer() bool { return e == Stop || e == Crash }

var eventTexts = [...]struct{ brief, whole string }{
	Start:         {"start", `instance "b" had started`},
	Stop:          {"stop", `instance "b" was told to stop`},
	Crash:         {"crash", `instance "b" had crashed`},
	Expiry:        {"expiry", `instance "a" was paused and its session had expired`},
	Election:      {"election", "each partition had elected a leader"},
	Restart:       {"broker restart", "all brokers had restarted"},
	HungCall:      {"hung call", `a call of instance "a" had hung for up to %s`},
	Outage:        {"outage", "all brokers had refused connections for %s"},
	Quiet:         {"quiet", "no input had arrived for %s, and nothing was disturbed"},
	NewPartitions: {"new partitions", "the input topic had got new partitions, and up to %s had passed"},
}

// IsSteady reports whether the round has only input.
func (r Round) IsSteady() bool { return r.Condition == Healthy && r.Event == NoEvent }

// OutlastsRebalance reports whether the Length of the round begins only when its rebalance has ended.
func (r Round) OutlastsRebalance() bool { return r.Input == Backlog && r.Condition == SlowWork }

// Brief returns a few words for a list of rounds.
func (r Round) Brief() string {
	switch event := eventTexts[r.Event].brief; {
	case r.IsSteady():
		return "steady input"
	case r.Condition == Healthy || r.Event == NoEvent:
		return event + r.Condition.String()
	default:
		return fmt.Sprintf("%s with %s", event, r.Condition)
	}
}

// String returns one sentence.
func (r Round) String() string {
	if r.Event >= HungCall {
		return fmt.Sprintf(eventTexts[r.Event].whole, r.Length)
	}
	text := []string{"a few inputs had arrived", "a burst of input had arrived", "input kept arriving", "a deep backlog had arrived"}[r.Input]
	if r.IsSteady() {
		return text + ", and nothing was disturbed"
	}
	if r.Event != NoEvent {
		text += ", and " + eventTexts[r.Event].whole
	}
	if r.OutlastsRebalance() {
		text += fmt.Sprintf(", with %s until the end of the rebalance", r.Condition)
	} else if r.Condition != Healthy {
		length := (r.Lead + r.Length).Round(time.Second).String()
		if r.Event == Start { // the condition also lasts until the first instance has learned of the rebalance
			length = "at least " + length
		}
		text += fmt.Sprintf(", during %s of %s%s", length, r.Condition, r.detail())
	}
	if r.Returns {
		text += `; then "b" was started again`
	}
	return text
}

func (r Round) detail() string {
	which := "each"
	if r.IsPartial {
		which = "every second one"
	}
	switch {
	case r.Condition.IsFailure() && r.IsRefusal:
		return " (" + which + " was refused)"
	case r.Condition.IsFailure():
		return " (" + which + " lost its connection)"
	case r.IsStall && !r.IsPartial:
		return " (each was held)"
	case r.IsStall:
		return ` (one of "a" was held)`
	}
	return ""
}
