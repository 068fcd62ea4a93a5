package fault

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/display"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// memberName is the name by which a test refers to a member of a group.
type memberName struct{ group, name string }

// pause is a client whose requests wait: nothing it sends is handled, nothing it waits for is answered.
type pause struct {
	client    string     // its full name; "": every client
	shown     string     // of a member: its client ID, which for a process lacks the prefix of its scope
	scope     string     // of an isolation: the prefix of the scope that made it
	asked     memberName // the group and the name by which the test called the member; zero for one that was not of a member
	isolation bool       // it applies at one broker only
	broker    int32      // of an isolation
	groupOnly bool
	gate      *Gate
}

func (p *pause) stops(client string, broker int32, key wire.Key) bool {
	return (p.client == "" || p.client == client) && (!p.isolation || p.broker == broker) && (!p.groupOnly || protocol.IsGroupKey(key))
}

// pauses are the paused clients, and those that can't reach a broker.
type pauses struct {
	count atomic.Int32 // so that requests know for free that there is none
	mu    sync.Mutex
	list  []*pause
}

// find is the gate at which a request has to wait, nil for none.
func (ps *pauses) find(r *transport.Request) *Gate {
	return ps.at(r.Session.FullName(r.ClientID), r.NodeID, r.Key)
}

func (ps *pauses) at(client string, broker int32, key wire.Key) *Gate {
	if ps.count.Load() == 0 {
		return nil
	}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, p := range ps.list {
		if p.stops(client, broker, key) {
			return p.gate
		}
	}
	return nil
}

// names are what each is, for messages: the pause of a client.
func (ps *pauses) names() (all []string) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, p := range ps.list {
		all = append(all, "the "+p.gate.Name)
	}
	return all
}

// add takes a pause, or answers the one that stops the same already.
func (ps *pauses) add(p *pause) (already *pause) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if at := slices.IndexFunc(ps.list, func(o *pause) bool { return o.client == p.client && o.isolation == p.isolation && o.broker == p.broker }); at >= 0 {
		return ps.list[at]
	}
	ps.list = append(ps.list, p)
	ps.count.Add(1)
	return nil
}

// remove takes out the pauses for which fn answers true.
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

// Pause blocks the requests of a client, as if its process hung. With groupOnly, only its group
// requests wait. A heartbeat that the coordinator holds is released into the pause. client is the
// full name of the member's client, shown is its client ID, and called is the test's name for it.
func (in *Injector) Pause(client, shown, group, called string, groupOnly bool) error {
	return in.stopClient(&pause{client: client, shown: shown, asked: memberName{group, called}, groupOnly: groupOnly, gate: in.NewGate("pause of " + display.Name(client))},
		fmt.Sprintf("client %q is already paused", client))
}

func (in *Injector) stopClient(p *pause, twice string) error {
	if already := in.pauses.add(p); already != nil {
		if already.asked.group != p.asked.group {
			twice += fmt.Sprintf(", as a member of group %q: a pause stops all clients of a client.id, whatever their group", display.Bounded(already.asked.group))
		}
		return errors.New(twice)
	}
	ok := in.Loop.Do(func() {
		in.Journal.Record(journal.EventPaused, p.client, p.gate.Name)
		in.Groups.ReleaseClients(func(client string, broker int32) bool { return p.stops(client, broker, wire.Heartbeat) })
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return nil
}

// Resume lets a paused client go on, and those that were paused when the test called the group's member the same: others may speak for it now.
func (in *Injector) Resume(client, group, called string) error {
	asked := memberName{group, called}
	if !in.endPauses(func(p *pause) bool { return !p.isolation && (p.client == client || p.asked == asked) }) {
		now := "nobody is"
		if all := in.Disturbances(); len(all) > 0 {
			now = strings.Join(all, "; ")
		}
		return fmt.Errorf("client %q is not paused; %s", client, now)
	}
	return nil
}

// Disturbances are what keeps brokers and clients apart at the moment, for messages: brokers that don't run, pauses, isolations.
func (in *Injector) Disturbances() (all []string) {
	if in.Runner.CheckOpen() != nil {
		return nil
	}
	for _, n := range in.Servers.All() {
		if !n.Running() {
			all = append(all, fmt.Sprintf("broker %d is not running", n.ID))
		}
	}
	for _, name := range in.pauses.names() {
		all = append(all, name+" is in effect")
	}
	return all
}

// LiftPauses lets everybody go on who is paused or isolated.
func (in *Injector) LiftPauses() { in.endPauses(func(*pause) bool { return true }) }

// endPauses ends pauses.
func (in *Injector) endPauses(which func(*pause) bool) bool {
	removed := in.pauses.remove(which)
	in.Loop.Do(func() {
		for _, p := range removed {
			in.Journal.Record(journal.EventResumed, p.client, "end of the "+p.gate.Name)
		}
		in.Scripts.Resumed()
	})
	for _, p := range removed {
		in.warnIfUnused(p)
		p.gate.Open()
	}
	in.Scripts.AwaitIdle()
	return len(removed) > 0
}

// warnIfUnused tells of an isolation that was of a client that never came: perhaps its name is a slip of the pen.
func (in *Injector) warnIfUnused(p *pause) {
	if !p.isolation || p.client == "" || p.gate.Total() > 0 {
		return
	}
	in.Journal.WarnIfUnknownClient("the "+p.gate.Name, p.client)
}

// Isolate cuts clients off from a broker, as a network does that loses every packet: what they send there gets no response, and their
// connections stay. Without clients it cuts off all. scope is the prefix of the caller's scope.
func (in *Injector) Isolate(scope string, broker int32, clients ...string) error {
	if _, err := in.Servers.Find(broker); err != nil {
		return err
	}
	if len(clients) == 0 {
		clients = []string{""}
	}
	for _, client := range clients {
		who := "client " + client
		if client == "" {
			who = "all clients"
		}
		p := &pause{client: client, scope: scope, isolation: true, broker: broker, gate: in.NewGate(fmt.Sprintf("isolation of broker %d from %s", broker, who))}
		if err := in.stopClient(p, fmt.Sprintf("broker %d is isolated from %s already", broker, who)); err != nil {
			return err
		}
	}
	return nil
}

// Heal ends the isolations of a broker that a scope has made, or all of them if scope is empty.
func (in *Injector) Heal(scope string, broker int32) error {
	if _, err := in.Servers.Find(broker); err != nil {
		return err
	}
	if !in.endPauses(func(p *pause) bool { return p.isolation && p.broker == broker && strings.HasPrefix(p.scope, scope) }) {
		return fmt.Errorf("broker %d is not isolated", broker)
	}
	return nil
}

// atPause waits while the request's client is paused.
func (in *Injector) atPause(r *transport.Request) error {
	for {
		g := in.pauses.find(r)
		if g == nil {
			return nil
		}
		if err := g.wait(r, transport.DropRequest); err != nil {
			return err
		}
	}
}
