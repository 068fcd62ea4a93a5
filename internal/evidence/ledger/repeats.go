package ledger

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// repeats are the records of one partition that handlers have reported more than once.
type repeats struct {
	first   time.Time
	records spans // at most maxSpans ranges
	reports int   // beyond the first of each record
}

func (r *repeats) add(offset int64, now time.Time) {
	if r.reports++; r.reports == 1 {
		r.first = now
	}
	if len(r.records) < maxSpans {
		r.records.add(Span{offset, offset + 1})
	}
}

// markHandled requires h.mu.
func (h *handlerReports) markHandled(offset int64, log Log) {
	h.marked = true
	s := Span{offset, offset + 1}
	if !h.handled.contains(offset) {
		h.handled.add(s)
		return
	}
	if h.excused.contains(offset) { // its client fetched it before compaction removed it
		h.excused = h.excused.minus(spans{s})
		h.limitExcused()
		return
	}
	if offset < h.excusedTo {
		if _, ok := firstRecord(log, s); !ok {
			h.doubtful.add(offset, log.Now())
			return
		}
	}
	h.repeats.add(offset, log.Now())
}

// NotHandledOnce returns the findings of [Group.Unhandled], and the records that handlers have
// reported more than once. The ledger does not see the fetches of a share group, so the caller passes
// those whose records need a report.
func (g *Group) NotHandledOnce(shared ...Sent) []Finding {
	r := g.reports()
	all := append(g.Unhandled(), g.only.filter(r.folded.repeats.list())...)
	covered := func(tp TopicPartition) bool { return g.only.Covers(tp.Topic) }
	reported := r.folded.marked && slices.ContainsFunc(r.folded.partitions, covered)
	for _, h := range r.partitions {
		if covered(h.tp) {
			repeats, marked := h.repeatFindings()
			all, reported = append(all, repeats...), reported || marked
		}
	}
	if len(all) == 0 && !reported {
		unreported := g.unreported.list()
		for _, s := range shared {
			unreported = append(unreported, s.unreported(g.l.Audience))
		}
		return g.collect(unreported, (*account).unreported)
	}
	sortByTime(all)
	return all
}

// repeatFindings also reports whether a handler has reported any record.
func (h *handlerReports) repeatFindings() (all []Finding, marked bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	label := fmt.Sprintf("%s-%d", h.tp.Topic, h.tp.Partition)
	if r := h.repeats; r.reports > 0 {
		text := fmt.Sprintf("%s: %s handled more than once", label, r.records)
		if int64(r.reports) > r.records.size() {
			text += fmt.Sprintf(" (%d repeats in all)", r.reports)
		}
		all = append(all, Finding{At: r.first, Text: text, Repeat: true})
	}
	if r := h.doubtful; r.reports > 0 {
		all = append(all, Finding{At: r.first, Uncertain: true, Text: fmt.Sprintf("cannot check %s of %s: "+
			"a handler reported it after its commit, and the log no longer has the record", r.records, label)})
	}
	return ofTopic(h.tp.Topic, all), h.marked
}

// unreported is the finding of an account whose group has not called MarkHandled at all.
func (a *account) unreported() []Finding {
	if a.last == nil || a.sentUpTo() == 0 {
		return nil
	}
	return []Finding{Sent{a.tp.Topic, a.tp.Partition, a.last.at, a.last.client.Name}.unreported(a.audience)}
}

// Sent says that a member was sent records of a partition.
type Sent struct {
	Topic     string
	Partition int32
	At        time.Time
	Client    string
}

func (s Sent) unreported(to textfmt.Audience) Finding {
	text := fmt.Sprintf("cannot check %s-%d: %s", s.Topic, s.Partition, to.Pick(
		"the group was sent records, but MarkHandled was never called", "the group was sent records, but none was marked as handled"))
	return Finding{At: s.At, Client: s.Client, Topic: s.Topic, Text: text, Uncertain: true}
}
