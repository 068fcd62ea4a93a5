package members

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

const (
	groupID       = "g"
	session       = 45 * time.Second
	reactionLimit = 5 * time.Second
	expectLimit   = 10 * time.Second
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// world plays the coordinator, the clients and a shard that accepts every join at once.
type world struct {
	wall, deadline time.Time
	controls       groupcontrol.Store
	table          *Table
	out            strings.Builder

	state      model.State
	mustRejoin string
	clients    map[string]*Client
	tickets    model.Ticket
	keptOut    map[model.Ticket]*Request
	parked     []*Request
	wait       *Wait
	overdue    []Overdue
	processes  map[string]*process // by name, with an optional suffix for the incarnation
	starting   []Process
	stopped    bool
	readOnly   bool
}

func newWorld() *world {
	w := &world{wall: start, clients: map[string]*Client{}, keptOut: map[model.Ticket]*Request{}}
	w.table, w.state = NewTable(&w.controls, w), model.State{ID: groupID, Protocol: "classic", State: "Stable"}
	w.processes = map[string]*process{}
	return w
}

func (w *world) Starting(string) []Process { return slices.Clone(w.starting) }

func (w *world) RunningWait(string) (time.Time, time.Duration) { return time.Time{}, 0 }

func (w *world) HasClosedAll(_, member string) bool {
	link := w.group().Client(member).Link()
	return link.DroppedAt.IsZero() && !link.Paused
}

func (w *world) HasFetched(string, string) bool      { return true }
func (w *world) Restarts() map[string]time.Time      { return nil }
func (w *world) ReturnedWithOtherTopics(string) bool { return false }

type process struct {
	name string
	stop Stop
}

func (p *process) Name() string     { return p.name }
func (p *process) FullName() string { return p.name }
func (p *process) IsReplaced() bool { return false }
func (p *process) Stop() Stop       { return p.stop }

// process returns an incarnation. "a" and "a'" are two incarnations of the process "a".
func (w *world) process(key string) *process {
	if w.processes[key] == nil {
		w.processes[key] = &process{name: strings.TrimRight(key, "'")}
	}
	return w.processes[key]
}

func (w *world) Writable() bool { return !w.readOnly }

func (w *world) group() *Group { return w.table.Group(groupID) }

func (w *world) printf(format string, args ...any) {
	fmt.Fprintf(&w.out, "%-6s %s\n", w.wall.Sub(start), fmt.Sprintf(format, args...))
}

func (w *world) State(string) (model.State, bool) {
	s := w.state
	s.Members = slices.Clone(s.Members)
	return s, true
}

func (w *world) index(member string) int {
	return slices.IndexFunc(w.state.Members, func(m model.MemberState) bool { return m.ID == member })
}

func (w *world) HasMember(_, member string) bool { return w.index(member) >= 0 }
func (w *world) MustRejoin(member string) bool   { return member == w.mustRejoin }

func (w *world) Expecting(group string) (expecting, started bool) {
	expecting = groupcontrol.Of(&w.controls, group).Expect.Waits()
	return expecting, expecting && len(w.state.Members) > 0
}

func (w *world) setExpectation(n int) {
	groupcontrol.Update(&w.controls, groupID, func(c *groupcontrol.Controls) {
		c.Expect = groupcontrol.Expectation{N: n, Limit: expectLimit}
	})
}

func (w *world) turn() {
	if w.deadline = (time.Time{}); w.stopped {
		return
	}
	for _, id := range w.table.Leaving() {
		w.carryOut(w.table.Group(id).DueLeaves(w.wall, w))
	}
	for _, id := range w.table.Timed() {
		var effects []Effect
		effects, w.deadline = w.table.Group(id).Advance(w.wall, w, w)
		w.carryOut(effects)
	}
}

// sleep has a turn only at each deadline, so a missing deadline shows as a late effect.
func (w *world) sleep(d time.Duration) {
	end := w.wall.Add(d)
	for !w.deadline.IsZero() && w.deadline.Before(end) {
		w.wall = w.deadline
		w.turn()
	}
	w.wall = end
}

type peer struct {
	name, kind string
	profile    clientprofile.Profile
	link       Link
	abandoned  bool
	issuedID   string // by MEMBER_ID_REQUIRED
}

func (p *peer) Link() Link      { return p.link }
func (p *peer) Abandoned() bool { return p.abandoned }

func (w *world) nameOf(c *Client) string { return c.Peer.(*peer).name }

// newClient connects a client. Its kind is one of:
//
//	classic   JoinGroup 9 with a software name
//	static    the same, with its client ID as instance ID
//	kafka-go  JoinGroup 2 without a software name
//	consumer  KIP-848
//	scripted  KIP-848 without a connection
//	manual    the same, with requests that the test sends
func (w *world) newClient(name, kind string, idAndWithin ...string) {
	p := &peer{name: name, kind: kind, link: Link{Open: true}}
	if kind != "kafka-go" {
		p.profile.Identify("kgo", "1")
	}
	c := &Client{Peer: p, ID: name, Scripted: kind == "scripted" || kind == "manual", Manual: kind == "manual"}
	c.Traits = p.profile.Traits(&kmsg.HeartbeatRequest{})
	if len(idAndWithin) > 0 {
		c.ID, c.Within = idAndWithin[0], strings.Join(idAndWithin[1:], "")
	}
	w.clients[name] = c
}

func (w *world) setLink(name string, flags []string) {
	p, has := w.clients[name].Peer.(*peer), func(flag string) bool { return slices.Contains(flags, flag) }
	released := p.link.ReleasedAt
	if p.link.Held {
		released = w.wall
	}
	p.abandoned = has("abandoned")
	p.link = Link{
		Open: !has("closed") && !has("dropped"), Paused: has("paused"), Crashed: has("crashed"), Idle: has("idle"),
		Held: has("held") || has("heartbeat-held"), HeartbeatHeld: has("heartbeat-held"), ReleasedAt: released,
		BrokerKilled: has("killed"), SentUnserved: has("unserved"),
	}
	if has("dropped") {
		p.link.DroppedAt = w.wall
	}
}

// join sends a client's next join. A client that the script has not declared uses KIP-848.
func (w *world) join(name string) {
	if w.clients[name] == nil {
		w.newClient(name, "consumer")
	}
	c := w.clients[name]
	switch p := c.Peer.(*peer); p.kind {
	case "classic":
		w.send(name, &kmsg.JoinGroupRequest{Version: 9, Group: groupID, MemberID: p.issuedID})
	case "static":
		w.send(name, &kmsg.JoinGroupRequest{Version: 9, Group: groupID, InstanceID: &c.ID})
	case "kafka-go":
		w.send(name, &kmsg.JoinGroupRequest{Version: 2, Group: groupID})
	default:
		w.send(name, &kmsg.ConsumerGroupHeartbeatRequest{Group: groupID, MemberID: "m-" + name})
	}
}

func (w *world) send(name string, body kmsg.Request) {
	w.tickets++
	c := w.clients[name]
	req := &Request{Ticket: w.tickets, Body: body, Sender: c, Traits: c.Peer.(*peer).profile.Traits(body)}
	verdict, effects := w.group().Arrived(w.wall, w, req)
	if verdict != Pass {
		w.keptOut[req.Ticket] = req
	}
	if w.carryOut(effects); verdict == Pass {
		if _, leaves := body.(*kmsg.LeaveGroupRequest); leaves {
			w.printf("pass the leave of %s", name)
		}
		w.dispatch(req)
	}
}

func (w *world) dispatch(req *Request) {
	w.group().Dispatched(w.wall, w, req)
	p, resp, rejected := req.Sender.Peer.(*peer), req.Body.ResponseKind(), false
	switch body := req.Body.(type) {
	case *kmsg.JoinGroupRequest:
		if needsMemberID(body) {
			p.issuedID = "m-" + p.name
			return
		}
		if p.issuedID = ""; w.index(body.MemberID) >= 0 {
			break
		}
		w.add(req, body.InstanceID)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if body.MemberEpoch == 0 {
			w.add(req, nil)
			resp.(*kmsg.ConsumerGroupHeartbeatResponse).HeartbeatIntervalMillis = 1000
		}
	case *kmsg.LeaveGroupRequest:
		if i := w.index(body.MemberID); i >= 0 {
			w.state.Members = slices.Delete(w.state.Members, i, i+1)
			w.observe(model.Event{Kind: model.EventLeft, Member: body.MemberID}, req)
		}
	default:
		i := w.index(req.member())
		// This shard takes a request from another client ID for an impostor's.
		if rejected = i < 0 || w.state.Members[i].ClientID != req.Sender.ID; rejected {
			break
		}
		if groupcontrol.Of(&w.controls, groupID).Fenced[req.member()] { // as in a consumer group, the member stays
			groupcontrol.Update(&w.controls, groupID, func(c *groupcontrol.Controls) { c.Fenced = nil })
			rejected = true
			break
		}
		w.state.Members[i].LastHeartbeat, w.state.Members[i].SessionDeadline = w.wall, w.wall.Add(session)
		if beat, ok := resp.(*kmsg.HeartbeatResponse); ok && w.state.State == "PreparingRebalance" {
			beat.ErrorCode = int16(wire.RebalanceInProgress)
		}
	}
	w.group().Responded(w.wall, req, resp, rejected)
}

// add makes the sender of a join a member, in place of one with the same instance ID.
func (w *world) add(req *Request, instance *string) {
	m := model.MemberState{
		ID: "m-" + w.nameOf(req.Sender), ClientID: req.Sender.ID, LastHeartbeat: w.wall, SessionDeadline: w.wall.Add(session),
	}
	ev := model.Event{Kind: model.EventJoined, Member: m.ID}
	if instance != nil {
		m.InstanceID = *instance
		if i := slices.IndexFunc(w.state.Members, func(o model.MemberState) bool { return o.InstanceID == *instance }); i >= 0 {
			ev.Kind, ev.Replaces = model.EventReplaced, w.state.Members[i].ID
			w.state.Members = slices.Delete(w.state.Members, i, i+1)
		}
	}
	w.state.Members = append(w.state.Members, m)
	if want := groupcontrol.Of(&w.controls, groupID).Expect; len(w.state.Members) >= want.N {
		w.setExpectation(0) // as in a real shard, before the events are observed
	}
	w.observe(ev, req)
}

func (w *world) remove(member string, kind model.EventKind) {
	i := w.index(member)
	w.state.Members = slices.Delete(w.state.Members, i, i+1)
	w.observe(model.Event{Kind: kind, Member: member}, nil)
}

func (w *world) observe(ev model.Event, from *Request) {
	ev.At, ev.Group = w.wall, groupID
	w.table.Observe(w.wall, w, &ev, from)
}
