// Package ownership is the model of which client owns which partition of a consumer group. Double
// owners, moves, interruptions and the revocations in a group's history all derive from it.
//
// # Terms
//
//   - A member is one entry in the group's membership. A static member, which has an instance ID,
//     stays the same member when its process restarts and its member ID changes.
//   - A [Client] is one incarnation of a member: the consumer that currently sends its requests. It
//     is classic if it uses JoinGroup and SyncGroup, which it can also do in a KIP-848 group.
//   - A client holds a partition from the time it acquires it until it releases it. A [Holding] is
//     that period. Two holdings of one partition at the same time are a double owner.
//   - A partition is reserved for a static member between the end of one of its clients and the
//     first assignment of the next. Nobody holds it then.
//   - A partition's owner is the member that acquired it last, or for which it is reserved.
//   - An [Interruption] is a period in which a partition that once had an owner has none.
//   - A client's position is the offset that it fetches next. It looks up its position at the start
//     of each holding, so the ledger checks each holding for skipped records.
//   - A run is one computation of the assignment, by the coordinator or by a classic group's leader.
//   - A group settles when the coordinator reports it stable or empty, and every classic client has
//     received its assignment and has nothing left to revoke.
//   - A comparison has each partition's owner before a rebalance and now. It begins when a settled
//     group starts to rebalance, and can span several runs before the group settles again.
//   - A [Move] is a partition that has left a member during the latest comparison, if that member
//     is still in the group.
//   - A pool is the set of all partitions whose topics have the same subscribers.
//   - The history is the list of events that Group.History of package fakekafka returns.
//
// # Rules
//
// A client acquires a partition with the response that assigns it. It releases the partition when
// one of these happens:
//
//   - it acknowledges a revocation (KIP-848), or sends a JoinGroup request without it (classic);
//   - its member leaves or is removed;
//   - its process is replaced, or leaves as a static member that intends to return;
//   - it has stopped as a static classic member, and a rebalance has taken the partition from it;
//   - the topic is deleted.
//
// If a load undoes the removal of a member whose client has kept its partitions, its holdings continue.
//
// A cooperative assignment that gives away a partition which a member has just claimed is a double
// owner, even if that member releases it before the other acquires it.
//
// Partitions belong to a topic ID, so a recreated topic has no history. A classic client knows only
// names. It therefore acquires the partitions of a new topic whose name it still holds.
//
// If a static member's next client acquires the reserved partitions, they were neither moved nor
// interrupted.
//
// A share group uses only the rules for members and topics; see [NewShareGroup].
//
// The package has no goroutine, lock or clock.
package ownership

import (
	"cmp"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
)

// TopicPartition identifies a partition of the topic that has the name now.
type TopicPartition struct {
	Topic     string
	Partition int32
}

// Compare orders partitions by topic and index.
func (a TopicPartition) Compare(b TopicPartition) int {
	return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}

// TopicID identifies a topic. The zero value stands for a name that no topic has.
type TopicID [16]byte

// Stamp orders fetches relative to acquisitions. Neither field is enough alone: time stands still
// in a synctest bubble, and a delayed request reads the sequence number late.
type Stamp struct {
	Seq  uint64 // a counter that each call of Observer.Stamp increments
	Wall int64  // wall-clock time in Unix nanoseconds
}

// Before reports whether s is certainly earlier than o.
func (s Stamp) Before(o Stamp) bool { return s.Seq < o.Seq || s.Wall < o.Wall }

// Sender describes the client whose request caused an event.
type Sender struct {
	Classic bool // it uses JoinGroup and SyncGroup
	Origin  any  // opaque to this package; it becomes Client.Origin
}

// Client is one incarnation of a member. It is immutable.
type Client struct {
	Member   string // the member ID
	ClientID string
	Origin   any // the caller's data about its connection; nil for a scripted or restored member
}

// Holding is one period in which a client holds a partition and keeps its position in it.
type Holding struct {
	*Client
	Since  Stamp
	member *member
	rival  *member // an assignment has given it the partition, and that was reported as a double owner
}

// Name returns the instance ID, client ID or member ID of the holder.
func (h *Holding) Name() string { return h.member.name() }

// Env connects a Group to the cluster.
type Env interface {
	// Topic returns the ID and the number of partitions of the topic that has the name now.
	Topic(name string) (id TopicID, partitions int32)
	// MetadataVersion grows with every change of a topic.
	MetadataVersion() int64
	// HasMember reports whether the coordinator knows a member.
	HasMember(group, member string) bool
	// HasClient reports whether a member's client is known. After a load, a removed member has one only
	// if that client still runs and has got no error for the removal.
	HasClient(group, member string) bool
	// AwaitsRevocation reports whether a classic member claims partitions that it must give up.
	AwaitsRevocation(group string) bool
	// Plan returns the stored assignment of a classic group's leader, by member ID and topic.
	Plan(group string) map[string]map[string][]int32
	// IsAbsent reports whether the client of a static classic member has stopped.
	IsAbsent(group, member, instance string) bool
	// Record adds an event to the group's history.
	Record(e *model.Event)
	// Show makes a name that a client chose safe to print.
	Show(name string) string
}

// Observer is notified of a Group's changes. The ledger implements it.
type Observer interface {
	// Stamp returns a stamp that is later than all earlier ones.
	Stamp() Stamp
	// OwnerChanged reports that [Group.Owner] may have changed because of an event of this kind.
	OwnerChanged(tp TopicPartition, cause model.EventKind)
	// DoubleOwner reports that a client acquired a partition that another one held.
	DoubleOwner(at time.Time, clientID, text string)
}
