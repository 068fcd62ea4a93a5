package groups

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/internal/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
)

// State is an immutable snapshot of a group of any protocol.
type State struct {
	ID       string
	Protocol string // "classic", "consumer", "share" or "streams"
	// Type is the classic protocol type ("consumer", "connect", ...; "" of a simple group). Otherwise it equals Protocol.
	Type  string
	State string // as Kafka names it: Empty, PreparingRebalance, CompletingRebalance, Stable, Assigning, Reconciling, NotReady
	// Epoch is the generation of a classic group, the group epoch of a consumer group.
	Epoch           int32
	AssignmentEpoch int32  // of a consumer group
	Assignor        string // classic: the chosen protocol ("range", ...); consumer: the server-side assignor
	Leader          string // member id; classic only
	Members         []MemberState
	// PendingMembers are the member ids that were given out by MEMBER_ID_REQUIRED and have not joined yet; classic only.
	PendingMembers []string
	// Offsets are the committed ones, by topic and partition; those of open transactions are not among them.
	Offsets []CommittedOffset
	// PendingOffsets are those of open transactions.
	PendingOffsets []CommittedOffset
	// HeldAt lists the held steps that block the group.
	HeldAt []Step
}

// MemberState is one member of a State.
type MemberState struct {
	ID string
	// ClientID is the ID of the member's current client. A Shard sets it to DescribedClientID, and
	// the broker corrects it.
	ClientID string
	// DescribedClientID is the client ID that DescribeGroups returns. For a static classic member,
	// Kafka keeps the ID of its first process.
	DescribedClientID string
	InstanceID        string // "" for a dynamic member
	Host              string // as Kafka shows it, "/127.0.0.1"
	// State is Stable, UnrevokedPartitions or UnreleasedPartitions in a consumer group, and Joined or
	// Joining in a classic group. In both, a classic member is Syncing between its JoinGroup response
	// and its assignment. A member of a share or streams group is Stable, or Syncing until it learns
	// of a change. A streams member can also be in UnrevokedTasks or UnreleasedTasks.
	State string
	// Protocol is the protocol the member uses. It differs from the group's only for a classic member
	// of a consumer group.
	Protocol string
	// Epoch is the classic generation or the KIP-848 member epoch. A member epoch lags the group's
	// until the member has revoked its partitions.
	Epoch int32
	// Subscribed lists the subscribed topic names. It is nil if they cannot be decoded.
	Subscribed      []string
	SubscribedRegex string
	// Target is the final assignment, Owned is the assignment sent to the member, and Revoking awaits
	// acknowledgement. For a classic member, Target equals Owned. They are nil in a classic group
	// whose protocol type is not "consumer". In a streams group they are the inputs of active tasks.
	Target, Owned, Revoking map[string][]int32
	// Assignment is a classic member's assignment as its leader wrote it.
	Assignment      []byte
	LastHeartbeat   time.Time // the last request that renewed the session, or when the coordinator took the member over
	SessionDeadline time.Time // zero while no session timer runs
	// ParkedIn names the waiting request: "join", "sync", "heartbeat" or "".
	ParkedIn string

	// ProcessID identifies the application instance of a streams member.
	ProcessID string
	// ActiveTasks and StandbyTasks are a streams member's tasks, such as "0_1".
	ActiveTasks, StandbyTasks []string
}

// CommittedOffset is one committed offset.
type CommittedOffset struct {
	Topic       string
	Partition   int32
	Offset      int64
	LeaderEpoch int32 // -1: none
	Metadata    string
	CommittedAt time.Time
	ProducerID  int64 // of the open transaction, for pending offsets; else -1
}

// HasMember reports whether a group has a member with this ID.
func (s *Shard) HasMember(id, member string) bool {
	t := s.groups[id].typed()
	return t != nil && t.hasMember(member)
}

// Epoch is a classic group's generation or a consumer group's epoch; ok is false when there is no such group.
func (s *Shard) Epoch(id string) (epoch int32, ok bool) {
	if g := s.groups[id]; g != nil {
		return g.epoch(), true
	}
	return 0, false
}

// Committed is a group's committed offset of a partition, without the whole State.
func (s *Shard) Committed(id, topic string, partition int32) (offset int64, ok bool) {
	if g := s.groups[id]; g != nil {
		var v offsetstore.Entry
		v, ok = g.offsets.Committed.Get(offsetstore.TopicPartition{Topic: topic, Partition: partition})
		return v.Offset, ok
	}
	return 0, false
}

