package journal

import "github.com/fakekafka/fakekafka/groups/model"

// Events returns up to limit events, starting at a sequence number. first is the sequence number
// of the first one returned, and end is the number that the next new event gets. The events are
// consecutive, so they include no retained one.
func (j *Journal) Events(from int64, limit int) (events []model.Event, first, end int64) {
	j.Loop.Inspect(func() { events, first, end = j.history.page(from, limit) })
	return detach(events), first, end
}

// NextEvent returns the sequence number that the next new event gets. It runs on the loop.
func (j *Journal) NextEvent() int64 { return j.history.end() }

func (h *history) end() int64 { return h.dropped + int64(h.n) }

func (h *history) page(from int64, limit int) (events []model.Event, first, end int64) {
	end = h.end()
	first = min(max(from, h.dropped), end)
	skip := int(first - h.dropped)
	events = make([]model.Event, 0, max(0, min(limit, h.n-skip)))
	for _, chunk := range h.chunks {
		rest := chunk[min(skip, len(chunk)):]
		skip -= len(chunk) - len(rest)
		for i := range min(len(rest), cap(events)-len(events)) {
			events = append(events, rest[i].Event)
		}
	}
	return events, first, end
}
