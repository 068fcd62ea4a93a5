package journal

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
)

// This file keeps frequent commits from displacing the events that explain a failure.

// Routine reports whether events of a kind record commits, which healthy clients send constantly.
func Routine(kind model.EventKind) bool {
	return kind == model.EventCommitted || kind == model.EventOffsetsPending || kind == EventTransaction
}

// NumberedEvent is an event with its sequence number.
type NumberedEvent struct {
	model.Event
	Sequence int64
}

type retainedEvent struct {
	storedEvent
	sequence int64
}

// retainedShare is the divisor of the history's limits that gives the limits of its retained events.
const retainedShare = 8

// retain keeps the events of the oldest chunk that are not routine, if most of the history is.
// Otherwise the history has enough newer ones.
func (h *history) retain() {
	if h.routine <= h.n/2 {
		h.retained, h.retainedBytes = nil, 0
		return
	}
	for i := range h.chunks[0] {
		if e := &h.chunks[0][i]; !Routine(e.Kind) {
			h.retained = append(h.retained, retainedEvent{*e, h.dropped + int64(i)})
			h.retainedBytes += largeEventBytes(&e.Event)
		}
	}
	excess := 0
	for len(h.retained)-excess > h.limit/retainedShare || h.retainedBytes > h.budget()/retainedShare {
		h.retainedBytes -= largeEventBytes(&h.retained[excess].Event)
		excess++
	}
	h.retained = slices.Delete(h.retained, 0, excess)
}

// LastEvents is the end of a history.
type LastEvents struct {
	Events  []NumberedEvent
	Dropped int64 // requested events that the history no longer holds
	End     int64 // the number that the next new event gets
}

// Last returns the last n routine events and the last n other events, in order. It ignores those
// before the number from, and those of other groups unless group is "".
func (j *Journal) Last(group string, from int64, n int) (last LastEvents) {
	j.Loop.Inspect(func() { last = j.history.last(group, from, n) })
	for i := range last.Events {
		detachEvent(&last.Events[i].Event)
	}
	return last
}

func (h *history) last(group string, from int64, n int) LastEvents {
	last := LastEvents{End: h.dropped + int64(h.n), Dropped: max(h.dropped-from, 0)}
	taken := map[bool]int{}
	take := func(e *model.Event, sequence int64) {
		selected := sequence >= from && (group == "" || e.Group == group)
		if routine := Routine(e.Kind); selected && taken[routine] < n {
			taken[routine]++
			last.Events = append(last.Events, NumberedEvent{*e, sequence})
		}
	}
	sequence := last.End
	for _, chunk := range slices.Backward(h.chunks) {
		for i := len(chunk) - 1; i >= 0 && sequence > from; i-- {
			sequence--
			take(&chunk[i].Event, sequence)
		}
	}
	for i := len(h.retained) - 1; i >= 0 && h.retained[i].sequence >= from; i-- {
		last.Dropped--
		take(&h.retained[i].Event, h.retained[i].sequence)
	}
	slices.Reverse(last.Events)
	return last
}
