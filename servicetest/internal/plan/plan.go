package plan

import (
	"math/rand/v2"
	"slices"
	"time"
)

// Choices are what applies to a service. Healthy and NoEvent always apply. Start applies only together
// with Stop or Crash, and the reverse.
type Choices struct {
	Conditions []Condition
	Events     []Event
	Refusals   []Condition   // those that may use error responses
	NoStalls   bool          // a slow call is never held
	MinLength  time.Duration // of a condition, so that the timers of the service fire during it
}

const (
	shortRounds = 11
	shortLength = 2 * time.Second
	longLength  = 12 * time.Second // it exceeds the default retries of most clients
)

// BlockedLength exceeds the default rebalance timeouts of the Go clients.
const BlockedLength = 70 * time.Second

var (
	steady     = Round{Input: Stream}
	longRounds = []Round{
		{Event: Outage, Length: 5 * time.Minute, Input: Stream},
		{Event: Quiet, Length: 15 * time.Minute},
		{Event: HungCall, Length: 5 * time.Minute},       // caches have now expired
		{Event: NewPartitions, Length: 21 * time.Minute}, // sarama can need two timers of 10 minutes
	}
)

// Short returns the rounds of Churn. They have each condition and each event, and no pair twice.
func Short(seed uint64, c Choices) []Round {
	rounds := allPairs(rand.New(rand.NewPCG(seed, 1)), c, false)
	return append(rounds[:min(len(rounds), shortRounds)], steady)
}

// Long returns the rounds of LongChurn. They have each pair once, and then the events that take minutes.
func Long(seed uint64, c Choices) []Round {
	rounds := append(allPairs(rand.New(rand.NewPCG(seed, 2)), c, true), steady)
	for _, r := range longRounds {
		if slices.Contains(c.Events, r.Event) {
			rounds = append(rounds, r)
		}
	}
	return rounds
}

// allPairs returns a round for each pair of a condition and an event, except the steady one.
func allPairs(random *rand.Rand, c Choices, isLong bool) (rounds []Round) {
	left, hasPeer := c.pairs(), false
	random.Shuffle(len(left), func(i, j int) { left[i], left[j] = left[j], left[i] })
	for len(left) > 0 {
		possible := slices.DeleteFunc(slices.Clone(left), func(r Round) bool {
			return (r.Event == Start && hasPeer) || (r.Event.EndsPeer() && !hasPeer)
		})
		r := slices.MaxFunc(possible, func(a, b Round) int { return priority(a, rounds) - priority(b, rounds) })
		left = slices.DeleteFunc(left, func(other Round) bool { return other == r })

		r = c.drawDetails(random, r, len(rounds), isLong)
		isOpening := len(rounds) < openingRounds
		if r.Event.EndsPeer() { // there are more ends than starts, so b must sometimes return by itself
			starts := count(left, func(r Round) bool { return r.Event == Start })
			ends := count(left, func(r Round) bool { return r.Event.EndsPeer() })
			r.Returns = ends > 0 && (starts == 0 || (!isOpening && random.IntN(ends) >= starts))
		}
		if r.Event == Start || r.Event.EndsPeer() {
			hasPeer = r.Event == Start || r.Returns
		}
		rounds = append(rounds, r)
	}
	return rounds
}

// drawDetails completes the round with an index, which has its condition and its event.
func (c Choices) drawDetails(random *rand.Rand, r Round, index int, isLong bool) Round {
	r.Input, r.Lead = Input(random.IntN(3)), time.Duration(20+random.IntN(480))*time.Millisecond
	r.Length = max(shortLength, c.MinLength)
	r.IsPartial = random.IntN(3) == 0
	r.IsRefusal = random.IntN(2) == 0 && slices.Contains(c.Refusals, r.Condition)
	r.IsStall = r.Condition == SlowCalls && (r.IsPartial || random.IntN(2) == 0)
	switch blocksWork := r.Condition == FailingWrites || r.Condition == FailingCalls; {
	case index == 0: // the queues of the service are full when it loses partitions
		r.Input, r.IsPartial, r.IsStall = Stream, false, r.Condition == SlowCalls
	case index < openingRounds:
		r.Input = Burst
	case isLong && blocksWork && r.Event == Start:
		r.Input, r.IsPartial, r.Length = Stream, false, BlockedLength
	case isLong && random.IntN(2) == 0:
		r.Length = max(r.Length, longLength)
	}
	r.IsStall = r.IsStall && !c.NoStalls
	if r.Input == Stream && r.Condition != Healthy { // a stream needs time to pile up
		r.Lead += c.MinLength + time.Second
	}
	return r
}

func (c Choices) pairs() (pairs []Round) {
	hasPeer := slices.Contains(c.Events, Start) && slices.ContainsFunc(c.Events, Event.EndsPeer)
	for _, condition := range append([]Condition{Healthy}, c.Conditions...) {
		for _, event := range append([]Event{NoEvent}, c.Events...) {
			needsPeer := event == Start || event.EndsPeer()
			if r := (Round{Condition: condition, Event: event}); event < HungCall && !r.IsSteady() && (hasPeer || !needsPeer) {
				pairs = append(pairs, r)
			}
		}
	}
	return pairs
}

// openingRounds take partitions from instance a and return them.
const openingRounds = 2

// priority prefers the conditions and events that the earlier rounds have used least. The opening rounds
// avoid failures, because a restart of instance a would discard what they leave behind.
func priority(r Round, earlier []Round) int {
	movesPartitions := r.Event == Start || r.Event.EndsPeer()
	if len(earlier) < openingRounds && movesPartitions && !r.Condition.IsFailure() {
		return 1 + int(r.Condition)
	}
	later := earlier[min(len(earlier), openingRounds):]
	sameEvent := count(later, func(e Round) bool { return e.Event == r.Event })
	if r.Event == Start { // both a stop and a crash need one
		sameEvent /= 2
	}
	return -2*sameEvent - count(later, func(e Round) bool { return e.Condition == r.Condition })
}

func count(rounds []Round, fits func(Round) bool) int {
	return len(rounds) - len(slices.DeleteFunc(slices.Clone(rounds), fits))
}
