package coordinator

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file follows the clients that enter and leave a group. Lockstep needs to know which of them
// are returning, and a failure without lockstep names the changes whose order the test left open.
// All functions run on the loop.

const (
	// maxRemovals is how many removed members a group remembers. An older one returns as a new client.
	maxRemovals = 1024
	// raceWindow is the longest time between two changes that a failure reports as a race.
	raceWindow = 5 * time.Second
)

// Change is a client's entry into a group, or its departure. Kind is "" if there was none.
type Change struct {
	Client string
	Kind   groups.EventKind
	At     time.Time
}

// Race is a join that followed another change at a time that the test did not choose.
type Race struct{ Earlier, Join Change }

// Races holds the latest race of each kind in a group.
type Races struct {
	Overlap Race // the test did not wait for the group between the two
	Return  Race // an evicted client that was not paused has rejoined
}

// removal is a member that did not ask to leave, and whose client has not returned.
type removal struct {
	Change
	member string
	client MemberClient
	wall   time.Time // when it was removed, or later told
	told   bool      // its client knows
	racing bool      // its client was running, so it returns as soon as it is told
}

func (r *removal) tell() {
	if !r.told {
		r.told, r.wall = true, time.Now()
	}
}

// mayReturn reports whether a removed client library can be expected to rejoin by itself.
func (r *removal) mayReturn() bool {
	c, ok := r.client.(*connClient)
	if !ok || c.paused() || c.crashed() {
		return false
	}
	return c.Acts() || r.told && !c.named // kafka-go disconnects, and backs off
}

type turnover struct {
	removed  []removal // oldest first
	last     Change    // the latest change since the test last waited for the group
	assigned bool      // the assignor has run since last
	races    Races
}

func (t *turnover) removalOf(client string) int {
	return slices.IndexFunc(t.removed, func(r removal) bool { return r.Client == display.Bounded(client) })
}

// Races returns a group's races. A group in lockstep gets no new ones.
func (co *Groups) Races(group string) Races {
	if t := co.turnovers[group]; t != nil {
		return t.races
	}
	return Races{}
}

// Awaited records that a wait for the group has passed, which orders the changes around it.
func (co *Groups) Awaited(group string) {
	if t := co.turnovers[group]; t != nil {
		t.last = Change{}
	}
	if g := co.gates[group]; g != nil {
		g.asked = 0
	}
}

// Returning returns a running client that the test has removed from a group and that may rejoin it
// without the test's help, and since when in wall-clock time.
func (co *Groups) Returning(group string) (client string, since time.Time, ok bool) {
	if t := co.turnovers[group]; t != nil && co.gates[group] == nil {
		for _, r := range slices.Backward(t.removed) {
			if r.mayReturn() {
				return r.Client, r.wall, true
			}
		}
	}
	return "", since, false
}

// trackTurnover must see an event before trackClient, which forgets a removed member's client.
func (co *Groups) trackTurnover(sh *shard, ev *groups.Event) {
	switch ev.Kind {
	case groups.EventJoined:
		if w := co.handling; w != nil && w.sender != nil {
			co.noteJoin(ev, w)
		}
	case groups.EventLeft, groups.EventExpired, groups.EventEvicted:
		co.noteDeparture(ev)
	case groups.EventFenced:
		// A fence removes only a dynamic member of a classic group.
		if co.fenced[memberKey{ev.Group, ev.Member}] && !sh.HasMember(ev.Group, ev.Member) {
			co.noteDeparture(ev)
		}
	case groups.EventGeneration, groups.EventTarget:
		if t := co.turnovers[ev.Group]; t != nil {
			t.assigned = true
		}
	case groups.EventGroupDeleted:
		delete(co.turnovers, ev.Group)
	}
}

func (co *Groups) turnoverOf(group string) *turnover {
	if co.turnovers[group] == nil {
		co.turnovers[group] = &turnover{}
	}
	return co.turnovers[group]
}

func (co *Groups) noteJoin(ev *groups.Event, w *waitingRequest) {
	client := w.sender
	t, join := co.turnoverOf(ev.Group), Change{display.Bounded(client.ClientID()), ev.Kind, ev.At}
	var former removal
	if i := t.removalOf(join.Client); i >= 0 {
		former = t.removed[i]
		t.removed = slices.Delete(t.removed, i, i+1)
	}
	_, concurrent := client.(*connClient) // scripted members act in a fixed order
	key := kmsg.Key(w.body.Key())
	supportsLockstep := key == kmsg.JoinGroup || key == kmsg.ConsumerGroupHeartbeat
	if !concurrent || !supportsLockstep || co.gates[ev.Group] != nil {
		return
	}
	expected := co.expected[ev.Group]
	sharesAssignment := t.last.Kind == groups.EventJoined && !t.assigned
	switch {
	case former.racing:
		t.races.Return = Race{former.Change, join}
	case expected.N > 0 && expected.Missed == "": // the assignment waits for it
		return
	case t.last.Kind != "" && !sharesAssignment && join.At.Sub(t.last.At) < raceWindow:
		t.races.Overlap = Race{t.last, join}
	}
	t.last, t.assigned = join, false
}

func (co *Groups) noteDeparture(ev *groups.Event) {
	client := co.clients[memberKey{ev.Group, ev.Member}]
	if client == nil { // a pending ID, or a member that is known only from the log
		return
	}
	t, change := co.turnoverOf(ev.Group), Change{display.Bounded(client.ClientID()), ev.Kind, ev.At}
	conn, concurrent := client.(*connClient)
	if ev.Kind == groups.EventLeft {
		if concurrent {
			t.last, t.assigned = change, false
		}
		return
	}
	// A long-running broker expires many members that never return, and must not keep their clients.
	byTest := ev.Kind != groups.EventExpired || concurrent && conn.paused()
	if !byTest && co.gates[ev.Group] == nil {
		return
	}
	if len(t.removed) == maxRemovals {
		t.removed = slices.Delete(t.removed, 0, 1)
	}
	t.removed = append(t.removed, removal{
		Change: change, member: ev.Member, wall: time.Now(), client: client,
		racing: concurrent && ev.Kind != groups.EventExpired && client.Alive(),
	})
}

// noteTold records that a request of a removed member was rejected. A rejected commit does not
// count, because many clients carry on until their next heartbeat.
func (co *Groups) noteTold(body kmsg.Request) {
	switch body.(type) {
	case *kmsg.OffsetCommitRequest, *kmsg.TxnOffsetCommitRequest:
		return
	}
	k, _ := memberOf(body)
	if t := co.turnovers[k.group]; t != nil {
		if i := slices.IndexFunc(t.removed, func(r removal) bool { return r.member == k.member }); i >= 0 {
			t.removed[i].tell()
		}
	}
}
