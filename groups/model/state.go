package model

import "time"

// State is an immutable snapshot of a group of any protocol.
type State struct {
	ID       string
	Protocol string // "classic", "consumer", "share" or "streams"
	// Type is the protocol type of a classic group, such as "consumer" or "connect". It is "" for a
	// group that only commits offsets. For other groups it equals Protocol.
	Type string
	// State is Kafka's name: Empty, PreparingRebalance, CompletingRebalance, Stable, Assigning,
	// Reconciling or NotReady.
	State string
	// Epoch is the generation of a classic group, or the group epoch of any other.
	Epoch           int32
	AssignmentEpoch int32  // the epoch of the target assignment; not set for classic groups
	Assignor        string // the chosen classic protocol, such as "range", or the server-side assignor
	Leader          string // the member ID of a classic group's leader
	Members         []MemberState
	// PendingMembers lists the IDs that a classic group has returned with MEMBER_ID_REQUIRED and
	// that have not joined yet.
	PendingMembers []string
	// Offsets lists the committed offsets, sorted by topic and partition.
	Offsets []CommittedOffset
	// PendingOffsets lists the offsets of open transactions.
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
	// Kafka keeps the ID of its first process. For a member of a supervised process, it is the ID
	// that the client has sent, and ClientID is the name of the process.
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
	LastHeartbeat   time.Time // when a request last renewed the session, or the group was loaded
	SessionDeadline time.Time // zero while no session timer runs
	// ParkedIn names the waiting request: "join", "sync" or "".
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
	LeaderEpoch int32 // -1 if the commit had none
	Metadata    string
	CommittedAt time.Time
	ProducerID  int64 // the producer of a pending offset, or -1
}
