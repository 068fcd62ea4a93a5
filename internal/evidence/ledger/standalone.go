package ledger

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
)

// This file finds the records that a standalone consumer skips. Such a consumer assigns itself its
// partitions and commits without a member ID, as an admin client does. The ledger tells them apart
// by the client ID: a standalone consumer commits an offset that its own fetches have reached.

// readHistory holds the offsets of a partition that were sent to one client ID, since it first fetched
// outside all groups.
type readHistory struct {
	name string
	sent spans
	next int64 // the offset after its latest read

	// These fields describe its latest read.
	start        int64 // the offset from which it has read without a gap
	conn         Conn
	process      string
	unattributed bool
}

// readHistories holds the histories of the latest maxRecent client IDs.
type readHistories struct {
	recent []*readHistory
	// dropped was sent to earlier ones. It counts for every client, since any of them may return.
	dropped spans
}

func (h *readHistories) find(name string) *readHistory {
	for _, one := range h.recent {
		if one.name == name {
			return one
		}
	}
	return nil
}

// addToHistory adds a read to the history of its client ID. Only an unattributed fetch starts a
// history.
func (p *Partition) addToHistory(f Fetch, unattributed bool) {
	h := p.histories.find(f.Client.Name)
	if h == nil {
		if !unattributed {
			return
		}
		h = p.startHistory(f.Client.Name)
	}
	if continues := h.unattributed && h.start <= f.Offset && f.Offset <= h.next; !continues {
		h.start = f.Offset
	}
	h.next = f.Next
	h.conn = f.Conn
	h.process = f.Process
	h.unattributed = unattributed
	h.sent.addCoarsely(Span{f.Offset, f.Next})
}

// Standalone is a client that reads a partition without a group.
type Standalone struct {
	Name, Process string // as in Client and Fetch
	Start, Next   int64  // it has been sent the offsets from Start to before Next, without a gap
	Connected     bool
}

// Standalone returns the partition's latest readers without a group. Any goroutine may call it.
func (p *Partition) Standalone() (all []Standalone) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, h := range p.histories.recent {
		if h.unattributed && !p.mayFetchForOwner(h) {
			all = append(all, Standalone{h.name, h.process, min(h.start, h.next), h.next, h.conn.open()})
		}
	}
	return all
}

// mayFetchForOwner reports whether unattributed fetches may be those of a member. Some clients join
// and fetch under different client IDs.
func (p *Partition) mayFetchForOwner(h *readHistory) bool {
	for a := range p.accounts {
		if a.onlyUnattributed() && (h.process == "" || a.last.client.Name == h.name) {
			return true
		}
	}
	return false
}

func (p *Partition) startHistory(name string) *readHistory {
	if len(p.histories.recent) == maxRecent {
		p.histories.dropped.addCoarsely(p.histories.recent[0].sent...)
	}
	h := &readHistory{name: name}
	for a := range p.accounts { // its fetches so far may have been attributed to a group
		if slices.ContainsFunc(a.former, func(c Client) bool { return c.Name == name }) || a.last != nil && a.last.client.Name == name {
			h.sent.addCoarsely(Span{0, a.sentUpTo()})
		}
	}
	p.histories.recent = appendRecent(p.histories.recent, h)
	return h
}

func (h *readHistories) truncate(gone Span) {
	h.dropped = h.dropped.minus(spans{gone})
	for _, one := range h.recent {
		one.sent, one.next = one.sent.minus(spans{gone}), min(one.next, gone.From)
	}
}

// standaloneSkip is a standalone consumer's commit past records that the group was never sent. It
// stops being a finding if the group is sent them later.
type standaloneSkip struct {
	at      time.Time
	history *readHistory
	offset  int64
	records spans
}

// checkStandalone must be called before the account applies a commit from outside the group.
func (a *account) checkStandalone(e *model.Event, log Log) {
	h := a.p.histories.find(e.ClientID)
	if h == nil || (e.Offset != h.next && !h.sent.contains(e.Offset-1)) {
		return
	}
	s := &standaloneSkip{at: e.At, history: h, offset: e.Offset}
	for _, gap := range a.unsent(spans{{a.firstUncovered(log), e.Offset}}, h) {
		for records := range log.Records(gap) {
			if len(s.records) == maxSpans {
				break
			}
			s.records.add(records)
		}
	}
	if len(s.records) == 0 {
		return
	}
	if len(a.standalone) == maxFindings { // make room by deciding the oldest now
		if f, ok := a.evaluateStandalone(a.standalone[0]); ok {
			a.skipNotes.add(f)
		}
		a.standalone = slices.Delete(a.standalone, 0, 1)
	}
	a.standalone = append(a.standalone, s)
}

// unsent removes from set what was sent to a standalone consumer or to the group's members.
func (a *account) unsent(set spans, h *readHistory) spans {
	return a.withoutSent(a.withoutReceived(set).minus(a.sent), own).minus(h.sent).minus(a.p.histories.dropped)
}

func (a *account) evaluateStandalone(s *standaloneSkip) (f Finding, ok bool) {
	missing := a.unsent(s.records, s.history)
	if len(missing) == 0 {
		return f, false
	}
	f = Finding{At: s.at, Client: s.history.name}
	if certain := missing.minus(spans{{0, a.restoredEnd}}); len(certain) > 0 {
		f.Text = fmt.Sprintf("%s is fetched without a member and committed at offset %d: the group was never sent %s, "+
			"and no earlier commit covers that", a.label(), s.offset, certain)
	} else {
		f.Uncertain, f.Text = true, fmt.Sprintf("cannot check %s of %s: %s", missing, a.label(), restartDoubt)
	}
	return f, true
}
