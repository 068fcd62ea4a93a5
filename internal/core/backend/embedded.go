package backend

import (
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Embedded is the Backend of the in-process broker.
type Embedded struct{ *broker.Cluster }

// Err returns nil, because reading memory cannot fail.
func (Embedded) Err() error { return nil }

// UnsupportedGroup returns "", because GroupState describes every type of group.
func (Embedded) UnsupportedGroup(string) (kind string, hasMembers bool) { return "", false }

// VisibleTopics returns nil, because checks read the embedded broker's metadata.
func (Embedded) VisibleTopics() []string { return nil }

// DeleteTopics implements Backend.
func (e Embedded) DeleteTopics(prefix string) (err error) {
	for _, topic := range e.Meta.Load().TopicNames() {
		if strings.HasPrefix(topic, prefix) {
			err = errors.Join(err, e.DeleteTopicNow(topic))
		}
	}
	return err
}

// Extent implements match.Source.
func (e Embedded) Extent(topic string) (match.Extent, error) {
	extent := match.Extent{Revision: e.Meta.Revision(topic)} // first, so that it is no newer than the offsets
	t, err := e.Meta.FindTopic(topic)
	if err != nil {
		return extent, err
	}
	extent.ID, extent.NeverGrown = t.ID, t.Grown.IsZero() && !t.Restored
	extent.Partitions, extent.Truncations = make([]match.Offsets, len(t.Partitions)), map[int32][]int64{}
	for i, p := range t.Partitions {
		var ends []int64
		o := &extent.Partitions[i]
		if o.Start, o.Stable, o.End, ends = p.Extent(); len(ends) > 0 {
			extent.Truncations[p.Index] = ends
		}
	}
	return extent, nil
}

// Revision implements match.Source.
func (e Embedded) Revision(topic string) uint64 { return e.Meta.Revision(topic) }

// Deleted implements match.Source.
func (e Embedded) Deleted(topic string, from map[int32]int64, readCommitted bool) (map[int32][]match.Span, error) {
	t := e.Meta.Load().Topic(topic)
	if t == nil {
		return nil, errors.New("the topic no longer exists")
	}
	deleted := map[int32][]match.Span{}
	for _, p := range t.Partitions {
		for _, s := range p.DeletedRecords(from[p.Index], readCommitted) {
			deleted[p.Index] = append(deleted[p.Index], match.Span(s))
		}
	}
	return deleted, nil
}

// Scan implements match.Source.
func (e Embedded) Scan(topic string, partition int32, from int64, yield func(*match.Record) bool) error {
	return e.scan(topic, partition, from, metadata.ToLogEnd, yield)
}

// ScanHistory implements match.Source.
func (e Embedded) ScanHistory(topic string, partition int32, from int64, yield func(*match.Record) bool) error {
	abandoned := sync.OnceValue(func() (ids []int64) {
		e.Loop.Inspect(func() { ids = e.Txns.AbandonedProducers() })
		return ids
	})
	return e.Meta.ScanHistory(topic, partition, from, func(r *partitionlog.Record, hidden string, isRemoved bool) bool {
		if hidden == match.InOpenTransaction && slices.Contains(abandoned(), r.ProducerID) {
			hidden = match.Aborted
		}
		record := matchRecord(r, partition, hidden)
		record.Removed = isRemoved
		return yield(&record)
	})
}

// ScanReadable is Scan for the records below the high watermark, in either direction.
func (e Embedded) ScanReadable(topic string, partition int32, from int64, backward bool, yield func(*match.Record) bool) error {
	if backward {
		return e.scan(topic, partition, from, metadata.Backward, yield)
	}
	return e.scan(topic, partition, from, metadata.Forward, yield)
}

func (e Embedded) scan(topic string, partition int32, from int64, mode metadata.ScanMode, yield func(*match.Record) bool) error {
	return e.Meta.ScanLog(topic, partition, from, mode, func(r *partitionlog.Record, hidden string) bool {
		return yield(new(matchRecord(r, partition, hidden)))
	})
}

func matchRecord(r *partitionlog.Record, partition int32, hidden string) match.Record {
	return match.Record{Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp, Partition: partition, Offset: r.Offset, Hidden: hidden,
		Producer: r.ProducerID}
}