// State returns a snapshot of a group. ok is false if it does not exist.
func (s *Shard) State(id string) (state State, ok bool) {
	g := s.groups[id]
	if g == nil {
		return State{}, false
	}
	if t := g.typed(); t != nil {
		state = t.snapshot(s, g)
	}
	state.ID = id
	state.Offsets, state.PendingOffsets = listOffsets(&g.offsets)
	for step, h := range s.steps[id] {
		if h.resume != nil {
			state.HeldAt = append(state.HeldAt, step)
		}
	}
	slices.Sort(state.HeldAt)
	return state, true
}

// classicState is State for a classic group.
func (s *Shard) classicState(g *group) State {
	c := g.classic
	state := State{
		Protocol: "classic", Type: c.protocolType, State: string(c.state), Epoch: c.generation,
		Assignor: text(c.protocol), Leader: c.leader,
	}
	for _, m := range c.order {
		state.Members = append(state.Members, c.memberState(m))
	}
	for id := range c.pending {
		state.PendingMembers = append(state.PendingMembers, id)
	}
	slices.Sort(state.PendingMembers)
	return state
}

func (c *classicGroup) memberState(m *classicMember) MemberState {
	ms := MemberState{
		ID: m.id, ClientID: m.clientID, DescribedClientID: m.clientID, InstanceID: text(m.instanceID), Host: m.clientHost,
		State: "Joined", Protocol: "classic", Epoch: c.generation,
		Assignment: m.assignment, LastHeartbeat: m.lastBeat,
	}
	if m.session.Running() {
		ms.SessionDeadline = m.session.At()
	}
	switch {
	case m.join != nil:
		ms.ParkedIn, ms.State = "join", "Joining"
	case m.sync != nil:
		ms.ParkedIn, ms.State = "sync", "Syncing"
	case m.beat != nil:
		ms.ParkedIn = "heartbeat"
	}
	if m.uninformed && m.join == nil && c.state != classicPreparing {
		ms.State = "Syncing" // even where the leader's assignment is stored: the member has not asked for its own
	}
	if c.protocolType == consumerProtocolType {
		c.showPartitions(&ms, m)
	}
	return ms
}

// showPartitions reads what a consumer has written, and was written, about topics and partitions.
func (c *classicGroup) showPartitions(ms *MemberState, m *classicMember) {
	ms.Owned, _ = subscription.AssignedPartitions(m.assignment)
	ms.Target = ms.Owned
	metadata := m.metadata(c.protocol)
	if c.protocol == nil && len(m.protocols) > 0 {
		metadata = m.protocols[0].metadata
	}
	if topics, err := subscription.Topics(metadata); err == nil {
		slices.Sort(topics)
		ms.Subscribed = topics
	}
	if !m.loses {
		return
	}
	for topic, partitions := range subscription.OwnedPartitions(metadata) {
		for _, p := range partitions {
			if !slices.Contains(ms.Owned[topic], p) {
				if ms.Revoking == nil {
					ms.Revoking = make(map[string][]int32)
				}
				ms.Revoking[topic] = append(ms.Revoking[topic], p)
			}
		}
	}
}

// consumerState is the group as State shows it.
func (s *Shard) consumerState(group *group) State {
	g := group.consumer
	state := State{
		Protocol: "consumer", Type: "consumer", State: g.stateName(),
		Epoch: g.groupEpoch, AssignmentEpoch: g.assignmentEpoch,
	}
	if a := s.chosenAssignor(g); a != nil {
		state.Assignor = a.Name()
	}
	for _, id := range g.order {
		m := g.members[id]
		ms := MemberState{
			ID: id, ClientID: m.clientID, DescribedClientID: m.clientID, InstanceID: m.instance(), Host: m.clientHost,
			State: m.State.Name(), Protocol: "consumer", Epoch: m.Epoch,
			Subscribed: slices.Clone(m.names), SubscribedRegex: m.regex,
			Target: s.named(reconcile.OwnershipOf(g.target[id], 0)), Owned: s.named(m.Assigned), Revoking: s.named(m.Pending),
			LastHeartbeat: m.lastBeat,
		}
		if m.usesClassic() {
			ms.Protocol = "classic"
		}
		if m.sync.Running() {
			ms.State = "Syncing" // it has joined again and does not know yet what it owns
		}
		if m.session.Running() {
			ms.SessionDeadline = m.session.At()
		}
		if m.held != nil {
			ms.ParkedIn = "heartbeat"
		}
		state.Members = append(state.Members, ms)
	}
	return state
}
