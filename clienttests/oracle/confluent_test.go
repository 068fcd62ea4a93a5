//go:build long && cgo

package oracle

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

var confluentLibrary = library{
	start: startConfluent,
	// librdkafka rejects a list that mixes eager and cooperative assignors.
	offers: map[protocol][][]string{
		eager:       {{"range"}, {"roundrobin", "range"}},
		cooperative: {{"cooperative-sticky"}},
	},
	static: true, static848: true, regex: true, resubscribes: true, transactions: true, forgetsToLead: true, seeks: true, racks: true, splitsTopics: true,
	ignoresConversion:   true,
	discardsAssignments: true, // see rd_kafka_cgrp_handle_SyncGroup
	repeatsLookups:      true,
	watchesOwnTopics:    true, // see rd_kafka_cgrp_metadata_update_check
}

type confluentClient struct {
	consumer   *kafka.Consumer
	events     application
	stop, done chan struct{}
	fatal      bool
	// mu separates Poll from SubscribeTopics, which replaces the callback without a lock.
	mu sync.Mutex
}

func startConfluent(c clientConfig) (client, error) {
	conf := kafka.ConfigMap{
		"bootstrap.servers": c.addr, "group.id": c.group, "client.id": c.clientID, "log_level": 0, "client.rack": c.rack,
		"enable.auto.commit": false, "enable.metrics.push": false,
		"auto.offset.reset": "earliest", "isolation.level": "read_uncommitted",
		"socket.timeout.ms": int(sessionTimeout.Milliseconds()), "fetch.wait.max.ms": 100, "max.partition.fetch.bytes": fetchLimit,
		"fetch.error.backoff.ms": int(backoff.Milliseconds()), "retry.backoff.ms": int(backoff.Milliseconds()),
		"topic.metadata.refresh.interval.ms": int(metadataAge.Milliseconds()),
		"metadata.max.age.ms":                int(sessionTimeout.Milliseconds()),
		"topic.metadata.propagation.max.ms":  0,
	}
	if c.protocol == kip848 {
		conf["group.protocol"], conf["group.remote.assignor"] = "consumer", c.assignors[0]
	} else {
		conf["partition.assignment.strategy"] = strings.Join(c.assignors, ",")
		conf["session.timeout.ms"] = int(sessionTimeout.Milliseconds())
		conf["heartbeat.interval.ms"] = int(heartbeat.Milliseconds())
	}
	if c.instanceID != "" {
		conf["group.instance.id"] = c.instanceID
	}
	if c.latest {
		conf["auto.offset.reset"] = "latest"
	}
	if c.readCommitted {
		conf["isolation.level"] = "read_committed"
	}
	consumer, err := kafka.NewConsumer(&conf)
	if err != nil {
		return nil, err
	}
	r := &confluentClient{consumer: consumer, events: c.events, stop: make(chan struct{}), done: make(chan struct{})}
	if c.regex != "" {
		c.topics = []string{c.regex}
	}
	if err := r.subscribe(c.topics); err != nil {
		return nil, errors.Join(err, consumer.Close())
	}
	go r.poll()
	return r, nil
}

func (r *confluentClient) poll() {
	defer close(r.done)
	for {
		select {
		case <-r.stop:
			return
		default:
		}
		r.mu.Lock()
		event := r.consumer.Poll(50)
		r.mu.Unlock()
		switch e := event.(type) {
		case *kafka.Message:
			if tp := e.TopicPartition; tp.Error == nil {
				r.events.handle(partition{*tp.Topic, tp.Partition}, int64(tp.Offset))
			}
		case kafka.Error:
			r.events.failed(e)
			r.fatal = r.fatal || e.IsFatal() || e.Code() == kafka.ErrFatal
		}
	}
}

func (r *confluentClient) rebalanced(c *kafka.Consumer, event kafka.Event) error {
	convert := func(list []kafka.TopicPartition) (all []partition) {
		for _, tp := range list {
			all = append(all, partition{*tp.Topic, tp.Partition})
		}
		return all
	}
	switch e := event.(type) {
	case kafka.AssignedPartitions:
		r.events.assigned(convert(e.Partitions))
		return r.startAtStoredOffsets(e.Partitions)
	case kafka.RevokedPartitions:
		if c.AssignmentLost() {
			r.events.lost(convert(e.Partitions))
		} else {
			r.events.revoked(convert(e.Partitions))
		}
	}
	return nil
}

// startAtStoredOffsets leaves the assignment to the library unless an offset is stored.
func (r *confluentClient) startAtStoredOffsets(list []kafka.TopicPartition) error {
	found := false
	for i, tp := range list {
		if offset, ok := r.events.storedOffset(partition{*tp.Topic, tp.Partition}); ok {
			list[i].Offset, found = kafka.Offset(offset), true
		}
	}
	switch {
	case !found:
		return nil
	case r.consumer.GetRebalanceProtocol() == "COOPERATIVE":
		return r.consumer.IncrementalAssign(list)
	}
	return r.consumer.Assign(list)
}

func (r *confluentClient) seek(p partition, offset int64) error {
	_, err := r.consumer.SeekPartitions([]kafka.TopicPartition{{Topic: &p.topic, Partition: p.index, Offset: kafka.Offset(offset)}})
	return err
}

func (r *confluentClient) commit(_ context.Context, offsets map[partition]int64) error {
	var list []kafka.TopicPartition
	for p, offset := range offsets {
		list = append(list, kafka.TopicPartition{Topic: &p.topic, Partition: p.index, Offset: kafka.Offset(offset)})
	}
	results, err := r.consumer.CommitOffsets(list)
	for _, tp := range results {
		err = errors.Join(err, tp.Error)
	}
	return err
}

func (r *confluentClient) subscribe(topics []string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.consumer.SubscribeTopics(topics, r.rebalanced)
}

func (r *confluentClient) topicChanged(string, bool) {}

func (r *confluentClient) close() {
	close(r.stop)
	<-r.done
	if r.fatal { // Close would never return
		return
	}
	// Close can also block for good in rd_kafka_rebalance_protocol, if a rebalance event is still
	// queued. The caller then removes the member.
	closed := make(chan error, 1)
	go func() { closed <- r.consumer.Close() }()
	select {
	case err := <-closed:
		r.events.failed(err)
	case <-time.After(*limit / 4):
		r.events.failed(errors.New("the consumer did not close"))
	}
}
