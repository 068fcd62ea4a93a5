package members

import (
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// maxRemoved is how many removed members a group remembers. An older one returns as a new client.
const maxRemoved = 1024

// Table holds the Group of each group ID that has any state. It outlives the shards.
type Table struct {
	Audience textfmt.Audience

	env      Env
	controls *groupcontrol.Store
	groups   map[string]*Group
	timed    map[string]bool // the groups that need Advance
	leaving  map[string]bool // the groups that have deferred leaves
}

// NewTable returns an empty table that reads the test's controls from a store.
func NewTable(controls *groupcontrol.Store, env Env) *Table {
	return &Table{env: env, controls: controls, groups: map[string]*Group{}, timed: map[string]bool{}, leaving: map[string]bool{}}
}

// Group returns the clients of a group, which need not exist. The caller must not keep the result.
// A client can name any number of groups, so a new Group is not in the table until a method that
// gives it state calls store.
func (t *Table) Group(id string) *Group {
	if g := t.groups[id]; g != nil {
		return g
	}
	return &Group{table: t, id: id}
}

// Occupied returns the sorted IDs of the groups that have a member's client or keep one out.
func (t *Table) Occupied() (ids []string) {
	for id, g := range t.groups {
		if len(g.waiting)+len(g.entering)+len(g.joined)+len(g.away) > 0 {
			ids = append(ids, id)
		}
	}
	sorted.Sort(ids)
	return ids
}

// Group holds the clients of one group.
type Group struct {
	table *Table
	id    string

	waiting  []*record          // in order of arrival
	entering []*record          // in order of client ID
	joined   map[string]*record // by member ID
	removed  []*record          // oldest first
	away     map[string]*Client // by member ID, the last clients of static members that have sent epoch -2
	leaves   []*Request         // the deferred leaves

	static      staticJoins
	admission   admission
	expectation expectation
	history     history
	newcomer    Newcomer
	hasStatic   bool            // a static member has joined
	startsLate  map[string]bool // by instance ID; see noteStaticJoin
	effects     []Effect        // of the current call
}

func (g *Group) store() { g.table.groups[g.id] = g }

// prune removes the group from its table if it has no state.
func (g *Group) prune() {
	isEmpty := len(g.joined)+len(g.away)+len(g.removed)+len(g.leaves) == 0 && g.history == history{}
	if isEmpty && !g.InLockstep() && !g.expectation.timed {
		delete(g.table.groups, g.id)
	}
}

func (g *Group) controls() groupcontrol.Controls { return groupcontrol.Of(g.table.controls, g.id) }

func (g *Group) emit(e Effect) { g.effects = append(g.effects, e) }

func (g *Group) takeEffects() (all []Effect) {
	all, g.effects = g.effects, nil
	return all
}

// Status returns the status of a member's client.
func (g *Group) Status(wall time.Time, member string) Status { return g.joined[member].status(wall) }

// Client returns a member's current client, or nil if the member is known only from the log.
func (g *Group) Client(member string) *Client {
	if r := g.joined[member]; r != nil {
		return r.client
	}
	return nil
}

// Clients returns the current clients of all members, in no particular order.
func (g *Group) Clients() (all []*Client) {
	for _, r := range g.joined {
		all = append(all, r.client)
	}
	return all
}

// State returns the shard's snapshot of the group, in which each member has the ID of its current
// client. Kafka keeps reporting the first process of a static classic member, but a test that pauses
// the member means the process that runs now.
func (g *Group) State(sh Shard) (s model.State, ok bool) {
	s, ok = sh.State(g.id)
	for i := range s.Members {
		if c := g.Client(s.Members[i].ID); c != nil {
			s.Members[i].ClientID = c.ID
		}
	}
	return s, ok
}

// bind makes a client the current one of a member, and returns the previous one.
func (g *Group) bind(member string, c *Client) (previous *Client) {
	if r := g.joined[member]; r != nil {
		previous, r.client = r.client, c
		if previous != c {
			r.addOther(previous)
		}
		return previous
	}
	if g.joined == nil {
		g.joined = map[string]*record{}
	}
	g.joined[member] = &record{phase: joined, client: c, member: member}
	g.store()
	return nil
}

// Arrived decides what happens to a request. The coordinator carries out the effects before it passes
// the request to the shard.
func (g *Group) Arrived(wall time.Time, sh Shard, req *Request) (Verdict, []Effect) {
	switch {
	case g.deferLeave(sh, req):
		return Defer, g.takeEffects()
	case g.delayStaticJoin(wall, sh, req), g.keepOut(wall, sh, req):
		return KeepOut, g.takeEffects()
	}
	g.applyLeavesBefore(sh, req)
	return Pass, g.takeEffects()
}

// Dispatched records a request that the shard is about to handle.
func (g *Group) Dispatched(wall time.Time, sh Shard, req *Request) {
	controls := g.controls()
	req.expected, req.fenced = controls.Expect.Waits(), controls.Fenced[req.member()]
	if isFirstJoin(req) {
		g.newcomer = Newcomer{req.Sender.ID, wall}
	}
	if commit, ok := req.Body.(*kmsg.TxnOffsetCommitRequest); ok {
		g.NoteSender(commit.MemberID, req.Sender)
		if r := g.joined[commit.MemberID]; r != nil && r.isPaced() {
			r.pace.gaps.outOfTurn = true // franz-go follows it with an extra heartbeat
		}
		return
	}
	// A client can send any number of unknown IDs, and no event would remove their records.
	if id := req.member(); id != "" && sh.HasMember(g.id, id) {
		req.previous = g.bind(id, req.Sender)
		r := g.joined[id]
		if r.isPaced() {
			r.pace.requested(wall, req)
		}
		if _, joins := req.Body.(*kmsg.JoinGroupRequest); joins {
			r.rejoin = rejoin{}
		}
	}
}

// Responded records the shard's response to a request. Its events must have been observed.
func (g *Group) Responded(wall time.Time, req *Request, resp kmsg.Response, rejected bool) {
	id := req.member()
	if joined, ok := resp.(*kmsg.JoinGroupResponse); ok && id == "" && joined.SkipAssignment {
		id = joined.MemberID // a static member has got it with this response
	}
	// A rejected commit tells nothing, because many clients carry on until their next heartbeat.
	if _, isCommit := req.Body.(*kmsg.OffsetCommitRequest); rejected && !isCommit {
		if i := slices.IndexFunc(g.removed, func(r *record) bool { return r.member == id }); i >= 0 {
			g.removed[i].tell(wall)
		}
	}
	r := g.joined[id]
	switch {
	case r == nil || r.client != req.Sender:
	case rejected && req.previous != nil && req.previous.ID != req.Sender.ID:
		r.client = req.previous // another client cannot take over a member just by naming it
		r.others = slices.DeleteFunc(r.others, func(c *Client) bool { return c == r.client })
	case !r.client.Scripted:
		r.pace.respond(wall, resp)
		r.noteResponse(wall, resp)
		if fenceActed := req.fenced && !g.controls().Fenced[id]; fenceActed {
			r.noteFence(wall, resp)
		}
	}
	if r != nil {
		r.noteSync(req.Body, resp)
	}
}

func isClassic(req kmsg.Request) bool {
	key := kmsg.Key(req.Key())
	return key == kmsg.JoinGroup || key == kmsg.SyncGroup || key == kmsg.Heartbeat
}

// Observe records an event of the shard, and sets its ClientID to the member's current client. from
// is the request that caused the event, or nil.
func (t *Table) Observe(wall time.Time, sh Shard, ev *model.Event, from *Request) {
	if ev.Kind == model.EventCommitted || ev.Kind == model.EventOffsetsPending {
		return // these name their sender, which for a transaction is the producer
	}
	g := t.Group(ev.Group)
	g.trackAway(sh, ev)
	switch ev.Kind {
	case model.EventJoined, model.EventReplaced:
		delete(g.joined, ev.Replaces)
		if from != nil {
			g.bind(ev.Member, from.Sender)
			g.noteStaticJoin(ev.InstanceID, from.Sender)
		}
		if from != nil && ev.Kind == model.EventJoined {
			g.newcomer = Newcomer{from.Sender.ID, wall}
			g.noteJoin(ev, from)
		}
	case model.EventGeneration, model.EventTarget:
		g.history.assigned = true
	case model.EventConverted:
		for _, r := range slices.Concat(g.removed, g.waiting) {
			r.predatesConversion = true
		}
	case model.EventLoaded:
		g.undoRemovals(sh)
	case model.EventGroupDeleted:
		g.removed, g.history = nil, history{}
		g.prune()
	}
	r := g.joined[ev.Member]
	if r == nil {
		if from != nil && ev.Kind == model.EventFenced && ev.ClientID == "" {
			ev.ClientID = from.Sender.ID // a replaced member has no current client
		}
		return
	}
	ev.ClientID = r.client.ID
	switch ev.Kind {
	case model.EventLeft:
		g.depart(wall, r, ev)
		if from != nil && !from.deferred {
			g.noteLeave(r)
		}
	case model.EventExpired, model.EventEvicted:
		g.depart(wall, r, ev)
	case model.EventFenced:
		if !sh.HasMember(g.id, ev.Member) { // a fence removes only a dynamic member of a classic group
			g.depart(wall, r, ev)
		}
	}
}

// depart ends a membership.
func (g *Group) depart(wall time.Time, r *record, ev *model.Event) {
	delete(g.joined, r.member)
	change := Change{display.Bounded(r.client.ID), ev.Kind, ev.At}
	if ev.Kind == model.EventLeft {
		g.history.noteChange(r.client, change)
		return
	}
	link, expired := r.client.Link(), ev.Kind == model.EventExpired
	byTest := !expired || (link.Paused && !r.client.Scripted)
	if !byTest && !g.InLockstep() {
		return // a long-running broker expires many members that never return
	}
	if len(g.removed) == maxRemoved {
		g.removed = slices.Delete(g.removed, 0, 1)
	}
	r.becomeRemoved(wall, change, !expired && !r.client.Scripted && link.Reachable())
	g.removed = append(g.removed, r)
}

// undoRemovals continues the memberships that a load has brought back, if their clients still run and do
// not know of the removal.
func (g *Group) undoRemovals(sh Shard) {
	g.removed = slices.DeleteFunc(g.removed, func(r *record) bool {
		if r.told || r.client.Scripted || !sh.HasMember(g.id, r.member) {
			return false
		}
		link := r.client.Link()
		wasDropped := !link.DroppedAt.IsZero()
		if hasClosed := !link.Paused && !wasDropped && (!link.Open || r.client.Abandoned()); hasClosed || link.Crashed {
			return false
		}
		g.joined[r.member] = r.before
		return true
	})
}

// removalOf returns the removed membership that a joining client continues, or nil. The members of
// one process share their ID, so it takes the best match, and of equal matches the oldest.
func (g *Group) removalOf(c *Client) (best *record) {
	if len(g.removed) == 0 {
		return nil
	}
	id, bestScore, continued := display.Bounded(c.ID), 0, g.continued()
	for _, r := range g.removed {
		if r.removal.Client != id {
			continue
		}
		sameClient := r.client == c
		sameProcess := r.client.Process == c.Process
		unclaimed := !continued[r]
		sameClientInProcess := r.client.Within == c.Within
		// Each criterion outweighs all later ones together.
		score := 1
		for _, holds := range [...]bool{sameClient, sameProcess, unclaimed, sameClientInProcess} {
			if score *= 2; holds {
				score++
			}
		}
		if score > bestScore {
			best, bestScore = r, score
		}
	}
	return best
}

// continued returns the removed memberships whose clients are waiting.
func (g *Group) continued() map[*record]bool {
	all := map[*record]bool{}
	for _, r := range g.waiting {
		if r.former != nil {
			all[r.former] = true
		}
	}
	return all
}

// membersOf returns the members of a process, in no particular order.
func (g *Group) membersOf(p Process) (all []*record) {
	for _, r := range g.joined {
		if r.client.Process == p {
			all = append(all, r)
		}
	}
	return all
}

// Unloaded records that the group's shard has been unloaded. If the coordinator has moved, the live
// members must find it again.
func (g *Group) Unloaded(wall time.Time, sh Shard, moved bool) []Effect {
	for _, r := range slices.Concat(g.entering, g.waiting) {
		g.rejectJoin(r, wire.NotCoordinator)
	}
	g.endStaticJoins(Effect{Kind: Reject, Code: wire.NotCoordinator})
	g.waiting, g.entering, g.admission.due = nil, nil, false
	if moved {
		g.Displace(wall, sh)
	}
	return g.takeEffects()
}

// Loaded records that the group has a new shard.
func (g *Group) Loaded(wall time.Time, sh Shard) {
	for id, r := range g.joined {
		switch {
		case !sh.HasMember(g.id, id): // it was not in the log, and no event reports that
			delete(g.joined, id)
		case !r.disconnectedAt(r.client.Link()).IsZero():
			r.pace.displaced = wall // the group may have had no coordinator for a long time
		}
	}
	maps.DeleteFunc(g.away, func(id string, _ *Client) bool { return !sh.HasMember(g.id, id) })
	g.prune()
}
