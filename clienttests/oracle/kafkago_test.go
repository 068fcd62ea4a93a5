//go:build long

package oracle

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	kafkago "github.com/segmentio/kafka-go"
)

// kafka-go has only the eager protocol, dynamic members and a fixed list of topics. Its Batch returns
// transaction markers and aborted records as messages, so it gets no transactions.
var kafkaGoLibrary = library{
	start:           startKafkaGo,
	finishesFetches: true,
	offers:          map[protocol][][]string{eager: {{"range"}, {"roundrobin", "range"}}},
	overlaps:        true,
	seeks:           true,
	waitsForOffset:  true,
	needsAllTopics:  true, // see assignTopicPartitions

	readsPartialBatches: true, // see readMessageV2
}

var kafkaGoBalancers = map[string]kafkago.GroupBalancer{
	"range": kafkago.RangeGroupBalancer{}, "roundrobin": kafkago.RoundRobinGroupBalancer{},
}

type kafkaGoClient struct {
	clientConfig
	dialer     *kafkago.Dialer
	members    *kafkago.ConsumerGroup
	generation atomic.Pointer[kafkago.Generation]
	rejoins    chan struct{}
	running    sync.WaitGroup
	readers    sync.Map // partition to its latest *kafkago.Reader
}

func startKafkaGo(c clientConfig) (client, error) {
	k := &kafkaGoClient{clientConfig: c, rejoins: make(chan struct{}, 1), dialer: &kafkago.Dialer{ClientID: c.clientID, DialFunc: c.dial}}
	conf := kafkago.ConsumerGroupConfig{
		ID: c.group, Brokers: []string{c.addr}, Dialer: k.dialer, Topics: c.topics, StartOffset: kafkago.FirstOffset,
		HeartbeatInterval: heartbeat, SessionTimeout: sessionTimeout, RebalanceTimeout: sessionTimeout, Timeout: sessionTimeout,
		JoinGroupBackoff: backoff,
	}
	if c.latest {
		conf.StartOffset = kafkago.LastOffset
	}
	for _, name := range c.assignors {
		conf.GroupBalancers = append(conf.GroupBalancers, kafkaGoBalancer{kafkaGoBalancers[name], c.overlap})
	}
	var err error
	if k.members, err = kafkago.NewConsumerGroup(conf); err != nil {
		return nil, err
	}
	k.running.Go(func() {
		for {
			gen, err := k.members.Next(context.Background())
			if errors.Is(err, kafkago.ErrGroupClosed) {
				return
			}
			if c.events.failed(err); err == nil {
				k.consume(gen)
			}
		}
	})
	return k, nil
}

// consume reads a generation's partitions until it ends.
func (k *kafkaGoClient) consume(gen *kafkago.Generation) {
	k.generation.Store(gen)
	var all []partition
	offsets := map[partition]int64{}
	for topic, assignments := range gen.Assignments {
		for _, a := range assignments {
			p := partition{topic, int32(a.ID)}
			all, offsets[p] = append(all, p), a.Offset
		}
	}
	k.events.assigned(all)
	done := make(chan struct{})
	gen.Start(func(ctx context.Context) {
		defer close(done)
		ctx, cancel := context.WithCancel(ctx)
		var readers sync.WaitGroup
		for p, offset := range offsets {
			readers.Go(func() { k.read(ctx, p, offset) })
		}
		select {
		case <-ctx.Done():
		case <-k.rejoins:
		}
		cancel()
		readers.Wait()
		k.events.revoked(all)
	})
	<-done
}

func (k *kafkaGoClient) read(ctx context.Context, p partition, offset int64) {
	r := kafkago.NewReader(kafkago.ReaderConfig{
		Brokers: []string{k.addr}, Dialer: k.dialer, Topic: p.topic, Partition: int(p.index),
		MaxWait: sessionTimeout, ReadBatchTimeout: sessionTimeout, ReadLagInterval: -1, MaxBytes: fetchLimit,
		ReadBackoffMin: backoff, ReadBackoffMax: backoff,
	})
	defer r.Close()
	if stored, ok := k.events.storedOffset(p); ok {
		offset = stored
	}
	k.events.failed(r.SetOffset(offset))
	k.readers.Store(p, r)
	for ctx.Err() == nil {
		if m, err := r.FetchMessage(ctx); err == nil {
			k.events.handle(p, m.Offset)
		}
	}
}

func (k *kafkaGoClient) commit(_ context.Context, offsets map[partition]int64) error {
	byTopic := map[string]map[int]int64{}
	for p, offset := range offsets {
		if byTopic[p.topic] == nil {
			byTopic[p.topic] = map[int]int64{}
		}
		byTopic[p.topic][int(p.index)] = offset
	}
	return k.generation.Load().CommitOffsets(byTopic)
}

func (k *kafkaGoClient) seek(p partition, offset int64) error {
	r, _ := k.readers.Load(p)
	return r.(*kafkago.Reader).SetOffset(offset)
}

func (k *kafkaGoClient) subscribe([]string) error { return errors.ErrUnsupported }

func (k *kafkaGoClient) topicChanged(string, bool) {}

// rejoin ends the generation, as WatchPartitionChanges does. That option is off because its requests
// share a connection with the heartbeats, on which they spin (Conn.waitResponse).
func (k *kafkaGoClient) rejoin() {
	select {
	case k.rejoins <- struct{}{}:
	default:
	}
}

func (k *kafkaGoClient) close() {
	k.events.failed(k.members.Close())
	k.running.Wait()
}

type kafkaGoBalancer struct {
	kafkago.GroupBalancer
	overlap func() bool
}

func (b kafkaGoBalancer) AssignGroups(members []kafkago.GroupMember, partitions []kafkago.Partition) kafkago.GroupMemberAssignments {
	plan := b.GroupBalancer.AssignGroups(members, partitions)
	for _, topics := range plan {
		if b.overlap() && !slices.Contains(topics["a"], 0) {
			topics["a"] = append(topics["a"], 0)
		}
	}
	return plan
}
