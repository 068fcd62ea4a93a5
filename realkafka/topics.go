package realkafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/core/backend"
)

// notFoundError reports that a topic, partition or group does not exist.
type notFoundError string

func (e notFoundError) Error() string { return string(e) }

type topicMetadata = kmsg.MetadataResponseTopic

// describe returns uncached metadata with sorted partitions. It never creates the topic.
func describe(ctx context.Context, from kmsg.Requestor, topic string) (topicMetadata, error) {
	resp, err := (&kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &topic}}}).RequestWith(ctx, from)
	if err != nil {
		return topicMetadata{}, err
	}
	if len(resp.Topics) != 1 || isMissing(resp.Topics[0]) {
		return topicMetadata{}, notFoundError(fmt.Sprintf("there is no topic %q", topic))
	}
	t := resp.Topics[0]
	t.Partitions = slices.SortedFunc(slices.Values(t.Partitions), func(a, b kmsg.MetadataResponseTopicPartition) int {
		return cmp.Compare(a.Partition, b.Partition)
	})
	return t, kerr.ErrorForCode(t.ErrorCode)
}

func isMissing(t topicMetadata) bool {
	return t.ErrorCode == kerr.UnknownTopicOrPartition.Code || t.ErrorCode == kerr.InvalidTopicException.Code
}

// describeIfExists is like describe, but returns the zero value for a missing topic.
func describeIfExists(ctx context.Context, from kmsg.Requestor, topic string) (topicMetadata, error) {
	t, err := describe(ctx, from, topic)
	if errors.As(err, new(notFoundError)) {
		err = nil
	}
	return t, err
}

// withTopic retries use with fresh metadata of a topic that has the partition.
func (c *cluster) withTopic(topic string, partition int32, use func(context.Context, topicMetadata) error) error {
	return c.retry(func(ctx context.Context) error {
		t, err := describe(ctx, c.client, topic)
		if err != nil {
			return err
		}
		if partition < 0 || int(partition) >= len(t.Partitions) {
			return notFoundError(fmt.Sprintf("topic %q has no partition %d; it has %d", topic, partition, len(t.Partitions)))
		}
		return use(ctx, t)
	})
}

func (c *cluster) metadata(topic string, partition int32) (found topicMetadata, err error) {
	err = c.withTopic(topic, partition, func(_ context.Context, t topicMetadata) error {
		found = t
		return nil
	})
	c.found(err)
	return found, err
}

func (c *cluster) Partitions(topic string) (int32, error) {
	t, err := c.metadata(topic, 0)
	return int32(len(t.Partitions)), err
}

func (c *cluster) CheckPartition(topic string, partition int32) error {
	_, err := c.metadata(topic, partition)
	return err
}

func (c *cluster) Leader(topic string, partition int32) (int32, error) {
	t, err := c.metadata(topic, partition)
	if err != nil {
		return -1, err
	}
	return t.Partitions[partition].Leader, nil
}

// creation describes a topic as this connection has created it.
type creation struct {
	id         [16]byte
	partitions int
}

func (c *cluster) createdAs(topic string) (created creation, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	created, ok = c.created[topic]
	return created, ok
}

func notOurs(topic string) error {
	return fmt.Errorf("topic %q was not created by this test, so it is read-only on a real cluster", topic)
}

// checkOurs returns an error unless the partition exists and this connection created its topic.
func (c *cluster) checkOurs(topic string, partition int32) error {
	t, err := c.metadata(topic, partition)
	if err != nil {
		return err
	}
	if created, ok := c.createdAs(topic); !ok || created.id != t.TopicID {
		return notOurs(topic)
	}
	return nil
}

// propagated waits until every broker's metadata satisfies done. A missing topic is the zero value.
func (c *cluster) propagated(topic string, done func(topicMetadata) bool) error {
	return c.onEveryBroker(func(ctx context.Context, b kmsg.Requestor) error {
		t, err := describeIfExists(ctx, b, topic)
		if err == nil && !done(t) {
			return errPending
		}
		return err
	})
}

// ready waits until the topic has n partitions whose leaders serve requests.
func (c *cluster) ready(topic string, n int) error {
	err := c.propagated(topic, func(t topicMetadata) bool { return len(t.Partitions) >= n })
	if err == nil {
		_, err = c.Extent(topic)
	}
	return err
}

