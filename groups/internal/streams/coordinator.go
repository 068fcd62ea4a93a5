// Package streams implements streams groups (KIP-1071): StreamsGroupHeartbeat and
// StreamsGroupDescribe. The coordinator resolves the application's topology against the topics, and
// assigns its tasks.
//
// topology.go, layout.go, tasks.go, assign.go and reconcile.go hold the rules that need no group.
//
// Invariants, besides those of package roster:
//   - An active task has at most one owner. Another member gets it only after it has been revoked.
//   - The members of one process have each task at most once, whether active or standby.
//   - A group's topology never changes. A member with a different one is rejected, unless its
//     topology epoch is older. It then gets the status STALE_TOPOLOGY.
package streams

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/roster"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

var schema = &roster.Schema{
	Protocol: "streams", Config: func(c *model.Config) *model.ProtocolConfig { return &c.Streams },
	Group: records.TypeStreamsGroup, Target: records.TypeStreamsTarget, Topics: records.TypeStreamsTopology,
	Member: records.TypeStreamsMember, TargetMember: records.TypeStreamsTargetMember, Current: records.TypeStreamsCurrentMember,
}

// Coordinator handles the requests and records of a shard's streams groups.
type Coordinator struct{ *roster.Env }

// NewCoordinator returns the streams coordinator of a shard.
func NewCoordinator(env *roster.Env) *Coordinator { return &Coordinator{env} }

// Owns reports whether a record type belongs to streams groups.
func (*Coordinator) Owns(typ int16) bool { return schema.Has(typ) }

// Apply applies a record of such a type.
func (co *Coordinator) Apply(typ int16, r model.Record) {
	roster.Apply(co.Env, schema, typ, r, func(id string) *group { return newGroup(co, id) })
}

// newGroup is no method, so that importers of Coordinator do not compile the generic roster.
func newGroup(co *Coordinator, id string) *group {
	g := &group{holders: [2]map[Task][]*member{{}, {}}}
	g.Roster = roster.New[*member](co.Env, id, schema, g)
	return g
}

func find(co *Coordinator, id string) (*group, *effects.Error) {
	return roster.Find[*group](co.Env, schema, id)
}

// MissingTopics returns the internal topics that a group needs and that do not exist.
func (co *Coordinator) MissingTopics(id string) []kmsg.TopicInfo {
	if g, err := find(co, id); err == nil {
		return g.layout().Missing
	}
	return nil
}

// YieldToClassic deletes an empty streams group, but not its offsets, for a classic member. It returns
// the error for the JoinGroup request, also if the group is of another type.
func (co *Coordinator) YieldToClassic(id, memberID string) int16 {
	g, err := find(co, id)
	switch {
	case err != nil || !g.Empty():
		return errcode.InconsistentGroupProtocol
	case memberID != "":
		return errcode.UnknownMemberID
	}
	if err := co.Ctx.TryWrite(g.Tombstones()...); err != nil {
		return err.Code
	}
	return errcode.None
}
