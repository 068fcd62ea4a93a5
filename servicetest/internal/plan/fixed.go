package plan

import (
	"slices"
	"time"
)

// This file has the rounds that need no seed.

// BusyStarts returns the rounds in which instance b starts while instance a has a deep backlog. The work
// is slow in the first, and fails in the others. Instance b ends between them.
func BusyStarts(c Choices) []Round {
	start := Round{Input: Backlog, Condition: SlowWork, Event: Start, Lead: time.Second, Length: max(shortLength, c.MinLength)}
	rounds := []Round{start}
	end := slices.IndexFunc(c.Events, Event.EndsPeer)
	if end < 0 {
		return rounds
	}
	rounds = append(rounds, Round{Event: c.Events[end]})
	for _, condition := range []Condition{FailingWrites, FailingCalls} {
		if !slices.Contains(c.Conditions, condition) {
			continue
		}
		if rounds[len(rounds)-1].Event == Start {
			rounds = append(rounds, Round{Event: c.Events[end]})
		}
		start.Condition = condition
		rounds = append(rounds, start)
	}
	return rounds
}

// Repetition returns a round in which a crash can be aimed, and whether r applies. If r has no length, the
// timers of the service get the time to fire before and after its event.
func (c Choices) Repetition(r Round) (_ Round, applies bool) {
	hasCondition := r.Condition == Healthy || r.Condition == SlowWork || slices.Contains(c.Conditions, r.Condition)
	hasEvent := r.Event == NoEvent || slices.Contains(c.Events, r.Event)
	if r.Length == 0 {
		r.Lead, r.Length = c.MinLength, max(shortLength, c.MinLength)
		if r.Condition.IsFailure() {
			r.Length = longLength
		}
	}
	return r, hasCondition && hasEvent && (!r.Event.EndsPeer() || slices.Contains(c.Events, Start))
}
