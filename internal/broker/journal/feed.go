package journal

import "github.com/fakekafka/fakekafka/groups/model"

// Events returns up to limit events, starting at a sequence number. first is the sequence number
// of the first one returned, and end is the number that the next new event gets. The events are
// consecutive, so they include no retained one.
func (j *Journal) Events(from int64, limit int) (events []model.Event, first, end int64) {
	j.Loop.Inspect(func() { events, first, end = j.history.page(from, limit, "") })
	return detach(events), first, end
}

// EventsVisibleTo is Events without those of other scopes, which still count toward limit. next is
// the sequence number to continue at.
func (j *Journal) EventsVisibleTo(scope string, from int64, limit int) (events []model.Event, next int64) {
	j.Loop.Inspect(func() {
		var first, end int64
		events, first, end = j.history.page(from, limit, scope)
		next = min(first+int64(limit), end)
	})
	return detach(events), next
}

// NextEvent returns the sequence number that the next new event gets. It runs on the loop.
func (j *Journal) NextEvent() int64 { return j.history.end() }

func (h *history) end() int64 { return h.dropped + int64(h.n) }

func (h *history) page(from int64, limit int, scope string) (events []model.Event, first, end int64) {
	end = h.end()
	first = min(max(from, h.dropped), end)
	skip := int(first - h.dropped)
	left := max(0, min(limit, h.n-skip))
	events = make([]model.Event, 0, left)
	for _, chunk := range h.chunks {
		rest := chunk[min(skip, len(chunk)):]
		skip -= len(chunk) - len(rest)
		for i := range min(len(rest), left) {
			left--
			if Visible(scope, rest[i].scope) {
				events = append(events, rest[i].Event)
			}
		}
	}
	return events, first, end
}
