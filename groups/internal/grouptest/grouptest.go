// Package grouptest has fixtures for the tests of package groups and its internal packages.
package grouptest

import (
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Metadata is an immutable snapshot of topics.
type Metadata struct {
	Topics           map[string]model.Topic
	version, created int64
}

// NoTopics returns the metadata of a cluster without topics.
func NoTopics() *Metadata { return &Metadata{Topics: map[string]model.Topic{}} }

// With returns the next snapshot, in which the topic has n partitions. An n of 0 deletes it. The first
// byte of a new topic's ID is the version of that snapshot.
func (m *Metadata) With(name string, n int32) *Metadata {
	next := &Metadata{Topics: maps.Clone(m.Topics), version: m.version + 1, created: m.created}
	if n == 0 {
		delete(next.Topics, name)
		return next
	}
	t, ok := next.Topics[name]
	if !ok {
		next.created = next.version
		t = model.Topic{Name: name, ID: assignors.TopicID{0: byte(next.version), 15: 1}}
	}
	t.Partitions = n
	next.Topics[name] = t
	return next
}

// The remaining methods implement model.Metadata.

func (m *Metadata) Topic(name string) (model.Topic, bool) { t, ok := m.Topics[name]; return t, ok }
func (m *Metadata) TopicNames() []string                  { return slices.Sorted(maps.Keys(m.Topics)) }
func (m *Metadata) Version() int64                        { return m.version }
func (m *Metadata) LastCreated() int64                    { return m.created }

func (m *Metadata) DeletedSince(int64) ([]string, bool) { return nil, false }

// ChangedSince implements model.Metadata.
func (m *Metadata) ChangedSince(int64) ([]string, bool) { return nil, false }

func (m *Metadata) TopicByID(id assignors.TopicID) (model.Topic, bool) {
	for _, t := range m.Topics {
		if t.ID == id {
			return t, true
		}
	}
	return model.Topic{}, false
}

// OffsetRecord returns the record of a committed offset.
func OffsetRecord(group, topic string, partition int32, offset int64, id assignors.TopicID) model.Record {
	return model.Record{
		Key:   records.OffsetKey{Group: group, Topic: topic, Partition: partition}.Encode(),
		Value: records.OffsetValue{Offset: offset, LeaderEpoch: -1, Expire: -1, TopicID: id}.Encode(),
	}
}
