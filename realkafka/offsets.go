package realkafka

import (
	"cmp"
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/check/match"
)

// Special timestamps and isolation levels of ListOffsets.
const (
	latest, earliest               = -1, -2
	readUncommitted, readCommitted = 0, 1
)

func (c *cluster) listOffsets(ctx context.Context, topic string, partitions []int32, timestamp int64, isolation int8) (map[int32]int64, error) {
	t := kmsg.ListOffsetsRequestTopic{Topic: topic}
	for _, partition := range partitions {
		p := kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition, p.Timestamp = partition, timestamp
		t.Partitions = append(t.Partitions, p)
	}
	req := kmsg.NewPtrListOffsetsRequest()
	req.IsolationLevel, req.Topics = isolation, []kmsg.ListOffsetsRequestTopic{t}
	resp, err := req.RequestWith(ctx, c.client)
	if err != nil {
		return nil, err
	}
	offsets := map[int32]int64{}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			offsets[p.Partition], err = p.Offset, cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
		}
	}
	return offsets, err
}

// bounds reads the three offsets in ascending order, so they stay ordered while the log grows.
func (c *cluster) bounds(ctx context.Context, topic string, partitions ...int32) ([]match.Offsets, error) {
	start, errStart := c.listOffsets(ctx, topic, partitions, earliest, readUncommitted)
	stable, errStable := c.listOffsets(ctx, topic, partitions, latest, readCommitted)
	end, errEnd := c.listOffsets(ctx, topic, partitions, latest, readUncommitted)
	bounds := make([]match.Offsets, len(partitions))
	for i, p := range partitions {
		bounds[i] = match.Offsets{Start: start[p], Stable: stable[p], End: end[p]}
	}
	return bounds, cmp.Or(errStart, errStable, errEnd)
}

func (c *cluster) Extent(topic string) (extent match.Extent, err error) {
	err = c.withTopic(topic, 0, func(ctx context.Context, t topicMetadata) (err error) {
		created, isOurs := c.createdAs(topic)
		extent.ID, extent.NeverGrown = t.TopicID, isOurs && created == creation{t.TopicID, len(t.Partitions)}
		extent.Partitions, err = c.bounds(ctx, topic, partitionsOf(t)...)
		return err
	})
	return extent, err
}

func partitionsOf(t topicMetadata) (all []int32) {
	for _, p := range t.Partitions {
		all = append(all, p.Partition)
	}
	return all
}

func (c *cluster) offset(topic string, partition int32, timestamp int64, isolation int8) (offset int64, err error) {
	err = c.withTopic(topic, partition, func(ctx context.Context, _ topicMetadata) error {
		offsets, err := c.listOffsets(ctx, topic, []int32{partition}, timestamp, isolation)
		offset = offsets[partition]
		return err
	})
	return offset, err
}

func (c *cluster) LogEnds(topic string, partition int32) (start, end int64, ok bool) {
	start, err := c.offset(topic, partition, earliest, readUncommitted)
	if err == nil {
		end, err = c.offset(topic, partition, latest, readUncommitted)
	}
	return start, end, c.found(err)
}

func (c *cluster) LastStable(topic string, partition int32) (int64, bool) {
	offset, err := c.offset(topic, partition, latest, readCommitted)
	return offset, c.found(err)
}

func (c *cluster) OffsetAt(topic string, partition int32, at time.Time) (int64, error) {
	offset, err := c.offset(topic, partition, max(0, at.UnixMilli()), readUncommitted)
	if err == nil && offset < 0 {
		return c.offset(topic, partition, latest, readUncommitted)
	}
	return offset, err
}

// Revision implements match.Source. Only Extent shows a change on a real cluster.
func (*cluster) Revision(string) uint64 { return 0 }
