package ledger

// A handler may finish a record after a truncation has removed it. MarkHandled names only an offset, so
// this file decides whether a report is certainly of the record that reuses that offset.

// lateReports describes the lost records that an owner may still have been handling at a truncation. It
// lasts until another client owns the partition. The partition's lock guards it.
type lateReports struct {
	due    spans // the offsets that have not been reported
	unsure spans // those that have since been reported once, perhaps for the lost record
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
	for _, s := range a.unreportedIn(lost).minus(unsent) {
		late.due.add(s)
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
	switch s := (Span{offset, offset + 1}); {
	case l == nil:
	case l.due.contains(offset):
		l.due = l.due.minus(spans{s})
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
