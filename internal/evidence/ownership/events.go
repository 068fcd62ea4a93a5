package ownership

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Apply updates the model with a coordinator event, and records the event in the history. from is
// nil if no request caused it.
//
// In the history, EventAssigned lists what a client has been told to own. Every other change of a
// member's partitions is listed by an EventRevoked, or by the event that removes the member.
func (g *Group) Apply(e *model.Event, from *Sender) {
	m := g.members[e.Member]
	switch e.Kind {
	case model.EventJoined:
		g.join(e, from)
	case model.EventReplaced:
		g.replace(e, from)
	case model.EventRejoined:
		if m != nil && from != nil {
			m.classic = from.Classic
		}
		if m != nil && !m.classic { // the client starts over, and gets its assignment again
			g.renew(m, e.Kind)
			g.env.Record(e)
			g.recoverFromFencing(m, e.At)
			return
		}
	case model.EventAssigned:
		if m != nil && m.classic && g.consumer {
			return // it receives the assignment when it syncs
		}
		g.assign(e)
	case model.EventSynced:
		if m != nil && m.classic && g.consumer {
			synced, assigned := *e, *e
			synced.Partitions, assigned.Kind = nil, model.EventAssigned
			g.env.Record(&synced)
			e = &assigned
			g.assign(e)
		}
	case model.EventRevoked:
		if m == nil || m.classic { // a classic client revokes in its JoinGroup
			return
		}
		if e = g.revoke(m, e); e == nil {
			return
		}
	case model.EventLeft, model.EventExpired, model.EventEvicted, model.EventFenced:
		e = g.depart(m, e)
	case model.EventLoaded, model.EventEmpty, model.EventGroupDeleted:
		g.dropUnknownMembers(e)
	}
	g.follow(e)
	g.env.Record(e)
	switch e.Kind {
	case model.EventStable:
		g.applyPlan(e.At)
		g.noteStored()
	case model.EventEmpty, model.EventGroupDeleted, model.EventConverted:
		g.noteStored()
	case model.EventLoaded:
		g.reinstateRunning(e.At)
	}
}

// follow updates the group's protocol and the comparison from a group-level event.
func (g *Group) follow(e *model.Event) {
	switch e.Kind {
	case model.EventRebalance, model.EventEpoch:
		g.consumer = e.Kind == model.EventEpoch
		g.beginComparison()
	case model.EventGeneration, model.EventTarget:
		g.consumer = e.Kind == model.EventTarget
		g.assignorRan()
	case model.EventStable, model.EventEmpty:
		g.notePlan()
		g.comparison.stable = true
		g.settleIfDone()
	case model.EventConverted:
		g.consumer = !g.consumer
		clear(g.comparison.waiting)
	case model.EventGroupDeleted:
		g.consumer = false
		for _, t := range g.topics {
			t.usage = Unused
		}
	}
}

// join returns the event's member, and adds it if it is new.
func (g *Group) join(e *model.Event, from *Sender) *member {
	m := g.members[e.Member]
	if m == nil {
		m = &member{classic: !g.consumer, held: map[*partition]*Holding{}, reserved: map[*partition]struct{}{}}
		if len(g.members) == 0 {
			g.comparison.activeSince = g.env.MetadataVersion()
		}
		g.comparison.changed[m] = struct{}{}
	}
	g.setClient(m, e, from)
	return m
}

func (g *Group) setClient(m *member, e *model.Event, from *Sender) {
	m.client = &Client{Member: e.Member, ClientID: e.ClientID}
	m.instance, m.epoch = cmp.Or(e.InstanceID, m.instance), e.Epoch
	g.members[e.Member] = m
	if from != nil {
		m.classic, m.client.Origin = from.Classic, from.Origin
		g.expectAssignment(m)
	}
}

// replace makes the event's sender the client of an existing static member.
func (g *Group) replace(e *model.Event, from *Sender) {
	m := g.members[e.Replaces]
	if other := g.members[e.Member]; other != nil && other != m { // the sender was already another member
		g.recordRevocation(other, g.remove(other, g.lossOf(other, e)), e.At, "it took another member's place")
	}
	if m == nil {
		g.join(e, from)
		return
	}
	g.noteReplacement(m)
	g.reserve(m, g.lossOf(m, e))
	delete(g.members, e.Replaces)
	m.protocol, m.fenced = "", nil
	m.noteReturn()
	g.setClient(m, e, from)
}

// renew starts a new holding of each of the member's partitions, because its client must look up
// its positions again.
func (g *Group) renew(m *member, cause model.EventKind) {
	since := g.observer.Stamp()
	for p := range m.held {
		g.replaceHolding(m, p, since, cause)
	}
}

// replaceHolding ends the member's holding of a partition and starts one for its current client,
// without an interruption.
func (g *Group) replaceHolding(m *member, p *partition, since Stamp, cause model.EventKind) {
	h := &Holding{Client: m.client, Since: since, member: m}
	p.holdings[slices.Index(p.holdings, m.held[p])] = h
	m.held[p] = h
	g.observer.OwnerChanged(p.key(), cause)
}

