package ledger

// A handler may finish a record after a truncation has removed it. MarkHandled names only an offset, so
// this file decides whether a report is certainly of the record that reuses that offset.

// lateReports describes the lost records that an owner may still have been handling at a truncation. It
// lasts until the end of that owner's period. The partition's lock guards it.
type lateReports struct {
	due    spans // the offsets that have not been reported
	unsure spans // those that have since been reported once, perhaps for the lost record
}

// expectLateReports must be called before the group's handlerReports are truncated.
func (a *account) expectLateReports(lost Span) {
	if a.owner == nil || lost.empty() {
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
	for _, s := range a.unreportedIn(lost) {
		late.due.add(s)
	}
}

// note records a call of MarkHandled. l may be nil.
func (l *lateReports) note(offset int64) {
	switch s := (Span{offset, offset + 1}); {
	case l == nil:
	case l.due.contains(offset):
		l.due = l.due.minus(spans{s})
		l.unsure.add(s)
	case l.unsure.contains(offset):
		l.unsure = l.unsure.minus(spans{s})
	}
}

// hasHandledNewRecord reports whether a handler has reported the record that reuses an offset.
func (a *account) hasHandledNewRecord(offset int64) bool {
	if late := a.p.lateReports[a.group]; late != nil && late.unsure.contains(offset) {
		return false
	}
	return len(a.unreportedIn(Span{offset, offset + 1})) == 0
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
