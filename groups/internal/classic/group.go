package classic

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// state is the state of a group, with its name on the wire.
type state string

const (
	stateEmpty      state = "Empty"
	statePreparing  state = "PreparingRebalance"
	stateCompleting state = "CompletingRebalance"
	stateStable     state = "Stable"
	stateDead       state = "Dead" // after Unload; never in a record
)

// Group is a classic group.
type Group struct {
	*env
	id string
	// stored is the group's last record. It is nil for a simple group, which has none.
	stored *records.GroupValue

	state      state
	previous   state     // the state before the current one
	stateSince time.Time // zero if unknown
	generation int32

	protocolType string  // "" until the first member joins
	protocol     *string // chosen for the current generation
	leader       string  // a member ID, or ""

	members map[string]*member
	order   []*member // in the order in which they were added
	maxSize int       // the largest number of members so far, which sizes Kafka's hash map
	joining int       // the number of members whose JoinGroup waits
	// supported counts, for each protocol, the members that list it.
	supported map[string]int
	// static maps instance IDs to member IDs.
	static map[string]string
	// pending holds the IDs returned with MEMBER_ID_REQUIRED, with the timers that expire them.
	pending map[string]*effects.Timer

	// unsynced holds the IDs of members that have not sent SyncGroup in this generation. As in
	// Kafka, the old ID of a replaced static member stays, so the sync deadline starts a rebalance.
	unsynced map[string]struct{}
	// subscribed holds the topics of all members. It is nil if they are unknown.
	subscribed map[string]struct{}

	// joinTimer is the initial delay or the deadline of the join phase.
	joinTimer effects.Timer
	joinLimit time.Duration // the length of that deadline
	syncTimer effects.Timer
	// newMemberAdded means that a member joined during the initial delay, which extends it.
	newMemberAdded bool
	// overdue means that the join phase would have ended, but ExpectMembers wants more members.
	overdue bool

	// inRequest and requestErr carry an error from the end of the join phase to the request that
	// caused it. See forRequest.
	inRequest  bool
	requestErr *effects.Error

	// These fields belong to shortcuts.go.
	arrivals    shortcut.Arrivals
	secondRound shortcut.SecondRound
}

func (g *Group) setState(s state) { g.previous, g.state, g.stateSince = g.state, s, g.ctx.Now }

// timers returns all timers of the group and its members.
func (g *Group) timers() []*effects.Timer {
	out := []*effects.Timer{&g.joinTimer, &g.syncTimer}
	for _, m := range g.order {
		out = append(out, &m.session)
	}
	for _, id := range sorted.Keys(g.pending) {
		out = append(out, g.pending[id])
	}
	return out
}

// event returns an event about a member.
func (g *Group) event(m *member, kind model.EventKind) model.Event {
	return model.Event{
		Group: g.id, Kind: kind, Epoch: g.generation,
		Member: m.id, ClientID: m.clientID, InstanceID: names.OrEmpty(m.instanceID),
	}
}

// insert adds a member and prepares its session timer, without starting it.
func (g *Group) insert(m *member, protocolType string) {
	if len(g.members) == 0 {
		g.protocolType = protocolType
	}
	if g.leader == "" {
		g.leader = m.id
	}
	g.members[m.id] = m
	g.order = append(g.order, m)
	g.maxSize = max(g.maxSize, len(g.order))
	if m.instanceID != nil {
		g.static[*m.instanceID] = m.id
	}
	g.countProtocols(m, 1)
	m.session = effects.Timer{Kind: effects.SessionTimer, Group: g.id, Member: m.id, Fire: func() { g.sessionExpired(m) }}
}

// remove removes a member. A waiting JoinGroup gets UNKNOWN_MEMBER_ID. As in Kafka, a waiting
// SyncGroup gets no response. The caller updates the group's state.
func (g *Group) remove(m *member) {
	g.ctx.Stop(&m.session)
	g.rejectJoin(m, "", errcode.UnknownMemberID)
	delete(g.members, m.id)
	if i := slices.Index(g.order, m); i >= 0 {
		g.order = slices.Delete(g.order, i, i+1)
	}
	if m.instanceID != nil && g.static[*m.instanceID] == m.id {
		delete(g.static, *m.instanceID)
	}
	g.countProtocols(m, -1)
	if g.leader == m.id {
		g.leader = ""
		if len(g.order) > 0 {
			g.leader = g.order[0].id
		}
	}
}

func (g *Group) removePending(id string) {
	g.ctx.Stop(g.pending[id])
	delete(g.pending, id)
}

// checkMember validates the member ID and instance ID of a request. A pending ID is unknown.
func (g *Group) checkMember(memberID string, instanceID *string) (*member, int16) {
	if instanceID != nil {
		switch owner, ok := g.static[*instanceID]; {
		case !ok:
			return nil, errcode.UnknownMemberID
		case owner != memberID:
			e := model.Event{Group: g.id, Kind: model.EventFenced, Member: memberID, InstanceID: *instanceID, Epoch: g.generation}
			g.ctx.Emitf(e, "instance id is held by %s", owner)
			return nil, errcode.FencedInstanceID
		}
	}
	m := g.members[memberID]
	if m == nil {
		return nil, errcode.UnknownMemberID
	}
	if g.controls.TakeFence(g.id, m.id) {
		return nil, g.rejectFenced(m)
	}
	return m, errcode.None
}

// rebalanceTimeout returns the longest rebalance timeout of the members.
func (g *Group) rebalanceTimeout() (longest time.Duration) {
	for _, m := range g.order {
		longest = max(longest, m.rebalanceTimeout)
	}
	return longest
}
