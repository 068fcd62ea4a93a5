//go:build long && cgo

package clienttests

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func librdkafkaScriptClients() (clients []matrixClient) {
	for _, s := range rdStrategies {
		launch := func(_ *testing.T, target fakekafka.Target, m memberSpec) *worker {
			return m.consumer.run(func(stop <-chan struct{}) error {
				client, err := kafka.NewConsumer(s.scriptSettings(target, m))
				if err != nil {
					return err
				}
				c := &rdScriptConsumer{scriptConsumer: m.consumer, client: client, uncommitted: map[scriptPartition]kafka.TopicPartition{}}
				err = c.consume(m.topics(), stop)
				return errors.Join(err, client.Close())
			})
		}
		clients = append(clients, matrixClient{name: "librdkafka " + s.name, isRange: s.name == "range", launch: launch})
	}
	return clients
}

func (s rdStrategy) scriptSettings(target fakekafka.Target, m memberSpec) *kafka.ConfigMap {
	d := m.consumer.deployment
	app := nativeSettings(m, s.key, s.value)
	app["enable.auto.commit"] = strconv.FormatBool(d.commits != syncCommits)
	app["enable.auto.offset.store"] = strconv.FormatBool(d.commits != asyncCommits)
	if d.addsPartitions {
		app["topic.metadata.refresh.interval.ms"] = milliseconds(metadataRefresh)
	}
	settings := kafka.ConfigMap{"log_level": 0}
	for key, value := range target.ClientConfig(m.id, m.opts...).Librdkafka(app) {
		settings[key] = value
	}
	return &settings
}

// rdScriptConsumer is the poll loop of a scriptConsumer with confluent-kafka-go.
type rdScriptConsumer struct {
	*scriptConsumer
	client      *kafka.Consumer
	partitions  int                                      // the number that it owns
	uncommitted map[scriptPartition]kafka.TopicPartition // the offsets for its next synchronous commit
}

func (c *rdScriptConsumer) consume(topics []string, stop <-chan struct{}) error {
	if err := c.client.SubscribeTopics(topics, c.rebalanced); err != nil {
		return err
	}
	for c.alive.Err() == nil {
		select {
		case <-stop:
			return c.prepareClose()
		default:
		}
		if _, err := c.poll(); err != nil {
			return err
		}
	}
	return nil
}

// prepareClose handles the pending rebalance events, as the docs advise.
func (c *rdScriptConsumer) prepareClose() error {
	if !closeWithPendingEvent.applies(c.deployment) {
		return nil
	}
	unsubscribes := !c.static && !closeAfterUnsubscribe.applies(c.deployment)
	if unsubscribes {
		if err := c.client.Unsubscribe(); err != nil {
			return err
		}
	}
	for c.alive.Err() == nil {
		event, err := c.poll()
		awaitsRevocation := unsubscribes && c.partitions > 0
		if err != nil || (event == nil && !awaitsRevocation) {
			return err
		}
	}
	return nil
}

// poll handles one event, and returns an error only if it is fatal.
func (c *rdScriptConsumer) poll() (kafka.Event, error) {
	event := c.client.Poll(100)
	switch e := event.(type) {
	case *kafka.Message:
		p, next := fromLibrdkafka(e.TopicPartition)[0], e.TopicPartition
		c.handle(recordPosition{p, int64(next.Offset)})
		next.Offset++
		switch c.commits {
		case syncCommits:
			c.uncommitted[p] = next
		case asyncCommits:
			_, _ = c.client.StoreMessage(e) // it fails if the partition is lost
		}
	case kafka.Error:
		if e.IsFatal() {
			return event, e
		}
		c.note("polls %v", e)
	}
	if len(c.uncommitted) > 0 && c.alive.Err() == nil {
		if err := c.commitHandled(); err != nil { // the next poll tries again
			c.note("a commit has failed: %v", err)
			time.Sleep(20 * time.Millisecond)
		}
	}
	return event, nil
}

func (c *rdScriptConsumer) commitHandled() error {
	offsets := slices.Collect(maps.Values(c.uncommitted))
	if err := c.commit(offsets); err != nil {
		return err
	}
	if c.mustRewind() {
		start := offsets[0]
		start.Offset = 0
		if err := c.commit([]kafka.TopicPartition{start}); err != nil {
			return err
		}
		c.rewound()
		return nil // the next poll restores the offset
	}
	clear(c.uncommitted)
	return nil
}

func (c *rdScriptConsumer) commit(offsets []kafka.TopicPartition) error {
	results, err := c.client.CommitOffsets(offsets)
	for _, result := range results {
		err = errors.Join(err, result.Error)
	}
	return err
}

func (c *rdScriptConsumer) rebalanced(_ *kafka.Consumer, event kafka.Event) error {
	switch e := event.(type) {
	case kafka.AssignedPartitions:
		c.partitions += len(e.Partitions)
		if c.assigned(fromLibrdkafka(e.Partitions...)) {
			return c.assignEnds(e.Partitions)
		}
	case kafka.RevokedPartitions:
		c.partitions -= len(e.Partitions)
		callback, partitions := "revoked", fromLibrdkafka(e.Partitions...)
		if c.client.AssignmentLost() {
			callback = "lost"
		}
		c.revoked(callback, partitions)
		for _, p := range partitions {
			delete(c.uncommitted, p)
		}
	}
	return nil
}

func (c *rdScriptConsumer) assignEnds(partitions []kafka.TopicPartition) error {
	for i := range partitions {
		partitions[i].Offset = kafka.OffsetEnd
	}
	if c.client.GetRebalanceProtocol() == "COOPERATIVE" {
		return c.client.IncrementalAssign(partitions)
	}
	return c.client.Assign(partitions)
}

func fromLibrdkafka(all ...kafka.TopicPartition) (partitions []scriptPartition) {
	for _, p := range all {
		partitions = append(partitions, scriptPartition{*p.Topic, p.Partition})
	}
	return partitions
}
