package share

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// post adds an event to the group's timeline. s is nil on the loop.
func (p *partition) post(s *session, kind model.EventKind, cause string) {
	e := model.Event{
		At: p.m.Clock.Now(), Group: p.group.id, Kind: kind, Cause: cause,
		Partitions: map[string][]int32{p.source.Topic: {p.source.Index}},
	}
	if s == nil {
		p.m.Journal.Add(e)
		return
	}
	e.Member, e.ClientID = s.member, s.client
	p.m.Journal.Post(e)
}

// report posts failed deliveries. Successful ones cause no event, which keeps them off the loop.
func (p *partition) report(s *session, how string, changed []sharepartition.Range) {
	var released, rejected, exhausted []sharepartition.Range
	for _, r := range changed {
		switch {
		case r.State == sharepartition.Available:
			released = append(released, r)
		case r.Cause == sharepartition.Rejected:
			rejected = append(rejected, r)
		case r.Cause == sharepartition.DeliveryLimit:
			exhausted = append(exhausted, r)
		}
	}
	if released != nil {
		p.post(s, journal.EventRecordsReleased, offsetsText(released...)+": "+how)
	}
	if rejected != nil {
		p.post(s, journal.EventRecordsArchived, offsetsText(rejected...)+": the member rejected them")
	}
	if exhausted != nil {
		p.post(s, journal.EventRecordsArchived, offsetsText(exhausted...)+": "+how+" at the delivery limit")
	}
}

// offsetsText lists the first few ranges with their delivery counts.
func offsetsText(ranges ...sharepartition.Range) string {
	var texts []string
	for _, r := range ranges[:min(len(ranges), textfmt.MaxItems)] {
		text := fmt.Sprint("offset ", r.First)
		if r.Last != r.First {
			text = fmt.Sprintf("offsets %d-%d", r.First, r.Last)
		}
		if r.Count > 0 {
			text += fmt.Sprintf(" (delivery %d)", r.Count)
		}
		texts = append(texts, text)
	}
	return strings.Join(textfmt.FewOf(texts, len(ranges), "ranges"), ", ")
}
