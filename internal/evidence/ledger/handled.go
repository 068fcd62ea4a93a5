package ledger

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
)

// This file compares the records that handlers report with those that a group commits or accepts.
// Every group is checked, because the first report may come after the first commit. The limits keep
// that cheap for groups that report nothing.

const (
	maxLapses     = 16 // described for one partition; later ones are counted
	maxLapseSpans = 16 // ranges that are kept for one lapse
	maxExcused    = 64 // ranges without a record that are kept for late reports
)

// reports holds one group's handlerReports. They outlive their topics, and the group's deletion.
type reports struct {
	mu         sync.Mutex
	partitions []*handlerReports
	unknown    []unknownReport // the first maxRecent partitions
	folded     folded
}

// unknownReport is a report of a partition that did not exist, or of a negative offset.
type unknownReport struct {
	tp     TopicPartition
	offset int64
	folded bool // the group had reports of the partition, which have since been folded
}

// handlerReports holds the offsets that one group has handled and passed over in one partition. Its
// lock is taken last.
type handlerReports struct {
	tp        TopicPartition
	forgotten atomic.Bool // the ledger no longer knows the group, or the topic is deleted

	mu     sync.Mutex
	polled spans
	marked bool // a handler has reported a record
	// handled also has the offsets that held no record when a commit passed them. excused has the latest
	// of those that no handler has reported. It lacks those below excusedTo.
	handled   spans
	excused   spans
	excusedTo int64
	lapses    []lapse
	omitted   int // lapses beyond maxLapses
	repeats   repeats
	doubtful  repeats // first or later reports of offsets that may have been excused
}

// lapse is a commit or an acknowledgement of records that had not been reported.
type lapse struct {
	Finding // Text says what the client did
	records spans
	more    bool   // records is incomplete
	sure    int64  // records below it may be before the group's start position
	doubt   string // why that position is unknown
}

func (l *Ledger) reportsOf(group string) *reports {
	r, ok := l.reports.Load(group)
	if !ok {
		r, _ = l.reports.LoadOrStore(group, new(reports))
	}
	return r.(*reports)
}

func (l *Ledger) forgetReports(group string) {
	if v, ok := l.reports.LoadAndDelete(group); ok {
		r := v.(*reports)
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, h := range r.partitions {
			h.forgotten.Store(true)
		}
	}
}

// handlerReportsOf requires p.mu.
func (l *Ledger) handlerReportsOf(group string, tp TopicPartition, p *Partition) *handlerReports {
	if h := p.reportsByGroup[group]; h != nil && !h.forgotten.Load() {
		return h
	}
	if p.reportsByGroup == nil {
		p.reportsByGroup = map[string]*handlerReports{}
	}
	if len(p.reportsByGroup) >= p.sweepReportsAt {
		maps.DeleteFunc(p.reportsByGroup, func(_ string, h *handlerReports) bool { return h.forgotten.Load() })
		p.sweepReportsAt = 2 * len(p.reportsByGroup)
	}
	h, r := &handlerReports{tp: tp}, l.reportsOf(group)
	p.reportsByGroup[group] = h
	r.mu.Lock()
	defer r.mu.Unlock()
	r.partitions = append(r.partitions, h)
	return h
}

// report calls fn with a group's handlerReports locked, if the log has reached the offset. It requires p.mu.
func (l *Ledger) report(group string, tp TopicPartition, p *Partition, log Log, offset int64, fn func(*handlerReports)) {
	// An offset beyond the log must not cover the record that gets it later.
	if offset < 0 || offset >= log.Bounds().To {
		return
	}
	h := l.handlerReportsOf(group, tp, p)
	h.mu.Lock()
	defer h.mu.Unlock()
	fn(h)
}

// MarkHandled records that a handler has finished a record. Any goroutine may call it.
func (l *Ledger) MarkHandled(group string, tp TopicPartition, offset int64) {
	exists := false
	l.env.WithPartition(tp, func(p *Partition, log Log) {
		exists = true
		p.mu.Lock()
		defer p.mu.Unlock()
		p.lateReports[group].note(offset)
		l.report(group, tp, p, log, offset, func(h *handlerReports) { h.markHandled(offset, log) })
	})
	if exists && offset >= 0 {
		return
	}
	r := l.reportsOf(group)
	r.mu.Lock()
	defer r.mu.Unlock()
	same := func(u unknownReport) bool { return u.tp == tp && (u.offset < 0) == (offset < 0) }
	if len(r.unknown) < maxRecent && !slices.ContainsFunc(r.unknown, same) {
		r.unknown = append(r.unknown, unknownReport{tp, offset, slices.Contains(r.folded.partitions, tp)})
	}
}

