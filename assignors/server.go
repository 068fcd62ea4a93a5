package assignors

import "slices"

// TopicID is a topic's 16-byte id, in the byte order of the wire.
type TopicID = [16]byte

// ServerAssignor computes the target assignment of a KIP-848 group. Users can register their own.
type ServerAssignor interface {
	// Name is what clients name in ServerAssignor and operators in group.consumer.assignors.
	Name() string
	// Assign returns the target of every member. It must not modify its input, but may return a
	// member's input map if it is unchanged. The built-in assignors' results share memory, so copy a
	// list before you modify it.
	Assign(in ServerInput) (map[string]Partitions, error)
}

// OrderedServerAssignor is the interface that the coordinator uses for the built-in assignors. It
// respects input order and avoids a map per member.
type OrderedServerAssignor interface {
	ServerAssignor
	// AssignOrdered is like Assign, but visits members and their previous targets in the given order.
	// That order decides which members get an extra partition and which partitions they keep. Member
	// IDs must be unique.
	//
	// It returns each member's nonempty shares, in Java's order of topic IDs. Retained partitions
	// come before new ones. A nil list means that the target is unchanged.
	AssignOrdered(in ServerInput) ([][]Share, error)
}

// Partitions are partition numbers, ascending, by topic id.
type Partitions map[TopicID][]int32

// Share is one topic's part of a target.
type Share struct {
	Topic      TopicID
	Partitions []int32
}

// Shares lists a target by topic id, without the topics of which it has no partition.
func (p Partitions) Shares() []Share {
	shares := make([]Share, 0, len(p))
	for id, ps := range p {
		if len(ps) > 0 {
			shares = append(shares, Share{id, ps})
		}
	}
	slices.SortFunc(shares, func(a, b Share) int { return compareTopicIDs(a.Topic, b.Topic) })
	return shares
}

// ServerInput is a group as the coordinator shows it to a ServerAssignor.
type ServerInput struct {
	Members []ServerMember
	// Homogeneous: every member subscribes to the same topics.
	Homogeneous bool
	// Topics describes every topic some member subscribes to; an id that is missing here is unknown.
	Topics map[TopicID]ServerTopic
}

// ServerMember is one member of a ServerInput.
type ServerMember struct {
	ID         string
	InstanceID *string // group.instance.id of a static member
	Rack       *string
	Topics     []TopicID  // subscribed topics that exist; members may share one slice
	Target     Partitions // the previous target, nil for a new member
}

// ServerTopic describes a topic to a ServerAssignor.
type ServerTopic struct {
	Name       string
	Partitions int32
	Racks      [][]string // racks of the replicas, by partition; nil when no broker has a rack
}
