package realkafka

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// clearedKey identifies a partition. A topic that is created again has another ID.
type clearedKey struct {
	topic     [16]byte
	partition int32
}

// DeleteRecordsTo remembers the offsets that it deletes, because assertions do not count them. They do
// count those that were already gone.
func (c *cluster) DeleteRecordsTo(topic string, partition int32, offset int64) error {
	if err := c.checkOurs(topic, partition); err != nil {
		return err
	}
	c.clearing.Lock()
	defer c.clearing.Unlock()
	var key clearedKey
	var gone map[int32][]ledger.Span
	if err := c.withTopic(topic, partition, func(ctx context.Context, t topicMetadata) (err error) {
		key = clearedKey{t.TopicID, partition}
		gone, err = c.deletedIn(ctx, t, nil, partition)
		return err
	}); err != nil {
		return err
	}
	return c.retry(func(ctx context.Context) error {
		var before kadm.Offsets
		before.AddOffset(topic, partition, offset, -1)
		resp, err := c.admin.DeleteRecords(ctx, before)
		if err := cmp.Or(err, resp.Error()); err != nil {
			return err
		}
		c.cleared[key] = ledger.Span{To: resp[topic][partition].LowWatermark}.Without(gone[partition])
		return nil
	})
}

// Deleted implements match.Source. Kafka does not say what a deleted offset held, so the result
// includes deleted markers and aborted records.
func (c *cluster) Deleted(topic string, from map[int32]int64, _ bool) (map[int32][]match.Span, error) {
	c.clearing.RLock()
	defer c.clearing.RUnlock()
	var gone map[int32][]ledger.Span
	err := c.withTopic(topic, 0, func(ctx context.Context, t topicMetadata) (err error) {
		gone, err = c.deletedIn(ctx, t, from, partitionsOf(t)...)
		return err
	})
	deleted := map[int32][]match.Span{}
	for p, spans := range gone {
		for _, s := range spans {
			deleted[p] = append(deleted[p], match.Span(s))
		}
	}
	return deleted, err
}

// deletedIn is Deleted for some partitions. It requires c.clearing.
func (c *cluster) deletedIn(ctx context.Context, t topicMetadata, from map[int32]int64, partitions ...int32) (map[int32][]ledger.Span, error) {
	bounds, err := c.bounds(ctx, *t.Topic, partitions...)
	if err != nil {
		return nil, err
	}
	compacted, err := c.mayBeCompacted(ctx, *t.Topic)
	if err != nil {
		return nil, err
	}
	deleted := map[int32][]ledger.Span{}
	for i, p := range partitions {
		b, next := bounds[i], from[p]
		found := func(offset int64) {
			if offset > next {
				deleted[p] = append(deleted[p], ledger.Span{From: next, To: offset}.Without(c.cleared[clearedKey{t.TopicID, p}])...)
			}
			next = offset + 1
		}
		if !compacted {
			found(b.Start)
			continue
		}
		if err := c.scanWithMarkers(ctx, span{t, p, max(next, b.Start), b.End}, readUncommitted, func(r *kgo.Record) bool {
			found(r.Offset)
			return true
		}); err != nil {
			return nil, err
		}
		found(b.End)
	}
	return deleted, nil
}

// mayBeCompacted reports whether a topic has the compact policy, or its configs may not be described.
func (c *cluster) mayBeCompacted(ctx context.Context, topic string) (bool, error) {
	configs, err := describeConfigs(ctx, c.client, topic, "cleanup.policy")
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return true, nil
	}
	return strings.Contains(orEmpty(configs["cleanup.policy"].Value), "compact"), err
}
