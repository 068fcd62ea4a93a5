package groups

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/streams"
	"github.com/fakekafka/fakekafka/internal/records"
)

// streamsTaskAssignor is the name of Kafka's assignor for streams groups.
const streamsTaskAssignor = "sticky"

// streamsGroup is a group of Kafka Streams threads (KIP-1071).
type streamsGroup struct {
	roster[*streamsMember]
	stored   records.StreamsGroup // what the current group epoch is based on
	topology records.Topology
	// holders lists, by role, the members that have or are revoking each task.
	holders [2]map[streams.Task][]*streamsMember

	// The remaining fields are not stored.
	resolved      *streams.Layout // nil until needed
	resolvedAt    int64           // the metadata version of resolved
	resolvedHash  int64
	initialDelay  timer
	shutdownBy    string // the member that asked to shut the application down
	endpointEpoch int32
}

type streamsMember struct {
	memberBase
	attributes records.StreamsMember
	target     streams.Tasks
	current    streams.Assignment
}

func newStreamsGroup(id string) *streamsGroup {
	g := &streamsGroup{holders: [2]map[streams.Task][]*streamsMember{{}, {}}}
	g.roster = newRoster[*streamsMember](id, streamsSchema, g)
	return g
}

func (s *Shard) streamsGroup(id string) (*streamsGroup, *apiError) {
	return groupAs[*streamsGroup](s, id, "streams")
}

func (*streamsGroup) newMember() *streamsMember { return &streamsMember{} }

func (g *streamsGroup) nextEpoch() Record { return g.nextEpochFor(g.stored) }

func (g *streamsGroup) nextEpochFor(v records.StreamsGroup) Record {
	v.Epoch = g.groupEpoch + 1
	return g.record(records.TypeStreamsGroup, "", v.Encode())
}

func (g *streamsGroup) applyValue(s *Shard, typ int16, m *streamsMember, value []byte) error {
	switch typ {
	case records.TypeStreamsGroup:
		return decodeOrZero(value, records.DecodeStreamsGroup, func(v records.StreamsGroup) { g.stored, g.groupEpoch = v, v.Epoch })
	case records.TypeStreamsTopology:
		return decodeOrZero(value, records.DecodeTopology, func(v records.Topology) { g.topology, g.resolved = v, nil })
	case records.TypeStreamsMember:
		if value == nil {
			g.setCurrent(m, streams.Assignment{})
		}
		if g.empty() {
			g.shutdownBy = ""
			s.stopTimer(&g.initialDelay)
		}
		return decodeOrZero(value, records.DecodeStreamsMember, func(v records.StreamsMember) {
			m.attributes, m.clientID, m.clientHost = v, v.ClientID, v.ClientHost
		})
	case records.TypeStreamsTargetMember:
		return decodeOrZero(value, records.DecodeStreamsTasks, func(v records.StreamsTasks) { m.target = streams.FromRecord(v) })
	}
	return decodeOrZero(value, records.DecodeStreamsCurrentMember, func(v records.StreamsCurrentMember) {
		m.epoch, m.previous = v.Epoch, v.Previous
		g.setCurrent(m, streams.Assignment{
			Epoch: v.Epoch, Phase: streams.Phase(v.State), Assigned: streams.FromRecord(v.Assigned), Revoking: streams.FromRecord(v.Revoking),
		})
	})
}

func (g *streamsGroup) setCurrent(m *streamsMember, next streams.Assignment) {
	for role, holders := range g.holders {
		for _, set := range []streams.Set{m.current.Assigned[role], m.current.Revoking[role]} {
			for t := range set {
				if holders[t] = slices.DeleteFunc(holders[t], func(o *streamsMember) bool { return o == m }); len(holders[t]) == 0 {
					delete(holders, t)
				}
			}
		}
		for _, set := range []streams.Set{next.Assigned[role], next.Revoking[role]} {
			for t := range set {
				holders[t] = append(holders[t], m)
			}
		}
	}
	m.current = next
}

// layout returns the topology resolved against the current topics.
func (g *streamsGroup) layout(s *Shard) *streams.Layout {
	if g.resolved == nil || g.resolvedAt != s.meta.Version() {
		g.resolved = streams.Resolve(g.topology, func(name string) int32 {
			t, _ := s.meta.Topic(name)
			return t.Partitions
		})
		g.resolvedAt, g.resolvedHash = s.meta.Version(), s.hashOfTopics(sortedNames(g.resolved.Partitions))
	}
	return g.resolved
}

// basis returns what the group epoch should be based on. If it differs from stored, a new epoch is due.
func (g *streamsGroup) basis(s *Shard) records.StreamsGroup {
	v := records.StreamsGroup{Epoch: g.groupEpoch, ValidatedTopology: -1, Standbys: s.cfg.Streams.Standbys}
	if g.layout(s).Ready() {
		v.ValidatedTopology = g.topology.Epoch
	}
	v.MetadataHash = g.resolvedHash
	if s.cfg.GroupConfig != nil {
		if text, ok := s.cfg.GroupConfig(g.id, "streams.num.standby.replicas"); ok {
			v.Standbys, _ = strconv.Atoi(text) // validated when it was set
		}
	}
	return v
}

func (g *streamsGroup) listing() listing { return listing{"streams", "streams", g.stateName()} }

func (g *streamsGroup) stateName() string {
	switch {
	case g.empty():
		return "Empty"
	case g.stored.ValidatedTopology != g.topology.Epoch:
		return "NotReady"
	case g.assignmentEpoch < g.groupEpoch:
		return "Assigning"
	}
	for _, m := range g.members {
		if m.epoch != g.assignmentEpoch || m.current.Phase != streams.Stable {
			return "Reconciling"
		}
	}
	return "Stable"
}

func (g *streamsGroup) loaded(s *Shard, container *group) {
	g.roster.loaded(s, container)
	g.layout(s)
	for _, m := range g.ordered() {
		g.timeRevocation(s, m)
	}
}

// MissingTopics returns the internal topics that a streams group needs. The driver creates them.
func (s *Shard) MissingTopics(id string) []kmsg.TopicInfo {
	if g, err := s.streamsGroup(id); err == nil {
		return g.layout(s).Missing
	}
	return nil
}

// yieldToClassic deletes an empty streams group, but not its offsets, for a classic member. It
// returns the error for the JoinGroup request.
func (s *Shard) yieldToClassic(id, member string) int16 {
	g, err := s.streamsGroup(id)
	switch {
	case err != nil || !g.empty():
		return errInconsistentGroupProtocol
	case member != "":
		return errUnknownMemberID
	}
	if err := s.store(g.tombstones(s, nil)...); err != nil {
		return err.code
	}
	return errNone
}
