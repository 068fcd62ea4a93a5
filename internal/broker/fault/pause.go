package fault

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// memberName is the name by which a test refers to a member of a group.
type memberName struct{ group, name string }

// pause blocks a client: its requests are not handled, and its pending responses are not sent.
type pause struct {
	client    string     // the client's full name, or "" for every client
	shown     string     // for a member: its client ID, which for a process lacks the scope's prefix
	scope     string     // for an isolation: the prefix of the scope that created it
	asked     memberName // for a member: its group, and the name that the test used
	isolation bool       // it applies at one broker only
	broker    int32      // for an isolation
	groupOnly bool
	member    string // if not "", it applies only to the requests that have this member ID
	gate      *Gate
	lastConn  uint64 // the highest ID of a connection when it began
}

func (p *pause) stops(client, member string, broker int32, key wire.Key) bool {
	isOfSender := (p.client == "" || p.client == client) && (p.member == "" || p.member == member)
	return isOfSender && (!p.isolation || p.broker == broker) && (!p.groupOnly || wire.IsGroupKey(key))
}

// event returns the event of the pause's beginning or end.
func (p *pause) event(kind model.EventKind, at time.Time, cause string) model.Event {
	e := model.Event{At: at, Kind: kind, ClientID: p.client, Cause: cause}
	if p.member != "" {
		e.Group, e.Member = p.asked.group, p.member
	}
	return e
}

// scopedName returns a name that has the prefix of the pause's scope, if there is one.
func (p *pause) scopedName() string {
	if p.member != "" {
		return p.asked.group
	}
	return p.client
}

// pauses holds the paused and isolated clients.
type pauses struct {
	count atomic.Int32 // lets requests skip the lock when there is no pause
	mu    sync.Mutex
	list  []*pause
}

// find returns the oldest pause that stops a request, or nil.
func (ps *pauses) find(r *transport.Request) *pause {
	if ps.count.Load() == 0 {
		return nil
	}
	return ps.first(r.Session.FullName(r.ClientID), wire.SenderOf(r.Body), r.NodeID, r.Key)
}

// first returns the oldest pause that stops a client's requests of one API at a broker, or nil. member
// is the member ID in those requests, or "".
func (ps *pauses) first(client, member string, broker int32, key wire.Key) *pause {
	if ps.count.Load() == 0 {
		return nil
	}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, p := range ps.list {
		if p.stops(client, member, broker, key) {
			return p
		}
	}
	return nil
}

// names describes each pause, except those of other scopes' clients.
func (ps *pauses) names(scope string) (all []string) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, p := range ps.list {
		if journal.Visible(scope, p.scopedName()) {
			all = append(all, "the "+p.gate.Name)
		}
	}
	return all
}

// duplicates reports whether two pauses apply to the same client at the same brokers.
func (p *pause) duplicates(o *pause) bool {
	return o.client == p.client && o.member == p.member && o.isolation == p.isolation && o.broker == p.broker
}

// add adds pauses. If one duplicates an existing pause, it adds none and returns the existing one.
func (ps *pauses) add(added ...*pause) (already *pause) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, p := range added {
		if at := slices.IndexFunc(ps.list, p.duplicates); at >= 0 {
			return ps.list[at]
		}
	}
	ps.list = append(ps.list, added...)
	ps.count.Add(int32(len(added)))
	return nil
}

// remove removes and returns the pauses for which fn returns true.
func (ps *pauses) remove(fn func(*pause) bool) (removed []*pause) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.list = slices.DeleteFunc(ps.list, func(p *pause) bool {
		if fn(p) {
			removed = append(removed, p)
			return true
		}
		return false
	})
	ps.count.Add(-int32(len(removed)))
	return removed
}

// Target is what the pause of a member blocks.
type Target struct {
	Client string // the full name of the member's client
	Shown  string // its client ID
	Group  string
	Called string // the test's name for the member
	// GroupOnly limits the pause to group requests. Member, if set, limits it to those with this member ID.
	GroupOnly bool
	Member    string
}

// Pause blocks the requests of a client, as if its process hung.
func (in *Injector) Pause(t Target) error {
	if !eventloop.InCallback() { // a callback's own request may hold a lock that others wait for
		// Clients finish what needs no time, so that a pause in a bubble begins between requests.
		bubble.Settle()
	}
	name := "pause of " + display.Name(t.Client)
	if t.Member != "" {
		name += " (" + display.ShortID(t.Member, t.Shown) + ")"
	}
	return in.stopClients(&pause{
		client: t.Client, shown: t.Shown, asked: memberName{t.Group, t.Called}, groupOnly: t.GroupOnly, member: t.Member, gate: in.NewGate(name),
	})
}

