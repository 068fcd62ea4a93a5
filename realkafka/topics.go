package realkafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/backend"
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
	if len(resp.Topics) != 1 || resp.Topics[0].ErrorCode == kerr.UnknownTopicOrPartition.Code {
		return topicMetadata{}, notFoundError(fmt.Sprintf("there is no topic %q", topic))
	}
	t := resp.Topics[0]
	t.Partitions = slices.SortedFunc(slices.Values(t.Partitions), func(a, b kmsg.MetadataResponseTopicPartition) int {
		return cmp.Compare(a.Partition, b.Partition)
	})
	return t, kerr.ErrorForCode(t.ErrorCode)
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

func (c *cluster) createdID(topic string) (id [16]byte, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	id, ok = c.created[topic]
	return id, ok
}

func notOurs(topic string) error {
	return fmt.Errorf("topic %q was not created by this test, so it is read-only on a real cluster", topic)
}

// change runs a write once, if this connection created the topic.
func (c *cluster) change(topic string, partition int32, write func(context.Context) error) error {
	t, err := c.metadata(topic, partition)
	if err != nil {
		return err
	}
	if id, ok := c.createdID(topic); !ok || id != t.TopicID {
		return notOurs(topic)
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	return write(ctx)
}

// propagated waits until every broker's metadata satisfies done. A missing topic is the zero value.
func (c *cluster) propagated(topic string, done func(topicMetadata) bool) error {
	return c.retry(func(ctx context.Context) error {
		for _, node := range c.nodes {
			t, err := describe(ctx, c.client.Broker(node), topic)
			if err != nil && !errors.As(err, new(notFoundError)) {
				return err
			}
			if !done(t) {
				return errPending
			}
		}
		return nil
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
	configs := map[string]*string{}
	for name, value := range spec.Configs {
		configs[name] = &value
	}
	var resp kadm.CreateTopicResponse
	err := c.retry(func(ctx context.Context) (err error) {
		resp, err = c.admin.CreateTopic(ctx, spec.Partitions, cmp.Or(spec.ReplicationFactor, -1), configs, spec.Name)
		return err
	})
	switch {
	case errors.Is(err, kerr.TopicAlreadyExists):
		return fmt.Errorf("topic %q already exists on the real cluster and was left unchanged; delete it, or use Scope for unique names", spec.Name)
	case err != nil:
		return fmt.Errorf("creating topic %q: %w %s", spec.Name, err, resp.ErrMessage)
	}
	c.mu.Lock()
	c.created[spec.Name] = resp.ID
	c.mu.Unlock()
	return c.ready(spec.Name, int(spec.Partitions))
}

// DeleteTopicNow deletes by topic ID, so another topic that has taken the name is safe.
func (c *cluster) DeleteTopicNow(topic string) error {
	id, ok := c.createdID(topic)
	if !ok {
		return notOurs(topic)
	}
	err := c.retry(func(ctx context.Context) error {
		req := kmsg.NewPtrDeleteTopicsRequest()
		req.Topics = []kmsg.DeleteTopicsRequestTopic{{TopicID: id}}
		resp, err := req.RequestWith(ctx, c.client)
		switch {
		case err != nil:
			return err
		case len(resp.Topics) != 1:
			return errors.New("deleting by topic ID needs Kafka 2.8 or later")
		case resp.Topics[0].ErrorCode == kerr.UnknownTopicID.Code:
			return nil
		}
		return kerr.ErrorForCode(resp.Topics[0].ErrorCode)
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
	return c.change(topic, 0, func(ctx context.Context) error {
		have, err := c.Partitions(topic)
		if err != nil {
			return err
		}
		resp, err := c.admin.UpdatePartitions(ctx, int(have)+n, topic)
		if err = cmp.Or(err, resp.Error()); err != nil {
			return err
		}
		return c.ready(topic, int(have)+n)
	})
}

func (c *cluster) SetTopicConfig(topic, key string, value *string) error {
	return c.change(topic, 0, func(ctx context.Context) error {
		resps, err := c.admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Op: kadm.SetConfig, Name: key, Value: value}}, topic)
		for _, resp := range resps {
			if resp.Err != nil {
				return fmt.Errorf("%w %s", resp.Err, resp.ErrMessage)
			}
		}
		return err
	})
}
