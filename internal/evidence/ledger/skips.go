package ledger

import (
	"fmt"
	"slices"
	"time"
)

// skip is a fetch past records that the group had neither received nor committed. It stops being a
// finding if the group receives those records later.
type skip struct {
	at        time.Time
	reader    *reader
	offset    int64
	committed int64
	stale     int64 // the account's staleCommit
	change    offsetChange
	beyondEnd bool // the committed offset was beyond the log end
	toEnd     bool // offset was the log end
	unasked   bool // the group had not fetched its offsets since the owner got the partition
	isStart   bool // it was the owner's first position
	leftover  bool // see mayBeLeftover
	records   spans
	inexact   bool // records exceeded maxSpans; its last range includes offsets without a record
}

// firstUncovered returns the offset below which records are committed or deleted. No client can start
// at a committed offset beyond the log end, so that covers none of the records since the floor.
func (a *account) firstUncovered(log Log) int64 {
	bounds := log.Bounds()
	if a.committed > bounds.To {
		return max(a.floor, bounds.From)
	}
	return max(a.floor, a.committed, bounds.From)
}

// checkPosition looks for skipped records below the offset at which a reader starts or jumps to.
func (a *account) checkPosition(r *reader, offset int64, isStart bool, log Log, out *Outcome) {
	a.resume(r.period.member, offset)
	a.resuming = ""
	a.explainPosition(r, offset, log)
	// The deliveries to open readers are not subtracted here: their attribution may still change.
	gaps := spans{{a.firstUncovered(log), offset}}.minus(a.received).minus(r.received)
	for _, old := range a.skips {
		if old.reader == r || old.reader.attribution() == own {
			gaps = gaps.minus(old.records)
		}
	}
	s := &skip{at: log.Now(), reader: r, offset: offset, committed: a.committed, stale: a.staleCommit, change: a.causes.change, isStart: isStart}
	s.beyondEnd, s.toEnd = a.committed > log.Bounds().To, offset == log.Bounds().To
	s.leftover, s.unasked = r.mayBeLeftover(), a.offsetsFetched.Load() <= r.period.since.Seq
	for _, gap := range gaps {
		found := false
		for records := range log.Records(gap) {
			if found = true; len(s.records) == maxSpans {
				s.records[maxSpans-1].To, s.inexact = gap.To, true
				break
			}
			s.records.add(records)
		}
		if !found {
			a.accept(&r.deliveries, gap) // keeps the set in one piece
		}
	}
	if len(s.records) == 0 {
		return
	}
	if len(a.skips) == maxFindings { // make room by deciding the oldest now
		if f, ok := a.evaluateSkip(a.skips[0]); ok {
			a.skipNotes.add(f)
		}
		for _, records := range a.skips[0].records {
			a.accept(&a.deliveries, records) // not to be reported again
		}
		a.skips = slices.Delete(a.skips, 0, 1)
	}
	a.skips = append(a.skips, s)
	if f, ok := a.evaluateSkip(s); ok && !f.Uncertain {
		if out.Skips == nil {
			out.Skips = map[string]string{}
		}
		out.Skips[a.group] = f.Text
	}
}

func (a *account) evaluateSkip(s *skip) (f Finding, ok bool) {
	who := s.reader.attribution()
	unproven := a.withoutReceived(s.records.minus(s.reader.received))
	if who == foreign || len(unproven) == 0 {
		return f, false
	}
	f = Finding{At: s.at, Client: s.reader.src.client.Name, Uncertain: true}
	if a.isProvisional(s) {
		f.Pending, a.watched = true, true
		f.Text = fmt.Sprintf("%s of %s may be skipped; cannot check: the owner fetches from %d on, but its client "+
			"reached that offset while it did not own the partition, and may not have found its position yet",
			unproven, a.label(), s.offset)
		return f, true
	}
	missing := a.withoutSent(unproven.minus(a.sent).minus(s.reader.sent), own)
	if len(missing) == 0 {
		f.Pending = a.mayConfirm(unproven)
		a.watched = a.watched || f.Pending
		f.Text = fmt.Sprintf("cannot check %s of %s: the owner fetched from %d on, and nothing shows that a client "+
			"received the earlier response with these records; commit an offset first", unproven, a.label(), s.offset)
		if !a.hasReports() {
			f.Text += a.audience.Pick(", or call MarkHandled in the handler", ", or mark each record as handled")
		}
		return f, true
	}
	unshared := a.withoutSent(missing, ambiguous)
	certain := unshared.minus(a.maybe)
	switch {
	case who == ambiguous || len(unshared) == 0:
		f.Text = fmt.Sprintf("%s may be skipped; %s", missing, a.sharedIDText(s.reader.src.client))
	case len(certain) == 0:
		f.Text = fmt.Sprintf("%s may be skipped; cannot attribute the fetches of %s: the records went "+
			"to a removed member, a former owner or a consumer with the same client ID; commit an offset first, "+
			"and give each consumer its own client.id", missing, a.label())
	case certain[len(certain)-1].To <= a.restoredEnd:
		f.Text = fmt.Sprintf("%s of %s may be skipped; cannot check: %s", missing, a.label(), restartDoubt)
	default:
		certain = certain.minus(spans{{0, a.restoredEnd}})
		count, committed := fmt.Sprintf("%d records are", certain.size()), "nothing was committed"
		if s.inexact {
			count = "up to " + count
		} else if certain.size() == 1 {
			count = "1 record is"
		}
		if s.stale > 0 {
			committed = fmt.Sprintf("the committed offset %d refers to records that a truncation removed", s.stale)
		} else if s.beyondEnd {
			committed = fmt.Sprintf("the committed offset %d was beyond the log end", s.committed)
		} else if s.committed >= 0 {
			committed = fmt.Sprintf("the committed offset was %d", s.committed)
		} else if s.change.kind != "" {
			committed = s.change.String()
		}
		f.Uncertain, f.BySeek = false, s.toEnd && s.unasked
		f.AtLatest = s.toEnd && s.isStart && !s.unasked && s.stale <= 0 && s.committed < 0
		f.Text = fmt.Sprintf("%s is fetched from %d on, %s skipped: the group was never sent %s, and %s",
			a.label(), s.offset, count, certain, committed)
	}
	return f, true
}

// withoutSent removes from set what was sent to the readers with the given attribution.
func (a *account) withoutSent(set spans, who attribution) spans {
	for _, r := range a.readers {
		if r.attribution() == who {
			set = set.minus(r.sent)
		}
	}
	return set
}

func (a *account) skipFindings() []Finding {
	all := a.skipNotes.list()
	for _, s := range a.skips {
		if f, ok := a.evaluateSkip(s); ok {
			all = append(all, f)
		}
	}
	for _, s := range a.standalone {
		if f, ok := a.evaluateStandalone(s); ok {
			all = append(all, f)
		}
	}
	uncertain := func(text string) {
		all = append(all, Finding{At: a.last.at, Client: a.last.client.Name, Text: text, Uncertain: true})
	}
	if len(a.readers) == 0 && a.onlyUnattributed() && a.p.unattributed.reach > 0 {
		uncertain(a.unattributedText(a.last.client))
	}
	if a.overflowed {
		uncertain(fmt.Sprintf("cannot check %s: it was read in more than %d separate ranges", a.label(), maxSpans))
	}
	return all
}