// recoverFromFencing handles the rejoin of a fenced client. It releases the client's partitions as of
// the time of the fencing, and assigns them again. The release has to wait for the rejoin, because
// a client that had already abandoned the fenced request never sees the error and keeps them.
func (g *Group) recoverFromFencing(m *member, at time.Time) {
	why, lost := m.fenced, inOrder(m.held)
	if m.fenced = nil; why == nil || len(lost) == 0 {
		return
	}
	for _, p := range lost {
		g.release(m, p, loss{why.at, why.order, model.EventRejoined, why.cause})
	}
	g.recordRevocation(m, lost, at, "it was fenced")
	assigned := g.event(m, model.EventAssigned, at, "it keeps its assignment")
	assigned.Partitions = byTopic(lost)
	g.assign(assigned)
	g.env.Record(assigned)
}

// HeartbeatAccepted records a successful heartbeat. It shows that the client has kept its
// partitions, even if one of its earlier requests was fenced.
func (g *Group) HeartbeatAccepted(memberID string) {
	if m := g.members[memberID]; m != nil {
		m.fenced = nil
	}
}

// MustRejoin reports whether the coordinator has told a member's client to abandon its partitions.
// A scripted member, which has no Origin, ignores the response to a request that the test sends.
// g may be nil.
func (g *Group) MustRejoin(memberID string) bool {
	if g == nil {
		return false
	}
	m := g.members[memberID]
	return m != nil && !m.classic && m.fenced != nil && m.client.Origin != nil
}

// assign records an assignment, which lists all that the client owns except what it must revoke.
func (g *Group) assign(e *model.Event) {
	m := g.members[e.Member]
	if m == nil {
		m = g.join(e, nil)
	} else if m.client.ClientID != e.ClientID { // another client has continued with the member ID
		m.client = &Client{Member: e.Member, ClientID: e.ClientID, Origin: m.client.Origin}
		g.renew(m, model.EventRejoined)
	}
	m.epoch = e.Epoch
	assigned, since := g.resolve(e.Partitions, m.classic), g.observer.Stamp()
	for _, p := range assigned {
		if m.held[p] == nil {
			g.acquire(m, p, since, e.At)
			p.topic.usage = InUse
			g.observer.OwnerChanged(p.key(), e.Kind)
		}
	}
	g.cancelReservations(m, inOrder(m.reserved), e.At)
	if mustRevoke := len(m.held) > len(assigned); !mustRevoke {
		delete(g.comparison.waiting, m)
		g.settleIfDone()
	}
}

// revoke releases the partitions whose revocation a client has acknowledged. It returns the event
// without those that were released earlier, or nil if none is left.
func (g *Group) revoke(m *member, e *model.Event) *model.Event {
	why := g.lossOf(m, e)
	var released []*partition
	for _, name := range sorted.Keys(e.Partitions) {
		for _, index := range e.Partitions[name] {
			if p := g.find(TopicPartition{name, index}); m.held[p] != nil {
				g.release(m, p, why)
				released = append(released, p)
			}
		}
	}
	if len(released) == 0 && len(e.Partitions) > 0 { // a streams task may have no partitions
		return nil
	}
	with := *e
	with.Partitions = byTopic(released)
	return &with
}

// depart handles an event that may remove a member, and returns it with the released partitions.
func (g *Group) depart(m *member, e *model.Event) *model.Event {
	if m == nil {
		return e
	}
	// Only a fenced member, or a static one that leaves, can remain in the group. After any other
	// removal, HasMember may be true because the same request has added the member ID again.
	if mayStay := e.Kind == model.EventFenced || e.Kind == model.EventLeft && m.instance != ""; mayStay && g.env.HasMember(g.id, e.Member) {
		if e.Kind == model.EventLeft {
			g.reserve(m, g.lossOf(m, e))
		} else {
			why := g.lossOf(m, e)
			m.fenced = &why
		}
		return e
	}
	g.noteDeparture(m)
	with := *e
	with.Partitions = byTopic(g.remove(m, g.lossOf(m, e)))
	return &with
}

// dropUnknownMembers removes the members that the coordinator lost without an event. That happens
// to members that the previous coordinator had not written to the log.
func (g *Group) dropUnknownMembers(e *model.Event) {
	for _, id := range sorted.Keys(g.members) {
		m := g.members[id]
		if e.Kind == model.EventLoaded && g.env.HasMember(g.id, id) {
			continue
		}
		expired := g.event(m, model.EventExpired, e.At, "the coordinator no longer knows it")
		if expired.Partitions = byTopic(g.remove(m, g.lossOf(m, expired))); expired.Partitions != nil {
			g.env.Record(expired)
		}
	}
}

// remove takes a member out of the group and returns the partitions that it had.
func (g *Group) remove(m *member, why loss) []*partition {
	held, reserved := inOrder(m.held), inOrder(m.reserved)
	for _, p := range held {
		g.release(m, p, why)
	}
	g.unreserve(m, reserved)
	m.gone = true
	delete(g.members, m.client.Member)
	if len(g.members) == 0 {
		g.emptySince = g.observer.Stamp()
	}
	delete(g.comparison.changed, m)
	delete(g.comparison.waiting, m)
	return sorted.CopyFunc(append(held, reserved...), (*partition).compare)
}

func (g *Group) lossOf(m *member, e *model.Event) loss { return g.loss(m, e.At, e.Kind, e.Cause) }

func (g *Group) loss(m *member, at time.Time, kind model.EventKind, detail string) loss {
	cause := g.env.Show(m.name()) + " " + string(kind)
	if detail != "" {
		cause += ": " + g.env.Show(detail)
	}
	g.losses++
	return loss{at, g.losses, kind, cause}
}
