//go:build long

package oracle

import "slices"

// delivery is what happened to one record.
type delivery struct {
	// From the application.
	received bool // a poll returned it
	reported bool // by an adapter, or with MarkHandled
	handled  int
	lost     bool // a poll returned a later record while this one was uncommitted, and none returned it

	// From the clients' requests and responses.
	sentIn []sessionID // a session, or the ID 0, for each response that had the record
	// fetchedOn means that a client continued after a response with the record; see fetchesOn. No
	// broker can tell whether it then discards the record.
	fetchedOn bool
	confirmed bool // it fetched on from the same broker, before it gave up the partition
	unproven  bool // a client that may jump started beyond it, and it was not confirmed by then

	restored bool // it was produced before the cluster reopened its data directory
	exempt   bool // a report is true if no poll returned the record, but none is required
}

// loss is a record that no poll returned, although the group has moved past it.
type loss struct {
	partition
	offset int64
	run    int64 // the first of the consecutive offsets that no poll returned
	delivery
}

// receive notes a polled record and the records that it passes over. It reports whether it is new.
func (l *logs) receive(p partition, offset int64, reported bool) bool {
	if !l.exists(p) {
		return false
	}
	e := l.entry(p, offset)
	if e == nil {
		l.unexpected = append(l.unexpected, position(p, offset))
		return true
	}
	for _, earlier := range l.pending(p) {
		if e := l.entry(p, earlier); earlier < offset && !e.received {
			e.lost = true
		}
	}
	l.polls++
	isNew := !e.received
	e.received, e.lost, e.reported = true, false, e.reported || reported
	return isNew
}

func (l *logs) fetchOn(p partition, s span, confirmed bool) {
	l.each(p, s, func(e *entry) { e.fetchedOn, e.confirmed = true, e.confirmed || confirmed })
}

func (l *logs) choose(p partition, offset int64) {
	l.partitions[p].chosen = append(l.partitions[p].chosen, offset)
}

// passOver notes that a client that may jump has asked for an offset.
func (l *logs) passOver(p partition, offset int64) {
	l.each(p, span{l.partitions[p].covered, offset}, func(e *entry) { e.unproven = e.unproven || !e.confirmed })
}

// choseAfter reports whether the application has chosen a position to which a response with the record
// leads. That looks like an application that has taken the record and keeps its own offsets.
func (log *partitionLog) choseAfter(offset int64) bool {
	return slices.ContainsFunc(log.responses, func(sent span) bool {
		return sent.from <= offset && slices.ContainsFunc(log.chosen, span{offset, sent.to}.leadsTo)
	})
}

// verdicts is the truth about skipped records.
type verdicts struct {
	losses []loss
	// doubtful has the positions of the records for which "cannot check" is a fair verdict, with the
	// reason.
	doubtful map[string]excuse
}

func (v *verdicts) add(p partition, log *partitionLog) {
	var run int64
	for i, e := range log.entries {
		if e.received {
			run = int64(i) + 1
		}
		if e.lost || e.exempt && !e.received {
			e.fetchedOn = e.fetchedOn || log.choseAfter(int64(i))
			v.losses = append(v.losses, loss{p, int64(i), run, e.delivery})
		}
		if why := e.excuse(); why != "" {
			v.doubtful[position(p, int64(i))] = why
		}
	}
}

func (l *logs) verdicts() verdicts {
	v := verdicts{doubtful: map[string]excuse{}}
	for _, d := range l.deleted {
		v.add(d.partition, d.log)
	}
	for _, p := range sorted(l.partitions) {
		v.add(p, l.partitions[p])
	}
	return v
}

// handledTwice reports whether handlers have finished one record more than once.
func (l *logs) handledTwice() bool {
	repeats := func(log *partitionLog) bool {
		return slices.ContainsFunc(log.entries, func(e entry) bool { return e.handled > 1 })
	}
	for _, log := range l.partitions {
		if repeats(log) {
			return true
		}
	}
	return slices.ContainsFunc(l.deleted, func(d deletedLog) bool { return repeats(d.log) })
}

// unhandled reports whether a record in s lacks a handler's report. That is not certain for a restored
// record, because a data directory does not keep the reports.
func (l *logs) unhandled(p partition, s span) (possibly, certainly bool) {
	l.each(p, s, func(e *entry) {
		if e.kind == plain && e.handled == 0 {
			possibly, certainly = true, certainly || !e.restored
		}
	})
	return possibly, certainly
}
