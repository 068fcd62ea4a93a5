package offsets

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// Fetch handles OffsetFetch (key 9). Before version 8, a request names one group. A group or topic
// that does not exist is not an error; it has no offsets.
func (m *Manager) Fetch(c model.Command, req *kmsg.OffsetFetchRequest) {
	resp := req.ResponseKind().(*kmsg.OffsetFetchResponse)
	if req.Version >= 8 {
		for _, g := range req.Groups {
			resp.Groups = append(resp.Groups, m.fetchGroup(g, req.Version, req.RequireStable))
		}
		m.ctx.Reply(c.Ticket, resp)
		return
	}
	group := kmsg.NewOffsetFetchRequestGroup()
	group.Group = req.Group
	if req.Topics != nil {
		group.Topics = make([]kmsg.OffsetFetchRequestGroupTopic, 0, len(req.Topics))
	}
	for _, t := range req.Topics {
		group.Topics = append(group.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: t.Topic, Partitions: t.Partitions})
	}
	for _, t := range m.fetchGroup(group, req.Version, req.RequireStable).Topics {
		topic := kmsg.OffsetFetchResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseTopicPartition(p))
		}
		resp.Topics = append(resp.Topics, topic)
	}
	m.ctx.Reply(c.Ticket, resp)
}

// fetch reads the offsets of one group.
type fetch struct {
	store         offsetstore.Store
	meta          model.Metadata
	byTopicID     bool // from version 10 on
	requireStable bool
}

// fetchGroup returns a group's offsets for the requested topics, or all if Topics is null.
func (m *Manager) fetchGroup(req kmsg.OffsetFetchRequestGroup, version int16, requireStable bool) kmsg.OffsetFetchResponseGroup {
	out := kmsg.OffsetFetchResponseGroup{Group: req.Group}
	f := fetch{meta: m.ctx.Metadata, byTopicID: version >= 10, requireStable: requireStable}
	e := m.groups.Entry(req.Group)
	if requireStable { // Kafka handles such a request like a write
		e = m.groups.ForWrite(req.Group)
	}
	if e != nil && e.Group != nil {
		if out.ErrorCode = e.Group.ValidateFetch(version, req.MemberID, req.MemberEpoch); out.ErrorCode != errcode.None {
			return out
		}
		f.store = e.Offsets
	}
	if req.Topics == nil {
		out.Topics = f.all()
	} else {
		out.Topics = f.topics(req.Topics)
	}
	return out
}

// topics returns the requested topics. Those with an unknown ID come last.
func (f *fetch) topics(requested []kmsg.OffsetFetchRequestGroupTopic) []kmsg.OffsetFetchResponseGroupTopic {
	var known, unknown []kmsg.OffsetFetchResponseGroupTopic
	for _, t := range requested {
		out := kmsg.OffsetFetchResponseGroupTopic{Topic: t.Topic, TopicID: t.TopicID}
		topic, exists := model.Topic{Name: t.Topic}, true
		if f.byTopicID {
			topic, exists = f.meta.TopicByID(t.TopicID)
		}
		if !exists {
			for _, p := range t.Partitions {
				out.Partitions = append(out.Partitions, noOffset(p, errcode.UnknownTopicID))
			}
			unknown = append(unknown, out)
			continue
		}
		for _, p := range t.Partitions {
			out.Partitions = append(out.Partitions, f.partition(offsetstore.TopicPartition{Topic: topic.Name, Partition: p}, t.TopicID))
		}
		known = append(known, out)
	}
	return append(known, unknown...)
}

// all returns every committed offset. A response by topic ID omits topics that do not exist.
func (f *fetch) all() []kmsg.OffsetFetchResponseGroupTopic {
	topics := []kmsg.OffsetFetchResponseGroupTopic{}
	for tp := range f.store.Committed.All() {
		var id assignors.TopicID
		if f.byTopicID {
			topic, ok := f.meta.Topic(tp.Topic)
			if !ok {
				continue
			}
			id = topic.ID
		}
		if len(topics) == 0 || topics[len(topics)-1].Topic != tp.Topic {
			topics = append(topics, kmsg.OffsetFetchResponseGroupTopic{Topic: tp.Topic, TopicID: id})
		}
		t := &topics[len(topics)-1]
		t.Partitions = append(t.Partitions, f.partition(tp, id))
	}
	return topics
}

// partition returns one offset. With requireStable, an offset that an open transaction may change is
// an error. A request by topic ID does not get the offsets of an earlier topic with the same name.
func (f *fetch) partition(tp offsetstore.TopicPartition, id assignors.TopicID) kmsg.OffsetFetchResponseGroupTopicPartition {
	if f.requireStable && f.store.IsPending(tp) {
		return noOffset(tp.Partition, errcode.UnstableOffsetCommit)
	}
	v, ok := f.store.Committed.Get(tp)
	if !ok || f.byTopicID && !belongsTo(v, id) {
		return noOffset(tp.Partition, errcode.None)
	}
	return kmsg.OffsetFetchResponseGroupTopicPartition{
		Partition: tp.Partition, Offset: v.Offset, LeaderEpoch: v.LeaderEpoch, Metadata: kmsg.StringPtr(v.Metadata),
	}
}

// belongsTo reports whether an offset was committed for this topic ID, or without any.
func belongsTo(v offsetstore.Entry, id assignors.TopicID) bool {
	return v.TopicID == id || v.TopicID == assignors.TopicID{}
}

func noOffset(partition int32, code int16) kmsg.OffsetFetchResponseGroupTopicPartition {
	return kmsg.OffsetFetchResponseGroupTopicPartition{
		Partition: partition, Offset: -1, LeaderEpoch: -1, Metadata: kmsg.StringPtr(""), ErrorCode: code,
	}
}
