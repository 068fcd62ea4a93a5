package chart

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const (
	maxText       = 300  // bytes of a name or a cause
	markMergeTime = 5000 // milliseconds in which equal marks count as one
)

// history accumulates a group's events. Its spans count steps from the group's first event.
type history struct {
	group     string
	numbers   display.Numbers
	started   time.Time
	protocol  string
	truncated bool

	steps   []Step
	base    int              // the number of steps[0]
	stepped *fakekafka.Event // the event that is being applied, once it has a step

	members     map[string]*member // by member ID
	names       map[string]bool    // of members
	lanes       map[partition]*lane
	ended       int // the number of closed periods in lanes
	keptLanes   int // the number of lanes that trimLanes last left
	pauses      []*period
	paused      map[string][]*period // the open pauses, by client ID, or by member ID if they have one
	unread      []*period
	lastAbsence int64 // the number of the last ended absence that was applied
	rebalances  []Rebalance
	secondRound bool // the last event was a cooperative member rejoining after it revoked
	numbered    int
	marks       []Mark
}

func newHistory(group string, numbers display.Numbers, started time.Time) *history {
	return &history{
		group: group, numbers: numbers, started: started,
		members: map[string]*member{}, names: map[string]bool{}, lanes: map[partition]*lane{}, paused: map[string][]*period{},
	}
}

// emptied returns a history of the same group without events.
func (h *history) emptied() *history { return newHistory(h.group, h.numbers, h.started) }

func (h *history) apply(e *fakekafka.Event) {
	switch {
	case e.Group == h.group:
		if len(h.steps) == 0 {
			h.step(e)
		}
		h.applyMarks(e)
		h.applyOwnership(e)
		h.applyRebalances(e)
	case e.Group == "" && len(h.steps) > 0 && (e.ClientID == "" || h.hasClient(e.ClientID)):
		h.applyMarks(e)
	}
	h.stepped = nil // it would keep its whole page of events in memory
	h.trim()
	h.trimLanes()
}

// step returns the event's step, and adds it on the first call.
func (h *history) step(e *fakekafka.Event) int {
	if h.stepped != e {
		text := h.subject(e) + string(e.Kind)
		if e.Cause != "" {
			text += ": " + e.Cause
		}
		h.stepped, h.steps = e, append(h.steps, Step{At: h.millis(e.At), Text: shorten(text)})
	}
	return h.lastStep()
}

func (h *history) lastStep() int { return h.base + len(h.steps) - 1 }

// millis converts a time. The result is never before the last step.
func (h *history) millis(t time.Time) float64 {
	ms := toMillis(t.Sub(h.started))
	if len(h.steps) > 0 {
		return max(ms, h.steps[len(h.steps)-1].At)
	}
	return ms
}

func toMillis(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// subject returns the name of the event's member or client and a space, or "".
func (h *history) subject(e *fakekafka.Event) string {
	if m := h.members[e.Member]; m != nil {
		return m.name + " "
	}
	return strings.TrimLeft(h.label(e)+" ", " ")
}

// label returns the instance ID of the event's member, or else the label of its client.
func (h *history) label(e *fakekafka.Event) string {
	return cmp.Or(shorten(e.InstanceID), h.numbers.Label(h.group, e.Member, shorten(e.ClientID)))
}

func shorten(text string) string { return textfmt.Truncate(text, maxText) }

func (h *history) applyRebalances(e *fakekafka.Event) {
	last := &Rebalance{}
	if n := len(h.rebalances); n > 0 {
		last = &h.rebalances[n-1]
	}
	continues := h.secondRound
	h.secondRound = false
	switch e.Kind {
	case groups.EventRejoined:
		m := h.members[e.Member]
		h.secondRound = m != nil && m.revoking && h.protocol == groupstate.Classic
	case groups.EventRebalance, groups.EventEpoch:
		if continues {
			last.To = Open
			return
		}
		cause := shorten(e.Cause)
		if previous := h.steps[len(h.steps)-1].Text; strings.HasPrefix(previous, cause+": ") {
			cause = previous // "a expired" becomes "a expired: session timeout of 45s passed"
		}
		if last.To == Open {
			last.To = h.step(e)
		}
		h.numbered++
		h.rebalances = append(h.rebalances, Rebalance{Span: Span{h.step(e), Open}, Number: h.numbered, Cause: cause})
	case groups.EventStable, groups.EventEmpty, groups.EventGroupDeleted:
		if last.To == Open {
			last.To = h.step(e)
		}
	case groups.EventAssigned: // a classic group is stable before its members have synced
		if h.stepped == e && last.To == h.lastStep()-1 {
			last.To = h.step(e)
		}
	}
}

func (h *history) applyMarks(e *fakekafka.Event) {
	switch paused := cmp.Or(e.Member, e.ClientID); e.Kind {
	case fakekafka.EventPaused:
		h.mark(e, true)
		for id, m := range h.members {
			if h.isClient(m, e.ClientID) && (e.Member == "" || e.Member == id) {
				p := &period{Span{h.step(e), Open}, m.name}
				h.pauses, h.paused[paused] = append(h.pauses, p), append(h.paused[paused], p)
			}
		}
	case fakekafka.EventResumed:
		h.mark(e, false)
		for _, p := range h.paused[paused] {
			p.To = h.step(e)
		}
		delete(h.paused, paused)
	case fakekafka.EventFault, fakekafka.EventBrokerStopped, fakekafka.EventSkipped, fakekafka.EventRecordsArchived,
		fakekafka.EventDeadLetters, groups.EventEvicted, groups.EventExpired, groups.EventFenced, groups.EventRefused:
		h.mark(e, true)
	case fakekafka.EventTimeMoved, fakekafka.EventBrokerStarted, fakekafka.EventLeaderMoved,
		groups.EventReplaced, groups.EventHeld, groups.EventReleased, fakekafka.EventRecordsReleased:
		h.mark(e, false)
	}
}

// mark adds a mark. A client that retries against a fault counts up a recent mark instead.
func (h *history) mark(e *fakekafka.Event, fault bool) {
	label := h.subject(e) + string(e.Kind)
	switch e.Kind {
	case fakekafka.EventTimeMoved:
		label = e.Cause
	case fakekafka.EventFault:
		label = shorten(e.Cause)
		fallthrough
	case groups.EventFenced, groups.EventRefused, fakekafka.EventSkipped, fakekafka.EventLeaderMoved,
		fakekafka.EventRecordsReleased, fakekafka.EventRecordsArchived, fakekafka.EventDeadLetters:
		for i, m := range slices.Backward(h.marks) {
			if h.millis(e.At)-h.steps[m.Step-h.base].At > markMergeTime || h.lastStep()-m.Step >= len(h.marks)-i {
				break // too old, or the group has changed since
			}
			if m.Label == label {
				h.marks[i].Count++
				return
			}
		}
	}
	h.marks = append(h.marks, Mark{Step: h.step(e), Label: label, Fault: fault, Count: 1})
}
