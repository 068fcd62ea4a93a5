package journal

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups/model"
)

// hiddenClients keeps the members that a search has added out of the history. Readers rely on
// consecutive sequence numbers, so events are filtered when they are added, and failure messages use
// a second history.
type hiddenClients struct {
	ids      []string
	complete history
}

// Hide omits the later events of a client from everything but HistoryAround. It runs on the loop.
func (j *Journal) Hide(client string) {
	if j.hidden == nil {
		h := &j.history
		j.hidden = &hiddenClients{complete: history{started: h.started, limit: h.limit, dropped: h.dropped - int64(len(h.retained))}}
		for e := range h.all {
			j.hidden.complete.add(*e)
		}
	}
	j.hidden.ids = append(j.hidden.ids, client)
}

// Reveal restores the events that Hide has omitted, which renumbers the later ones. It runs on the loop.
func (j *Journal) Reveal() { j.history, j.hidden = *j.completeHistory(), nil }

func (j *Journal) completeHistory() *history {
	if j.hidden != nil {
		return &j.hidden.complete
	}
	return &j.history
}

// redact removes the hidden clients from an event. It reports false if the event is about one of them.
func (h *hiddenClients) redact(e *model.Event) (visible bool) {
	mentioned := func(text string) bool {
		return slices.ContainsFunc(h.ids, func(id string) bool { return strings.Contains(text, id) })
	}
	if mentioned(e.Cause) {
		e.Cause = "caused by the search"
	}
	if !slices.Contains(h.ids, e.ClientID) && !mentioned(e.Member) { // a pending member has only its ID
		return true
	}
	// These kinds are about the whole group, and only name its leader.
	e.Member, e.ClientID = "", ""
	return e.Kind == model.EventGeneration || e.Kind == model.EventStable
}
