package offsets

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/response"
)

// Delete handles OffsetDelete (key 47). It checks the group even if no partition exists.
func (m *Manager) Delete(c model.Command, req *kmsg.OffsetDeleteRequest) {
	var r results
	if code := m.delete(req, &r); code != errcode.None {
		m.ctx.Reply(c.Ticket, response.Reject(req, code))
		return
	}
	m.ctx.Reply(c.Ticket, r.deleteResponse(req))
}

func (m *Manager) delete(req *kmsg.OffsetDeleteRequest, r *results) int16 {
	e := m.groups.ForWrite(req.Group)
	switch {
	case req.Group == "":
		return errcode.InvalidGroupID
	case e == nil:
		return errcode.GroupIDNotFound
	}
	if code := e.Group.ValidateOffsetDelete(); code != errcode.None {
		return code
	}
	var deletions effects.Deletions
	for _, t := range req.Topics {
		topic, known := m.ctx.Metadata.Topic(t.Topic)
		key, subscribed := topicKey{name: t.Topic}, e.Group.SubscribedTo(t.Topic)
		var checked []partitionResult
		for _, p := range t.Partitions {
			tp, code := offsetstore.TopicPartition{Topic: t.Topic, Partition: p.Partition}, errcode.None
			switch _, committed := e.Offsets.Committed.Get(tp); {
			case !known || p.Partition < 0 || p.Partition >= topic.Partitions:
				r.addUnknown(key, partitionResult{p.Partition, errcode.UnknownTopicOrPartition})
				continue
			case subscribed:
				code = errcode.GroupSubscribedToTopic
			case committed || e.Offsets.IsPending(tp):
				deletions.Add(Tombstone(e.ID, tp))
				deletions.Report(model.Event{Group: e.ID, Kind: model.EventOffsetsDeleted, Partitions: tp.AsMap(), Cause: "OffsetDelete"})
			}
			checked = append(checked, partitionResult{p.Partition, code})
		}
		if len(checked) > 0 {
			r.checked = append(r.checked, topicResult{key, checked})
		} else if !known {
			r.addUnknown(key)
		}
	}
	if err := deletions.WriteAtomically(m.ctx); err != nil {
		return err.Code
	}
	return errcode.None
}

// MetadataChanged deletes the offsets of the topics that were deleted since old. A topic with the same
// name and a new ID is another topic. As in Kafka, offsets stay if the log rejects their tombstones.
func (m *Manager) MetadataChanged(old model.Metadata) {
	deleted := m.deletedTopics(old)
	if len(deleted) == 0 {
		return
	}
	m.deleteWithTopic(func(topic string, v offsetstore.Entry) bool {
		id, ok := deleted[topic]
		return ok && belongsTo(v, id)
	})
}

// DeleteStale deletes the offsets of topics that no longer exist or have another ID, and all offsets
// of the topics for which recreated returns true.
func (m *Manager) DeleteStale(recreated func(topic string) bool) {
	m.deleteWithTopic(func(name string, v offsetstore.Entry) bool {
		topic, exists := m.ctx.Metadata.Topic(name)
		return !exists || !belongsTo(v, topic.ID) || recreated(name)
	})
}

// deleteWithTopic deletes the committed and pending offsets whose topic was deleted.
func (m *Manager) deleteWithTopic(deleted func(topic string, v offsetstore.Entry) bool) {
	var deletions effects.Deletions
	for _, id := range m.groups.IDs() {
		store := &m.groups.Entry(id).Offsets
		tables := []*offsetstore.Table{&store.Committed}
		for _, producerID := range store.Producers() {
			tables = append(tables, store.Pending[producerID])
		}
		reported := make(map[offsetstore.TopicPartition]bool)
		for _, table := range tables {
			for tp, v := range table.All() {
				if !deleted(tp.Topic, v) {
					continue
				}
				deletions.Add(Tombstone(id, tp))
				if !reported[tp] {
					reported[tp] = true
					deletions.Report(model.Event{
						Group: id, Kind: model.EventOffsetsDeleted, Partitions: tp.AsMap(), Cause: "topic " + tp.Topic + " was deleted",
					})
				}
			}
		}
	}
	deletions.WriteInBatches(m.ctx)
}

// deletedTopics returns the old IDs of the topics that were deleted since old, by name.
func (m *Manager) deletedTopics(old model.Metadata) map[string]assignors.TopicID {
	candidates, known := m.ctx.Metadata.DeletedSince(old.Version())
	if !known {
		candidates = old.TopicNames()
	}
	deleted := make(map[string]assignors.TopicID)
	for _, name := range candidates {
		before, existed := old.Topic(name)
		if after, exists := m.ctx.Metadata.Topic(name); existed && (!exists || after.ID != before.ID) {
			deleted[name] = before.ID
		}
	}
	return deleted
}
