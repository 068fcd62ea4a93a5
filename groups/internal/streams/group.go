package streams

import (
	"slices"
	"strconv"

	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/roster"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// assignorName is the name of Kafka's assignor for streams groups.
const assignorName = "sticky"

// group is a group of Kafka Streams threads.
type group struct {
	roster.Roster[*member]
	stored   records.StreamsGroup // what the current group epoch is based on
	topology records.Topology
	// holders lists, by role, the members that have or are revoking each task.
	holders [2]map[Task][]*member

	// The remaining fields are not stored.
	resolved      *Layout // nil until needed
	resolvedAt    int64   // the metadata version of resolved
	resolvedHash  int64
	initialDelay  effects.Timer
	shutdownBy    string // the member that asked to shut the application down
	endpointEpoch int32
}

type member struct {
	roster.Member
	attributes records.StreamsMember
	target     Tasks
	current    Assignment
}

func (*group) NewMember() *member { return &member{} }

func (g *group) NextEpoch() model.Record { return g.nextEpochFor(g.stored) }

func (g *group) nextEpochFor(v records.StreamsGroup) model.Record {
	v.Epoch = g.GroupEpoch + 1
	return g.Record(records.TypeStreamsGroup, "", v.Encode())
}

func (g *group) ApplyValue(typ int16, m *member, value []byte) error {
	switch typ {
	case records.TypeStreamsGroup:
		return roster.DecodeOrZero(value, records.DecodeStreamsGroup, func(v records.StreamsGroup) { g.stored, g.GroupEpoch = v, v.Epoch })
	case records.TypeStreamsTopology:
		return roster.DecodeOrZero(value, records.DecodeTopology, func(v records.Topology) { g.topology, g.resolved = v, nil })
	case records.TypeStreamsMember:
		if value == nil {
			g.setCurrent(m, Assignment{})
		}
		if g.Empty() {
			g.shutdownBy = ""
			g.Ctx.Stop(&g.initialDelay)
		}
		return roster.DecodeOrZero(value, records.DecodeStreamsMember, func(v records.StreamsMember) {
			m.attributes, m.ClientID, m.ClientHost = v, v.ClientID, v.ClientHost
		})
	case records.TypeStreamsTargetMember:
		return roster.DecodeOrZero(value, records.DecodeStreamsTasks, func(v records.StreamsTasks) { m.target = FromRecord(v) })
	}
	return roster.DecodeOrZero(value, records.DecodeStreamsCurrentMember, func(v records.StreamsCurrentMember) {
		m.Epoch, m.PreviousEpoch = v.Epoch, v.Previous
		g.setCurrent(m, Assignment{
			Epoch: v.Epoch, Phase: Phase(v.State), Assigned: FromRecord(v.Assigned), Revoking: FromRecord(v.Revoking),
		})
	})
}

func (g *group) setCurrent(m *member, next Assignment) {
	for role, holders := range g.holders {
		for _, set := range []Set{m.current.Assigned[role], m.current.Revoking[role]} {
			for t := range set {
				if holders[t] = slices.DeleteFunc(holders[t], func(o *member) bool { return o == m }); len(holders[t]) == 0 {
					delete(holders, t)
				}
			}
		}
		for _, set := range []Set{next.Assigned[role], next.Revoking[role]} {
			for t := range set {
				holders[t] = append(holders[t], m)
			}
		}
	}
	m.current = next
}

// layout returns the topology resolved against the current topics.
func (g *group) layout() *Layout {
	if g.resolved == nil || g.resolvedAt != g.Ctx.Metadata.Version() {
		g.resolved = Resolve(g.topology, func(name string) int32 {
			t, _ := g.Ctx.Metadata.Topic(name)
			return t.Partitions
		})
		g.resolvedAt = g.Ctx.Metadata.Version()
		g.resolvedHash, _ = membership.HashTopics(g.Ctx.Metadata, sorted.Keys(g.resolved.Partitions))
	}
	return g.resolved
}

// basis returns what the group epoch should be based on. If it differs from stored, a new epoch is due.
func (g *group) basis() records.StreamsGroup {
	v := records.StreamsGroup{Epoch: g.GroupEpoch, ValidatedTopology: -1, Standbys: g.Ctx.Config.Streams.Standbys}
	if g.layout().Ready() {
		v.ValidatedTopology = g.topology.Epoch
	}
	v.MetadataHash = g.resolvedHash
	if g.Ctx.Config.GroupConfig != nil {
		if text, ok := g.Ctx.Config.GroupConfig(g.ID, "streams.num.standby.replicas"); ok {
			v.Standbys, _ = strconv.Atoi(text) // validated when it was set
		}
	}
	return v
}

func (g *group) Listing() directory.Listing {
	return directory.Listing{GroupType: "streams", ProtocolType: "streams", State: g.stateName()}
}

func (g *group) stateName() string {
	switch {
	case g.Empty():
		return "Empty"
	case g.stored.ValidatedTopology != g.topology.Epoch:
		return "NotReady"
	case g.AssignmentEpoch < g.GroupEpoch:
		return "Assigning"
	}
	for _, m := range g.Members {
		if m.Epoch != g.AssignmentEpoch || m.current.Phase != Stable {
			return "Reconciling"
		}
	}
	return "Stable"
}

func (g *group) Loaded() {
	g.Roster.Loaded()
	g.layout()
	for _, m := range g.Ordered() {
		g.timeRevocation(m)
	}
}
