package ledger

import "slices"

// A handler may finish a record after a truncation has removed it. MarkHandled names only an offset, so
// this file decides whether a report is certainly of the record that reuses that offset.

// lateReports describes the lost records that an owner may still have been handling at a truncation. It
// lasts until another client owns the partition. The partition's lock guards it.
type lateReports struct {
	due    []spans // for each truncation, the offsets that have not been reported
	unsure spans   // the offsets whose latest report may have been for a lost record
}

// expectLateReports must be called before the deliveries and the handlerReports are truncated.
func (a *account) expectLateReports(lost Span) {
	if a.last == nil || lost.empty() {
		return
	}
	if a.p.lateReports == nil {
		a.p.lateReports = map[string]*lateReports{}
	}
	late := a.p.lateReports[a.group]
	if late == nil {
		late = new(lateReports)
		a.p.lateReports[a.group] = late
	}
	unsent := a.withoutSent(a.withoutSent(spans{lost}.minus(a.sent).minus(a.maybe), own), ambiguous)
	reported := spans{lost}.minus(a.unreportedIn(lost)).minus(late.unsure)
	if due := (spans{lost}).minus(reported).minus(unsent); len(due) > 0 {
		late.due = append(late.due, due)
	}
}

// dropLateReportsFor is called before a period begins. A client that gets its partition back in a
// rebalance may still be handling the lost records.
func (a *account) dropLateReportsFor(next *period) {
	last := a.last
	isSameClient := last != nil && (last.member == next.member || (last.conn.Done != nil && last.conn.Done == next.conn.Done))
	if !isSameClient {
		delete(a.p.lateReports, a.group)
	}
}

// note records a call of MarkHandled. l may be nil.
func (l *lateReports) note(offset int64) {
	if l == nil {
		return
	}
	s := Span{offset, offset + 1}
	switch i := slices.IndexFunc(l.due, func(due spans) bool { return due.contains(offset) }); {
	case i >= 0:
		l.due[i] = l.due[i].minus(spans{s})
		l.due = slices.DeleteFunc(l.due, func(due spans) bool { return len(due) == 0 })
		l.unsure.add(s)
	case l.unsure.contains(offset):
		l.unsure = l.unsure.minus(spans{s})
	}
}

// hasHandledNewRecords reports whether handlers have reported every record that reuses a lost offset and
// that a commit of this offset newly covers.
func (a *account) hasHandledNewRecords(offset int64, log Log) bool {
	var unsure spans
	if late := a.p.lateReports[a.group]; late != nil {
		unsure = late.unsure
	}
	for _, lost := range a.lost {
		covered := Span{max(lost.From, a.committed), min(lost.To, offset)}
		if covered.empty() {
			continue
		}
		for s := range log.Records(covered) {
			if len(a.unreportedIn(s)) > 0 || (spans{s}).minus(unsure).size() < s.To-s.From {
				return false
			}
		}
	}
	return true
}

// unreportedIn returns the offsets of a span that MarkHandled has not reported.
func (a *account) unreportedIn(s Span) spans {
	h := a.p.reportsByGroup[a.group]
	if h == nil || h.forgotten.Load() {
		return spans{s}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return spans{s}.minus(h.handled)
}
