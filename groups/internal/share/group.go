package share

import (
	"bytes"
	"slices"

	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/internal/roster"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// assignorName is the name of Kafka's only assignor for share groups.
const assignorName = "simple"

// group is the membership of a share group.
type group struct {
	roster.Roster[*member]
	metadataHash int64
	initialized  map[[16]byte]records.ShareTopic // only these partitions can be assigned
	checked      checkpoint                      // the last state in which no epoch was due
}

// checkpoint identifies a state by its metadata version and group epoch.
type checkpoint struct {
	version int64
	epoch   int32
}

type member struct {
	roster.Member
	attributes       records.ShareMember
	target, assigned []records.TopicPartitions
}

func (*group) NewMember() *member { return &member{} }

func (g *group) NextEpoch() model.Record { return g.epochRecord(g.GroupEpoch+1, g.metadataHash) }

func (g *group) epochRecord(epoch int32, hash int64) model.Record {
	return g.Record(records.TypeShareGroup, "", records.ShareGroup{Epoch: epoch, MetadataHash: hash}.Encode())
}

// topicsRecord stores the initialized partitions, without those of deleted topics.
func (g *group) topicsRecord(topics map[[16]byte]records.ShareTopic) model.Record {
	list := sorted.ValuesFunc(topics, func(a, b records.ShareTopic) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	list = slices.DeleteFunc(list, func(t records.ShareTopic) bool {
		_, exists := g.Ctx.Metadata.TopicByID(t.ID)
		return !exists
	})
	return g.Record(records.TypeShareTopics, "", records.ShareTopics(list).Encode())
}

func (g *group) ApplyValue(typ int16, m *member, value []byte) error {
	switch typ {
	case records.TypeShareGroup:
		return roster.DecodeOrZero(value, records.DecodeShareGroup, func(v records.ShareGroup) {
			g.GroupEpoch, g.metadataHash = v.Epoch, v.MetadataHash
		})
	case records.TypeShareTopics:
		return roster.DecodeOrZero(value, records.DecodeShareTopics, func(v records.ShareTopics) {
			g.initialized, g.checked = map[[16]byte]records.ShareTopic{}, checkpoint{}
			for _, t := range v {
				g.initialized[t.ID] = t
			}
		})
	case records.TypeShareMember:
		return roster.DecodeOrZero(value, records.DecodeShareMember, func(v records.ShareMember) {
			m.attributes, m.ClientID, m.ClientHost = v, v.ClientID, v.ClientHost
		})
	case records.TypeShareTargetMember:
		return roster.DecodeOrZero(value, records.DecodeConsumerTargetMember, func(v records.ConsumerTargetMember) { m.target = v.Topics })
	}
	return roster.DecodeOrZero(value, records.DecodeShareCurrentMember, func(v records.ShareCurrentMember) {
		m.Epoch, m.PreviousEpoch, m.assigned = v.Epoch, v.Previous, v.Assigned
	})
}

func (g *group) Listing() directory.Listing {
	if g.Empty() {
		return directory.Listing{GroupType: "share", ProtocolType: "share", State: "Empty"}
	}
	return directory.Listing{GroupType: "share", ProtocolType: "share", State: "Stable"}
}

// A share group has no committed offsets and never expires.

func (*group) SubscribedTo(string) bool      { return false }
func (*group) ExpirationBase() (int64, bool) { return 0, false }
func (*group) ValidateOffsetDelete() int16   { return errcode.GroupIDNotFound }

func (*group) ValidateCommit(directory.Commit) int16 { return errcode.GroupIDNotFound }

func (*group) ValidateFetch(int16, *string, int32) int16 { return errcode.None }

// topics returns the subscribed topics, sorted, as they would be after one member has changed its
// subscription.
func (g *group) topics(memberID string, subscribed []string) []string {
	all := slices.Clone(subscribed)
	for id, m := range g.Members {
		if id != memberID {
			all = append(all, m.attributes.Topics...)
		}
	}
	return names.SortedSet(all)
}

// assignable returns the initialized partitions of existing topics.
func (g *group) assignable() map[string][]int32 {
	out := map[string][]int32{}
	for id, t := range g.initialized {
		if _, exists := g.Ctx.Metadata.TopicByID(id); exists {
			out[t.Name] = t.Partitions
		}
	}
	return out
}

// byName converts an assignment and omits deleted topics.
func (g *group) byName(list []records.TopicPartitions) map[string][]int32 {
	out := map[string][]int32{}
	for _, tp := range list {
		if t, ok := g.Ctx.Metadata.TopicByID(tp.TopicID); ok {
			out[t.Name] = tp.Partitions
		}
	}
	return out
}

func (g *group) Snapshot() model.State {
	state, stale := g.State(g.Listing().State, assignorName), g.checkTopics() != ""
	for _, m := range g.Ordered() {
		ms := g.MemberState(m)
		ms.Subscribed, ms.Target, ms.Owned = slices.Clone(m.attributes.Topics), g.byName(m.target), g.byName(m.assigned)
		if stale || m.Epoch != g.GroupEpoch {
			ms.State = "Syncing"
		}
		state.Members = append(state.Members, ms)
	}
	return state
}
