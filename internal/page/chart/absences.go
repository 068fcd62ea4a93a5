package chart

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/core"
)

// The broker has no event for a killed client that is not a supervised process. It reports an absence
// once the client has missed heartbeats. This file turns absences into unread periods, which may
// begin before steps that the history already has.

// applyEndedAbsences applies the new absences that ended before the event with this number.
func (h *history) applyEndedAbsences(ended []core.Absence, event int64) (rest []core.Absence) {
	for ; len(ended) > 0 && ended[0].Event <= event; ended = ended[1:] {
		if a := ended[0]; a.Number > h.lastAbsence {
			h.lastAbsence = a.Number
			h.applyAbsence(a)
		}
	}
	return ended
}

func (h *history) applyAbsence(a core.Absence) {
	m := h.members[a.Member]
	if m == nil {
		return
	}
	if m.unread == nil {
		h.beginUnread(m, h.insertStep(Step{At: toMillis(a.From.Sub(h.started)), Text: m.name + " disconnected"}))
	}
	if a.Returned { // otherwise the event that removes the member ends the period
		h.steps = append(h.steps, Step{At: h.millis(a.To), Text: m.name + " reconnected"})
		h.endUnread(m)
	}
	h.trim()
}

// insertStep adds a step after all that are not later, and returns its number. The first step stays
// first, because adopted periods begin there.
func (h *history) insertStep(s Step) int {
	i := len(h.steps)
	s.At = max(s.At, h.steps[0].At)
	for h.steps[i-1].At > s.At {
		i--
	}
	h.steps = slices.Insert(h.steps, i, s)

	number := h.base + i
	shift := func(steps ...*int) {
		for _, step := range steps {
			if *step >= number {
				*step++
			}
		}
	}
	for _, p := range slices.Concat(h.pauses, h.unread) {
		shift(&p.From, &p.To)
	}
	for i := range h.rebalances {
		shift(&h.rebalances[i].From, &h.rebalances[i].To)
	}
	for i := range h.marks {
		shift(&h.marks[i].Step)
	}
	for _, l := range h.lanes {
		for _, p := range l.periods {
			shift(&p.From, &p.To)
		}
		for i, c := range l.commits {
			if c.At > s.At { // a commit lies between two steps
				l.commits[i].Step++
			}
		}
	}
	return number
}
