package coordinator

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file records absences for the chart. They are not events, because a group's history must not
// depend on how fast a client reconnects. They need no timer either: an absence is detected when it
// ends, or when the chart asks.

// maxAbsences is how many ended absences a cluster keeps.
const maxAbsences = 1024

// Absence is a period in which a member's client had no connection and missed heartbeats.
type Absence struct {
	Group, Member string
	From          time.Time // when its connection to the coordinator closed

	// These fields are set at the end.
	Number   int64 // counts the cluster's ended absences, from 1
	To       time.Time
	Event    int64 // the number of the next event
	Returned bool  // false if the member was removed or replaced
}

// Absences is a snapshot of a group's absences.
type Absences struct {
	Ended, Open []Absence
	NextEvent   int64 // the number of the first event after the snapshot
}

// disconnect is the end of a connection that has sent group requests.
type disconnect struct {
	at       atomic.Int64            // the broker's time in Unix nanoseconds; 0 while it is open
	absences map[membership]*Absence // belongs to the loop
}

func (d *disconnect) note(now time.Time) { d.at.CompareAndSwap(0, now.UnixNano()) }

// disconnectOf returns a connection's disconnect. It runs on the connection's goroutine.
func (co *Groups) disconnectOf(s *transport.Session) *disconnect {
	d := transport.Slot[*disconnect](s)
	if *d == nil {
		*d = new(disconnect)
		s.OnClose(func() { (*d).note(co.Clock.Now()) })
	}
	return *d
}

// Absences returns a group's absences. It must not be called on the loop.
func (co *Groups) Absences(group string) (all Absences) {
	co.Loop.Do(func() { // Inspect must change nothing
		s, _ := co.State(group)
		for _, m := range s.Members {
			co.detectAbsence(membership{group, m.ID}, false)
		}
		for _, d := range co.Awaited(s) { // the chart shows what a diagnosis reports
			co.detectAbsence(membership{group, d.ID}, d.IsGone())
		}
	})
	co.Loop.Inspect(func() {
		all.NextEvent = co.Journal.NextEvent()
		for _, a := range co.absences {
			if a.Group == group {
				all.Ended = append(all.Ended, a)
			}
		}
		s, _ := co.State(group)
		for _, m := range s.Members {
			if a := co.openAbsence(membership{group, m.ID}); a != nil {
				all.Open = append(all.Open, *a)
			}
		}
	})
	return all
}

// openAbsence returns the member's absence if one was detected and has not ended, and otherwise nil.
func (co *Groups) openAbsence(m membership) *Absence {
	c := connected(co.clients.Group(m.group).Client(m.member))
	if c == nil {
		return nil
	}
	if a := c.disconnect.absences[m]; a != nil && a.Number == 0 {
		return a
	}
	return nil
}

// detectAbsence begins an absence if the member is absent. isGone means that the member has expired
// or was killed, so that it need not have missed two heartbeats.
func (co *Groups) detectAbsence(m membership, isGone bool) {
	clients := co.clients.Group(m.group)
	c := connected(clients.Client(m.member))
	if c == nil || c.disconnect.at.Load() == 0 || c.disconnect.absences[m] != nil {
		return
	}
	if c.Link().Crashed { // the end of a supervised process has an event of its own
		return
	}
	if lastToClose(clients.Connections(m.member)).IsOpen() {
		return
	}
	from := time.Unix(0, c.disconnect.at.Load())
	if !isGone && !clients.MissesHeartbeats(time.Now(), m.member, co.Clock.Now().Sub(from)) {
		return
	}
	if g, _ := co.ledger.Group(m.group); g.HasFetchConnection(m.member) {
		return // the client has lost only its coordinator
	}
	if c.disconnect.absences == nil {
		c.disconnect.absences = map[membership]*Absence{}
	}
	c.disconnect.absences[m] = &Absence{Group: m.group, Member: m.member, From: from}
}

// endAbsenceByRequest ends the absence of a member that sends a request on another connection. It
// must run before members.Group.Dispatched replaces the member's client.
func (co *Groups) endAbsenceByRequest(req *members.Request) {
	group, member, _ := wire.MemberOf(req.Body)
	isFromProducer := wire.Key(req.Body.Key()) == wire.TxnOffsetCommit
	if isFromProducer || co.clients.Group(group).Client(member) == req.Sender {
		return
	}
	m := membership{group, member}
	co.detectAbsence(m, false)
	co.endAbsence(m, true)
}

// endAbsenceByEvent ends the absence of a member that an event removes. It must run before
// members.Table.Observe forgets the member's client.
func (co *Groups) endAbsenceByEvent(ev *groups.Event) {
	switch ev.Kind {
	case groups.EventLeft, groups.EventExpired, groups.EventEvicted, groups.EventReplaced:
		m := membership{ev.Group, cmp.Or(ev.Replaces, ev.Member)}
		co.detectAbsence(m, ev.Kind == groups.EventExpired)
		co.endAbsence(m, false)
	}
}

func (co *Groups) endAbsence(m membership, returned bool) {
	a := co.openAbsence(m)
	if a == nil {
		return
	}
	a.Number, a.To, a.Event, a.Returned = 1, co.Clock.Now(), co.Journal.NextEvent(), returned
	if n := len(co.absences); n > 0 {
		a.Number = co.absences[n-1].Number + 1
	}
	if len(co.absences) == maxAbsences {
		co.absences = slices.Delete(co.absences, 0, 1)
	}
	co.absences = append(co.absences, *a)
}