// stopClients begins all of the pauses or none. They differ only in their clients.
func (in *Injector) stopClients(added ...*pause) error {
	for _, p := range added {
		p.lastConn = in.Servers.LastConnID()
	}
	if already := in.pauses.add(added...); already != nil {
		return already.duplicateError(added[0].asked.group)
	}
	ok := in.Loop.Do(func() {
		for _, p := range added {
			in.Journal.Add(p.event(journal.EventPaused, in.Clock.Now(), p.gate.Name))
		}
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return nil
}

// duplicateError returns the error for a call that repeats the pause, for a member of group or for none.
func (p *pause) duplicateError(group string) error {
	switch {
	case p.isolation:
		return fmt.Errorf("broker %d is isolated from %s already", p.broker, isolatedText(p.client))
	case p.member != "":
		return fmt.Errorf("member %q is already paused", display.Bounded(p.member))
	case p.asked.group != group:
		return fmt.Errorf("client %q is already paused, as a member of group %q: a pause stops all clients of a client.id, whatever their group",
			p.client, display.Bounded(p.asked.group))
	}
	return fmt.Errorf("client %q is already paused", p.client)
}

func isolatedText(client string) string {
	if client == "" {
		return "all clients"
	}
	return "client " + client
}

// Resume ends the pauses that block a member. The name may be that of a former member, or a client ID that
// several have. It also ends the pauses that the test started under the same member name, because the member
// may have a different client by now.
func (in *Injector) Resume(t Target) error {
	client, group := t.Client, t.Group
	isTarget := func(p *pause) bool {
		isOfClient := p.client == client
		if p.member != "" {
			isOfClient = p.member == cmp.Or(t.Member, t.Called) || (p.asked.group == group && p.client == t.Called)
		}
		return !p.isolation && (isOfClient || p.asked == memberName{group, t.Called})
	}
	if !in.endPauses(cmp.Or(journal.ScopeOf(client), journal.ScopeOf(group)), isTarget) {
		now := "nobody is"
		if all := in.Disturbances(journal.ScopeOf(group)); len(all) > 0 {
			now = strings.Join(all, "; ")
		}
		return fmt.Errorf("client %q is not paused; %s", client, now)
	}
	return nil
}

// Disturbances describes the stopped brokers, pauses and isolations, for a scope's messages.
func (in *Injector) Disturbances(scope string) (all []string) {
	if in.Runner.CheckOpen() != nil {
		return nil
	}
	for _, n := range in.Servers.All() {
		if !n.Running() {
			all = append(all, fmt.Sprintf("broker %d is not running", n.ID))
		}
	}
	for _, name := range in.pauses.names(scope) {
		all = append(all, name+" is in effect")
	}
	return all
}

// LiftPauses ends all pauses and isolations.
func (in *Injector) LiftPauses() { in.endPauses("", func(*pause) bool { return true }) }

// endPauses ends a scope's pauses that match, and reports whether there were any.
func (in *Injector) endPauses(scope string, match func(*pause) bool) bool {
	removed := in.pauses.remove(match)
	if slices.ContainsFunc(removed, func(p *pause) bool { return p.scopedName() == "" }) {
		scope = "" // an isolation of all clients has reached every scope
	}
	in.Loop.Do(func() {
		for _, p := range removed {
			in.Journal.Add(p.event(journal.EventResumed, in.Clock.Now(), "end of the "+p.gate.Name))
		}
		in.noteReconnects(removed)
		in.Scripts.Resumed(scope)
	})
	in.Scripts.AwaitIdle(scope) // their new requests must not race with those that the gates release
	for _, p := range removed {
		in.noteIfUnused(p)
		p.gate.Open()
		in.Scripts.AwaitIdle(scope)
	}
	return len(removed) > 0
}

// noteReconnects reports the clients that have opened a connection during their pauses. They have given
// up the old one, and will continue on another. It runs on the loop.
func (in *Injector) noteReconnects(ended []*pause) {
	redialed := slices.DeleteFunc(slices.Clone(ended), func(p *pause) bool { return !p.gate.wasReachedAfter(p.lastConn) })
	if len(redialed) > 0 {
		in.Groups.Resumed(func(client, member string, broker int32) bool {
			return slices.ContainsFunc(redialed, func(p *pause) bool { return p.stops(client, member, broker, wire.Heartbeat) })
		})
	}
}

// noteIfUnused records the isolation of a client that never sent a request. Its name may be
// misspelled.
func (in *Injector) noteIfUnused(p *pause) {
	if !p.isolation || p.client == "" || p.gate.Total() > 0 {
		return
	}
	in.NoteIfUnknown(p.scope, "the "+p.gate.Name, p.client)
}

// Isolate cuts clients off from a broker, like a network that loses every packet: their requests
// get no response, and their connections stay open. Without clients it isolates all. scope is the
// prefix of the caller's scope.
func (in *Injector) Isolate(scope string, broker int32, clients ...string) error {
	if _, err := in.Servers.Find(broker); err != nil {
		return err
	}
	if len(clients) == 0 {
		clients = []string{""}
	}
	var added []*pause
	for _, client := range clients {
		gate := in.NewGate(fmt.Sprintf("isolation of broker %d from %s", broker, isolatedText(client)))
		p := &pause{client: client, scope: scope, isolation: true, broker: broker, gate: gate}
		if !slices.ContainsFunc(added, p.duplicates) {
			added = append(added, p)
		}
	}
	return in.stopClients(added...)
}

// Heal ends the isolations of a broker that a scope has made, or all of them if scope is empty.
func (in *Injector) Heal(scope string, broker int32) error {
	if _, err := in.Servers.Find(broker); err != nil {
		return err
	}
	if !in.endPauses(scope, func(p *pause) bool { return p.isolation && p.broker == broker && strings.HasPrefix(p.scope, scope) }) {
		return fmt.Errorf("broker %d is not isolated", broker)
	}
	return nil
}

// awaitResume waits while the request's client is paused.
func (in *Injector) awaitResume(r *transport.Request) error {
	for {
		p := in.pauses.find(r)
		if p == nil {
			return nil
		}
		if err := p.gate.wait(r, transport.DropRequest); err != nil {
			return err
		}
	}
}