// Accepted records that a member of a share group has accepted records, given in offset order. Any
// goroutine may call it.
func (l *Ledger) Accepted(group, client string, tp TopicPartition, p *Partition, log Log, records []Span) {
	p.mu.Lock()
	defer p.mu.Unlock()
	l.handlerReportsOf(group, tp, p).pass(records, log, func() lapse {
		return lapse{Finding: Finding{At: log.Now(), Client: client, Text: fmt.Sprintf("accepted records of %s-%d", tp.Topic, tp.Partition)}}
	})
}

// pass checks offsets that the group is finished with. If some of their records have not been
// reported, it keeps them in the lapse that describe returns.
func (h *handlerReports) pass(offsets spans, log Log, describe func() lapse) {
	h.mu.Lock()
	defer h.mu.Unlock()
	full, gaps := len(h.lapses) == maxLapses, offsets.minus(h.handled)
	var records spans
search:
	for _, gap := range gaps {
		for s := range log.Records(gap) {
			if records.add(s); full || len(records) > maxLapseSpans {
				break search
			}
		}
	}
	switch {
	case len(records) == 0:
		for _, s := range gaps {
			h.handled.add(s) // joins the ranges around transaction markers
			h.excused.add(s)
		}
		h.limitExcused()
	case full:
		h.omitted++
	default:
		l := describe()
		l.records, l.more = records[:min(len(records), maxLapseSpans)], len(records) > maxLapseSpans
		h.lapses = append(h.lapses, l)
	}
}

func (h *handlerReports) limitExcused() {
	if extra := len(h.excused) - maxExcused; extra > 0 {
		h.excusedTo = max(h.excusedTo, h.excused[extra-1].To)
		h.excused = h.excused[extra:]
	}
}

func (h *handlerReports) truncate(end int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	gone := spans{{end, math.MaxInt64}}
	h.polled, h.handled, h.excused = h.polled.minus(gone), h.handled.minus(gone), h.excused.minus(gone)
}

func (h *handlerReports) findings() (all []Finding) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, l := range h.lapses {
		never := l.records.minus(h.handled)
		var parts []string
		if len(never) > 0 {
			parts = append(parts, fmt.Sprintf("%s never handled", never))
		}
		if late := l.records.minus(never); len(late) > 0 {
			parts = append(parts, fmt.Sprintf("%s handled only after the commit", late))
		}
		if l.more {
			parts = append(parts, "further records not handled before the commit")
		}
		f := l.Finding
		f.HandledLate = len(never) == 0
		if f.Text += ": " + strings.Join(parts, "; "); !l.more && l.records.end() <= l.sure {
			f.Uncertain, f.Text = true, f.Text+"; the group may have started after them: "+l.doubt
		}
		all = append(all, f)
	}
	if h.omitted > 0 {
		all[len(all)-1].Text += fmt.Sprintf(" (and %d more like it)", h.omitted)
	}
	return ofTopic(h.tp.Topic, all)
}

// Unhandled returns the commits and acknowledgements of records that had not been reported.
func (g *Group) Unhandled() []Finding {
	r := g.reports()
	all := r.folded.lapses.list()
	for _, h := range r.partitions {
		all = append(all, h.findings()...)
	}
	sortByTime(all)
	return g.only.filter(all)
}

// InvalidReports describes the reports that cannot refer to a record. A handler may still finish
// the records of a deleted topic, so the group's former topics do not count.
func (g *Group) InvalidReports() (texts []string) {
	r := g.reports()
	sorted.Func(r.unknown, func(a, b unknownReport) int { return cmp.Or(a.tp.Compare(b.tp), cmp.Compare(a.offset, b.offset)) })
	for _, u := range r.unknown {
		_, partitions := g.l.env.Topic(u.tp.Topic)
		wasRead := u.folded || partitions == 0 && g.Ownership.HasOwned(u.tp.Topic) ||
			slices.ContainsFunc(r.partitions, func(h *handlerReports) bool { return h.tp == u.tp })
		switch {
		case u.offset < 0:
			texts = append(texts, fmt.Sprintf("the negative offset %d of topic %.300q", u.offset, u.tp.Topic))
		case !wasRead:
			text := fmt.Sprintf("partition %d of topic %.300q, which did not exist", u.tp.Partition, u.tp.Topic)
			if r.folded.incomplete || g.Ownership.ForgotTopics() {
				text += ownership.ForgotTopicsNote
			}
			texts = append(texts, text)
		}
	}
	return texts
}

// reports returns a copy of the group's reports, in partition order.
func (g *Group) reports() *reports {
	v, ok := g.l.reports.Load(g.id)
	if !ok {
		return &reports{}
	}
	r := v.(*reports)
	r.mu.Lock()
	defer r.mu.Unlock()
	c := &reports{partitions: slices.Clone(r.partitions), unknown: slices.Clone(r.unknown), folded: r.folded}
	sorted.Stable(c.partitions, func(a, b *handlerReports) int { return a.tp.Compare(b.tp) })
	return c
}
