package ledger

import (
	"fmt"
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
)

// This file decides which offsets a commit passes over: those from the previous commit on, or else
// from the position at which the group started to fetch.

const noStart = math.MaxInt64

// starts summarizes where readers began to fetch.
type starts struct {
	own             int64 // the lowest start of the group's own readers, or noStart
	lowest, highest int64 // of ambiguous readers; lowest is noStart if there is none
}

func noStarts() starts { return starts{own: noStart, lowest: noStart} }

func (s *starts) add(r *reader) {
	if r.start == noStart {
		return
	}
	switch r.attribution() {
	case own:
		s.own = min(s.own, r.start)
	case ambiguous:
		s.lowest, s.highest = min(s.lowest, r.start), max(s.highest, r.start)
	}
}

// pendingOffset is a transactional commit. The event at the transaction's end names no client.
type pendingOffset struct {
	offset int64
	client string
}

// checkHandled must be called before the account applies the event.
func (g *Group) checkHandled(a *account, e *model.Event, log Log) {
	client, transactional := e.ClientID, false
	if i := slices.IndexFunc(a.pending, func(p pendingOffset) bool { return p.offset == e.Offset }); i >= 0 {
		ended := e.Kind == model.EventOffsetsAborted || e.Kind == model.EventCommitted && e.Cause != ""
		if transactional = ended; ended {
			client = a.pending[i].client
		}
		if ended || e.Kind == model.EventOffsetsPending {
			a.pending = slices.Delete(a.pending, i, i+1)
		}
	}
	end := log.Bounds().To
	switch {
	case e.Kind == model.EventOffsetsPending:
		a.pending = appendRecent(a.pending, pendingOffset{e.Offset, e.ClientID})
	case e.Kind == model.EventOffsetsAborted:
	case e.Kind != model.EventCommitted: // deleted or expired
		a.restartAt(-1)
	case e.Member == "" && !transactional: // an admin reset
		if a.restartAt(e.Offset); e.Offset > end {
			a.passed = -1
		}
	case !g.isStale(a, e, log):
		from, sure, doubt := a.passedFrom()
		a.passed = min(e.Offset, end)
		if offsets := (Span{from, a.passed}); !offsets.empty() {
			g.l.handlerReportsOf(g.id, a.tp, a.p).pass(spans{offsets}, log, func() lapse {
				text := fmt.Sprintf("committed %s at offset %d", a.label(), e.Offset)
				return lapse{Finding: Finding{At: e.At, Client: client, Text: text}, doubt: doubt, sure: sure}
			})
		}
	}
}

// restartAt makes the next commit start at offset, or at the next fetch if that is negative.
func (a *account) restartAt(offset int64) {
	a.passed, a.starts = offset, noStarts()
	for _, r := range a.readers {
		r.start = noStart
	}
}

// passedFrom returns the offset from which the next commit passes over records. If the start
// position is unknown, it lies between from and sure, and doubt gives the reason.
func (a *account) passedFrom() (from, sure int64, doubt string) {
	if a.passed >= 0 && a.passed >= a.restoredEnd {
		return a.passed, a.passed, ""
	}
	s := a.starts
	for _, r := range a.readers {
		s.add(r)
	}
	switch {
	case a.passed >= 0:
		// Reports do not survive a restart, so older records count only if they were fetched again.
		from = max(a.passed, min(s.own, s.lowest, a.restoredEnd))
		return from, from, ""
	case s.own != noStart:
		return s.own, s.own, ""
	case s.lowest != noStart:
		return s.lowest, s.highest, a.sharedIDText(a.last.client)
	case a.onlyUnattributed() && a.p.unattributed.reach > 0:
		return a.restoredEnd, noStart, a.unattributedText(a.last.client)
	case a.last == nil:
		return a.restoredEnd, noStart, "no member owns the partition; " +
			a.audience.Pick("set the start position with SetCommitted", "commit an offset as the start position")
	case a.last.conn == Conn{}: // a scripted member does not fetch
		return a.restoredEnd, 0, ""
	}
	return noStart, noStart, "" // the client commits its start position before it fetches
}