func (c *cluster) CreateTopicNow(spec backend.TopicSpec) error {
	id, err := c.create(spec)
	switch {
	case errors.Is(err, kerr.TopicAlreadyExists):
		return fmt.Errorf("topic %q already exists on the real cluster and was left unchanged; delete it, or use Scope for unique names", spec.Name)
	case err != nil:
		return fmt.Errorf("creating topic %q: %w", spec.Name, err)
	}
	c.mu.Lock()
	c.created[spec.Name] = creation{id, int(spec.Partitions)}
	c.mu.Unlock()
	return c.ready(spec.Name, int(spec.Partitions))
}

// create returns the ID of the new topic. After a lost response, it claims a topic only if that did
// not exist before the request and has the requested partitions.
func (c *cluster) create(spec backend.TopicSpec) (id [16]byte, err error) {
	var before topicMetadata
	if err := c.retry(func(ctx context.Context) (err error) {
		before, err = describeIfExists(ctx, c.client, spec.Name)
		return err
	}); err != nil {
		return id, err
	}
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = spec.Name, spec.Partitions, cmp.Or(spec.ReplicationFactor, -1)
	for name, value := range spec.Configs {
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: &value})
	}
	ch := topicChange{topic: spec.Name, send: func(ctx context.Context, to kmsg.Requestor) error {
		req := kmsg.NewPtrCreateTopicsRequest()
		req.Topics = []kmsg.CreateTopicsRequestTopic{topic}
		resp, err := req.RequestWith(ctx, to)
		if err != nil || len(resp.Topics) != 1 {
			return cmp.Or(err, errNoResponse)
		}
		id = resp.Topics[0].TopicID
		return apiError(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage)
	}}
	if before.Topic == nil {
		ch.repeated = kerr.TopicAlreadyExists
		ch.applied = func(t topicMetadata) (bool, error) {
			if t.Topic != nil && len(t.Partitions) != int(spec.Partitions) {
				return false, kerr.TopicAlreadyExists
			}
			id = t.TopicID
			return t.Topic != nil, nil
		}
	}
	err = c.submit(ch)
	return id, err
}

// DeleteTopicNow deletes by topic ID, so another topic that has taken the name is safe.
func (c *cluster) DeleteTopicNow(topic string) error {
	created, ok := c.createdAs(topic)
	if !ok {
		return notOurs(topic)
	}
	id := created.id
	err := c.submit(topicChange{
		topic: topic,
		send: func(ctx context.Context, to kmsg.Requestor) error {
			req := kmsg.NewPtrDeleteTopicsRequest()
			req.Topics = []kmsg.DeleteTopicsRequestTopic{{TopicID: id}}
			resp, err := req.RequestWith(ctx, to)
			switch {
			case err != nil:
				return err
			case len(resp.Topics) != 1:
				return errors.New("deleting by topic ID needs Kafka 2.8 or later")
			case resp.Topics[0].ErrorCode == kerr.UnknownTopicID.Code:
				return nil
			}
			return apiError(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage)
		},
		applied: func(t topicMetadata) (bool, error) { return t.TopicID != id, nil },
	})
	if err != nil {
		return fmt.Errorf("deleting topic %q: %w", topic, err)
	}
	c.mu.Lock()
	delete(c.created, topic)
	c.mu.Unlock()
	c.client.PurgeTopicsFromClient(topic)
	return c.propagated(topic, func(t topicMetadata) bool { return t.TopicID != id })
}

func (c *cluster) GrowTopic(topic string, n int) error {
	if err := c.checkOurs(topic, 0); err != nil {
		return err
	}
	have, err := c.Partitions(topic)
	if err != nil {
		return err
	}
	if n < 1 || n > math.MaxInt32-int(have) {
		return fmt.Errorf("cannot add %d partitions to the %d of topic %q", n, have, topic)
	}
	want := int(have) + n
	err = c.submit(topicChange{
		topic: topic,
		send: func(ctx context.Context, to kmsg.Requestor) error {
			req := kmsg.NewPtrCreatePartitionsRequest()
			req.Topics = []kmsg.CreatePartitionsRequestTopic{{Topic: topic, Count: int32(want)}}
			resp, err := req.RequestWith(ctx, to)
			if err != nil || len(resp.Topics) != 1 {
				return cmp.Or(err, errNoResponse)
			}
			return apiError(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage)
		},
		applied:  func(t topicMetadata) (bool, error) { return len(t.Partitions) >= want, nil },
		repeated: kerr.InvalidPartitions,
	})
	if err != nil {
		return err
	}
	return c.ready(topic, want)
}
