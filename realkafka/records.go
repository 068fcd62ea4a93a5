package realkafka

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/check/match"
)

// span is a range of offsets in one partition.
type span struct {
	topic     topicMetadata
	partition int32
	from, to  int64
}

// scan calls visit for each record of the span, except markers, until it returns false.
func (c *cluster) scan(ctx context.Context, s span, isolation int8, visit func(*kgo.Record) bool) error {
	return c.scanWithMarkers(ctx, s, isolation, func(r *kgo.Record) bool { return r.Attrs.IsControl() || visit(r) })
}

func (c *cluster) scanWithMarkers(ctx context.Context, s span, isolation int8, visit func(*kgo.Record) bool) error {
	level := kgo.ReadUncommitted()
	if isolation == readCommitted {
		level = kgo.ReadCommitted()
	}
	for s.from < s.to {
		raw, err := c.fetch(ctx, s, isolation)
		if err != nil {
			return err
		}
		opts := kgo.ProcessFetchPartitionOpts{Offset: s.from, IsolationLevel: level, Topic: *s.topic.Topic, Partition: s.partition, KeepControlRecords: true}
		fetched, next := kgo.ProcessFetchPartition(opts, raw, kgo.DefaultDecompressor(), nil)
		switch {
		case errors.Is(fetched.Err, kerr.OffsetOutOfRange): // the caller must read the log's bounds again
			return fmt.Errorf("offset %d is gone: %w", s.from, errPending)
		case fetched.Err != nil:
			return fetched.Err
		case next <= s.from:
			return fmt.Errorf("no data at offset %d: %w", s.from, errPending)
		}
		for _, r := range fetched.Records {
			if r.Offset >= s.to || !visit(r) {
				return nil
			}
		}
		s.from = next
	}
	return nil
}

func (c *cluster) fetch(ctx context.Context, s span, isolation int8) (*kmsg.FetchResponseTopicPartition, error) {
	leader := s.topic.Partitions[s.partition].Leader
	if leader < 0 {
		return nil, kerr.LeaderNotAvailable
	}
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.FetchOffset, p.PartitionMaxBytes = s.partition, s.from, 1<<20
	req := kmsg.NewPtrFetchRequest()
	req.IsolationLevel = isolation
	req.Topics = []kmsg.FetchRequestTopic{{Topic: *s.topic.Topic, TopicID: s.topic.TopicID, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	resp, err := req.RequestWith(ctx, c.broker(leader, requestTimeout))
	switch {
	case err != nil:
		return nil, err
	case resp.ErrorCode != 0:
		return nil, kerr.ErrorForCode(resp.ErrorCode)
	case len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0: // a throttled fetch is empty
		return nil, kerr.ThrottlingQuotaExceeded
	}
	return &resp.Topics[0].Partitions[0], nil
}

// Scan implements match.Source. It reads all records first, because a read may be retried.
func (c *cluster) Scan(topic string, partition int32, from int64, yield func(*match.Record) bool) error {
	records, err := c.read(topic, partition, from)
	if err != nil {
		return err
	}
	for i := range records {
		if !yield(&records[i]) {
			break
		}
	}
	return nil
}

// ScanHistory implements match.Source. Kafka keeps no removed records, and a real cluster has no
// instances.
func (c *cluster) ScanHistory(topic string, partition int32, from int64, yield func(*match.Record) bool) error {
	return c.Scan(topic, partition, from, yield)
}

// read finds aborted records by reading at both isolation levels.
func (c *cluster) read(topic string, partition int32, from int64) (records []match.Record, err error) {
	err = c.withTopic(topic, partition, func(ctx context.Context, t topicMetadata) error {
		bounds, err := c.bounds(ctx, topic, partition)
		if err != nil {
			return err
		}
		records = nil
		from, stable := max(from, bounds[0].Start), bounds[0].Stable
		decided := map[int64]int{} // by offset, the index of each record of a finished transaction
		err = c.scan(ctx, span{t, partition, from, bounds[0].End}, readUncommitted, func(r *kgo.Record) bool {
			record := recordOf(r)
			switch {
			case r.Offset >= stable && r.Attrs.IsTransactional():
				record.Hidden = match.Unstable
			case r.Offset >= stable:
				record.Hidden = "behind an open transaction"
			case r.Attrs.IsTransactional():
				record.Hidden, decided[r.Offset] = match.Aborted, len(records)
			}
			records = append(records, record)
			return true
		})
		if err != nil || len(decided) == 0 {
			return err
		}
		return c.scan(ctx, span{t, partition, from, stable}, readCommitted, func(r *kgo.Record) bool {
			if i, ok := decided[r.Offset]; ok {
				records[i].Hidden = ""
			}
			return true
		})
	})
	return records, err
}

func recordOf(r *kgo.Record) match.Record {
	record := match.Record{Key: r.Key, Value: r.Value, Timestamp: r.Timestamp.UnixMilli(), Partition: r.Partition, Offset: r.Offset}
	for _, h := range r.Headers {
		record.Headers = append(record.Headers, match.Header(h))
	}
	return record
}

func (c *cluster) CountRecords(topic string, partition int32, from int64, committedOnly bool, limit int64) (n int64) {
	isolation := int8(readUncommitted)
	if committedOnly {
		isolation = readCommitted
	}
	c.found(c.withTopic(topic, partition, func(ctx context.Context, t topicMetadata) error {
		start, err := c.listOffsets(ctx, topic, []int32{partition}, earliest, isolation)
		if err != nil {
			return err
		}
		end, err := c.listOffsets(ctx, topic, []int32{partition}, latest, isolation)
		if err != nil {
			return err
		}
		n = 0 // an earlier attempt may have counted some
		return c.scan(ctx, span{t, partition, max(from, start[partition]), end[partition]}, isolation, func(*kgo.Record) bool {
			n++
			return n <= limit
		})
	}))
	return n
}
