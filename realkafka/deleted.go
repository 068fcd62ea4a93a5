package realkafka

import (
	"context"
	"errors"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/check/match"
)

// Deleted implements match.Source. Kafka does not say what a deleted offset held, so the result
// includes deleted markers and aborted records.
func (c *cluster) Deleted(topic string, from map[int32]int64, _ bool) (deleted map[int32][]match.Span, err error) {
	err = c.withTopic(topic, 0, func(ctx context.Context, t topicMetadata) error {
		bounds, err := c.bounds(ctx, topic, partitionsOf(t)...)
		if err != nil {
			return err
		}
		compacted, err := c.mayBeCompacted(ctx, topic)
		if err != nil {
			return err
		}
		deleted = map[int32][]match.Span{}
		for i, b := range bounds {
			p, next := int32(i), from[int32(i)]
			found := func(offset int64) {
				if offset > next {
					deleted[p] = append(deleted[p], match.Span{From: next, To: offset})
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
				return err
			}
			found(b.End)
		}
		return nil
	})
	return deleted, err
}

// mayBeCompacted reports whether a topic has the compact policy, or its configs may not be described.
func (c *cluster) mayBeCompacted(ctx context.Context, topic string) (bool, error) {
	configs, err := describeConfigs(ctx, c.client, topic, "cleanup.policy")
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return true, nil
	}
	return strings.Contains(orEmpty(configs["cleanup.policy"].Value), "compact"), err
}
