package chart

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
)

// A member whose process has ended keeps its partitions until it is removed or replaced. This file
// records those periods, in which nothing reads the partitions.

// endOf returns the end of the process behind a member, or nil.
type endOf func(group, member string) *core.ProcessEnd

// applyProcess marks the event with this number if it ends a process that still has members.
func (h *history) applyProcess(e *fakekafka.Event, number int64, ends endOf) {
	marked := false
	for _, id := range sorted.Keys(h.members) {
		end := ends(h.group, id)
		isItsEnd := end != nil && number >= end.Event && e.At.Equal(end.At) && e.ClientID == end.Process && e.Cause == end.Cause
		if !isItsEnd {
			continue
		}
		m := h.members[id]
		h.beginUnread(m, h.step(e))
		if !marked {
			marked = true
			h.marks = append(h.marks, Mark{Step: h.step(e), Label: shorten(m.client + " " + e.Cause), Fault: end.Crashed, Count: 1})
		}
	}
}

// adoptEnds covers the members that were not known yet when their process ended, because the
// cluster's history lacks events. next is the number of the first event that was not applied.
func (h *history) adoptEnds(next int64, ends endOf) {
	for _, id := range sorted.Keys(h.members) {
		if end := ends(h.group, id); end != nil && end.Event < next {
			h.beginUnread(h.members[id], h.lastStep())
		}
	}
}

func (h *history) beginUnread(m *member, step int) {
	if m.unread == nil {
		m.unread = &period{Span{step, Open}, m.name}
		h.unread = append(h.unread, m.unread)
	}
}

func (h *history) endUnread(m *member) {
	if m.unread != nil {
		m.unread.To = h.lastStep()
		m.unread = nil
	}
}
