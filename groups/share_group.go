package groups

import (
	"bytes"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/internal/records"
)

// shareAssignor is the name of Kafka's only assignor for share groups.
const shareAssignor = "simple"

// shareGroup is the membership of a share group (KIP-932). Partition leaders keep the state of its
// records; see package sharepartition.
type shareGroup struct {
	roster[*shareMember]
	metadataHash int64
	initialized  map[[16]byte]records.ShareTopic // only these partitions can be assigned
	checked      shareCheck                      // the last state in which no epoch was due
}

type shareCheck struct {
	version int64
	epoch   int32
}

type shareMember struct {
	memberBase
	attributes       records.ShareMember
	target, assigned []records.TopicPartitions
}

func newShareGroup(id string) *shareGroup {
	g := &shareGroup{}
	g.roster = newRoster[*shareMember](id, shareSchema, g)
	return g
}

func (s *Shard) shareGroup(id string) (*shareGroup, *apiError) {
	return groupAs[*shareGroup](s, id, "share")
}

func (*shareGroup) newMember() *shareMember { return &shareMember{} }

func (g *shareGroup) nextEpoch() Record { return g.epochRecord(g.groupEpoch+1, g.metadataHash) }

func (g *shareGroup) epochRecord(epoch int32, hash int64) Record {
	return g.record(records.TypeShareGroup, "", records.ShareGroup{Epoch: epoch, MetadataHash: hash}.Encode())
}

// topicsRecord stores the initialized partitions, without those of deleted topics.
func (g *shareGroup) topicsRecord(s *Shard, topics map[[16]byte]records.ShareTopic) Record {
	list := slices.SortedFunc(maps.Values(topics), func(a, b records.ShareTopic) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	list = slices.DeleteFunc(list, func(t records.ShareTopic) bool {
		_, exists := s.meta.TopicByID(t.ID)
		return !exists
	})
	return g.record(records.TypeShareTopics, "", records.ShareTopics(list).Encode())
}

func (g *shareGroup) applyValue(_ *Shard, typ int16, m *shareMember, value []byte) error {
	switch typ {
	case records.TypeShareGroup:
		return decodeOrZero(value, records.DecodeShareGroup, func(v records.ShareGroup) {
			g.groupEpoch, g.metadataHash = v.Epoch, v.MetadataHash
		})
	case records.TypeShareTopics:
		return decodeOrZero(value, records.DecodeShareTopics, func(v records.ShareTopics) {
			g.initialized, g.checked = map[[16]byte]records.ShareTopic{}, shareCheck{}
			for _, t := range v {
				g.initialized[t.ID] = t
			}
		})
	case records.TypeShareMember:
		return decodeOrZero(value, records.DecodeShareMember, func(v records.ShareMember) {
			m.attributes, m.clientID, m.clientHost = v, v.ClientID, v.ClientHost
		})
	case records.TypeShareTargetMember:
		return decodeOrZero(value, records.DecodeConsumerTargetMember, func(v records.ConsumerTargetMember) { m.target = v.Topics })
	}
	return decodeOrZero(value, records.DecodeShareCurrentMember, func(v records.ShareCurrentMember) {
		m.epoch, m.previous, m.assigned = v.Epoch, v.Previous, v.Assigned
	})
}

func (g *shareGroup) listing() listing {
	if g.empty() {
		return listing{"share", "share", "Empty"}
	}
	return listing{"share", "share", "Stable"}
}

// A share group has no committed offsets and never expires.

func (*shareGroup) subscribedTo(string) bool      { return false }
func (*shareGroup) expirationBase() (int64, bool) { return 0, false }
func (*shareGroup) validateOffsetDelete() int16   { return errGroupIDNotFound }

func (*shareGroup) validateCommit(*Shard, *group, commitRequest) int16 { return errGroupIDNotFound }

func (*shareGroup) validateFetch(*Shard, *group, int16, *string, int32) int16 { return errNone }

// topics returns the subscribed topics, sorted, as they would be if one member subscribed to names.
func (g *shareGroup) topics(member string, names []string) []string {
	all := slices.Clone(names)
	for id, m := range g.members {
		if id != member {
			all = append(all, m.attributes.Topics...)
		}
	}
	return uniqueSorted(all)
}

// assignable returns the initialized partitions of existing topics.
func (g *shareGroup) assignable(s *Shard) map[string][]int32 {
	out := map[string][]int32{}
	for id, t := range g.initialized {
		if _, exists := s.meta.TopicByID(id); exists {
			out[t.Name] = t.Partitions
		}
	}
	return out
}

// byName converts an assignment and omits deleted topics.
func (s *Shard) byName(list []records.TopicPartitions) map[string][]int32 {
	out := map[string][]int32{}
	for _, tp := range list {
		if t, ok := s.meta.TopicByID(tp.TopicID); ok {
			out[t.Name] = tp.Partitions
		}
	}
	return out
}

func (g *shareGroup) snapshot(s *Shard, _ *group) State {
	state, stale := g.state(g.listing().state, shareAssignor), g.staleCause(s) != ""
	for _, m := range g.ordered() {
		ms := g.memberState(&m.memberBase)
		ms.Subscribed, ms.Target, ms.Owned = slices.Clone(m.attributes.Topics), s.byName(m.target), s.byName(m.assigned)
		if stale || m.epoch != g.groupEpoch {
			ms.State = "Syncing"
		}
		state.Members = append(state.Members, ms)
	}
	return state
}

// IsShareGroup reports whether a share group has this ID.
func (s *Shard) IsShareGroup(id string) bool {
	_, ok := s.groups[id].typed().(*shareGroup)
	return ok
}

// SharePartitions returns the partitions that a share group has initialized, by topic. The caller
// must not modify the slices.
func (s *Shard) SharePartitions(id string) map[string][]int32 {
	if g, err := s.shareGroup(id); err == nil {
		return g.assignable(s)
	}
	return nil
}

// HasSharePartition reports whether SharePartitions lists a partition.
func (s *Shard) HasSharePartition(id string, topic [16]byte, partition int32) bool {
	g, ok := s.groups[id].typed().(*shareGroup)
	if _, exists := s.meta.TopicByID(topic); !ok || !exists {
		return false
	}
	_, ok = slices.BinarySearch(g.initialized[topic].Partitions, partition)
	return ok
}
