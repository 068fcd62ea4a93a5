package records

import "github.com/twmb/franz-go/pkg/kmsg"

// The value of TypeStreamsTopology has the same fields as the topology in a heartbeat.
type (
	Topology    = kmsg.StreamsGroupHeartbeatRequestTopology
	Subtopology = kmsg.StreamsGroupHeartbeatRequestTopologySubtopology
	Copartition = kmsg.StreamsGroupHeartbeatRequestTopologySubtopologyCopartitionGroup
)

// EncodeTopology returns a value of TypeStreamsTopology.
func EncodeTopology(v Topology) []byte {
	return encode(func(w *writer) {
		w.int32(v.Epoch)
		writeList(w, v.Subtopologies, func(s Subtopology) {
			w.string(s.SubtopologyID)
			w.strings(s.SourceTopics)
			w.strings(s.SourceTopicRegex)
			writeList(w, s.StateChangelogTopics, w.topicInfo)
			w.strings(s.RepartitionSinkTopics)
			writeList(w, s.RepartitionSourceTopics, w.topicInfo)
			writeList(w, s.CopartitionGroups, func(c Copartition) {
				w.int16s(c.SourceTopics)
				w.int16s(c.SourceTopicRegex)
				w.int16s(c.RepartitionSourceTopics)
			})
		})
	})
}

// DecodeTopology reads a value of TypeStreamsTopology.
func DecodeTopology(b []byte) (Topology, error) {
	return decode(b, "a topology", func(r *reader) Topology {
		return Topology{Epoch: r.int32(), Subtopologies: readList(r, r.subtopology)}
	})
}

func (r *reader) subtopology() Subtopology {
	return Subtopology{
		SubtopologyID: r.string(), SourceTopics: r.strings(), SourceTopicRegex: r.strings(),
		StateChangelogTopics:  readList(r, r.topicInfo),
		RepartitionSinkTopics: r.strings(), RepartitionSourceTopics: readList(r, r.topicInfo),
		CopartitionGroups: readList(r, func() Copartition {
			return Copartition{SourceTopics: r.int16s(), SourceTopicRegex: r.int16s(), RepartitionSourceTopics: r.int16s()}
		}),
	}
}

func (w *writer) topicInfo(t kmsg.TopicInfo) {
	w.string(t.Topic)
	w.int32(t.NumPartitions)
	w.int16(t.ReplicationFactor)
	writeList(w, t.Configs, func(c kmsg.TopicInfoConfig) {
		w.string(c.Key)
		w.string(c.Value)
	})
}

func (r *reader) topicInfo() kmsg.TopicInfo {
	return kmsg.TopicInfo{
		Topic: r.string(), NumPartitions: r.int32(), ReplicationFactor: r.int16(),
		Configs: readList(r, func() kmsg.TopicInfoConfig { return kmsg.TopicInfoConfig{Key: r.string(), Value: r.string()} }),
	}
}

func (w *writer) int16s(list []int16) {
	w.count(len(list))
	for _, n := range list {
		w.int16(n)
	}
}

func (r *reader) int16s() (list []int16) {
	for range r.count(2) {
		list = append(list, r.int16())
	}
	return list
}
