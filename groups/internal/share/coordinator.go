// Package share implements the membership of share groups (KIP-932): ShareGroupHeartbeat,
// ShareGroupDescribe, and the coordinator's part in altering and deleting their offsets. Partition
// leaders keep the state of the records; see package sharepartition.
//
// Invariants, besides those of package roster:
//   - Only initialized partitions are assigned.
//   - Members may share a partition, so a member gets its target at once and never waits for another.
//   - A share group has no committed offsets and never expires.
package share

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/roster"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

var schema = &roster.Schema{
	Protocol: "share", Config: func(c *model.Config) *model.ProtocolConfig { return &c.Share },
	Group: records.TypeShareGroup, Target: records.TypeShareTarget, Topics: records.TypeShareTopics,
	Member: records.TypeShareMember, TargetMember: records.TypeShareTargetMember, Current: records.TypeShareCurrentMember,
}

// Coordinator handles the requests and records of a shard's share groups.
type Coordinator struct{ *roster.Env }

// NewCoordinator returns the share coordinator of a shard.
func NewCoordinator(env *roster.Env) *Coordinator { return &Coordinator{env} }

// Owns reports whether a record type belongs to share groups.
func (*Coordinator) Owns(typ int16) bool { return schema.Has(typ) }

// Apply applies a record of such a type.
func (co *Coordinator) Apply(typ int16, r model.Record) {
	roster.Apply(co.Env, schema, typ, r, func(id string) *group { return newGroup(co, id) })
}

// newGroup is no method, so that importers of Coordinator do not compile the generic roster.
func newGroup(co *Coordinator, id string) *group {
	g := &group{}
	g.Roster = roster.New[*member](co.Env, id, schema, g)
	return g
}

func find(co *Coordinator, id string) (*group, *effects.Error) {
	return roster.Find[*group](co.Env, schema, id)
}

// HasGroup reports whether a share group has this ID. Inlining it would take the generic roster
// into importers.
//
//go:noinline
func (co *Coordinator) HasGroup(id string) bool {
	_, ok := co.Groups.Group(id).(*group)
	return ok
}

// Partitions returns the partitions that a group has initialized, by topic.
func (co *Coordinator) Partitions(id string) map[string][]int32 {
	if g, ok := co.Groups.Group(id).(*group); ok {
		return g.assignable()
	}
	return nil
}

// HasPartition reports whether Partitions lists a partition.
func (co *Coordinator) HasPartition(id string, topic [16]byte, partition int32) bool {
	g, ok := co.Groups.Group(id).(*group)
	if _, exists := co.Ctx.Metadata.TopicByID(topic); !ok || !exists {
		return false
	}
	_, ok = slices.BinarySearch(g.initialized[topic].Partitions, partition)
	return ok
}
