//go:build long

package oracle

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

var franzLibrary = library{
	start: startFranz,
	// No group changes from cooperative to eager: franz-go then revokes only after the next owner has
	// its assignment (setupAssignedAndHeartbeat), so the callbacks race.
	offers: map[protocol][][]string{
		eager:       {{"range"}, {"roundrobin", "range"}, {"sticky", "range"}, {"range", "cooperative-sticky"}},
		cooperative: {{"cooperative-sticky"}, {"cooperative-sticky", "range"}},
	},
	// No static848: leave848 omits the instance ID, so the member cannot be replaced.
	static: true, regex: true, resubscribes: true, transactions: true, sessions: true, seeks: true, racks: true, pauses: true,
}

var franzBalancers = map[string]func() kgo.GroupBalancer{
	"range": kgo.RangeBalancer, "roundrobin": kgo.RoundRobinBalancer, "sticky": kgo.StickyBalancer,
	"cooperative-sticky": kgo.CooperativeStickyBalancer, "uniform": kgo.StickyBalancer,
}

type franzClient struct {
	*kgo.Client
	topics []string
	done   chan struct{}
	epochs sync.Map // partition to the leader epoch of its latest record
}

func startFranz(c clientConfig) (client, error) {
	var balancers []kgo.GroupBalancer
	for _, name := range c.assignors {
		balancers = append(balancers, franzBalancers[name]())
	}
	report := func(to func([]partition)) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, _ *kgo.Client, m map[string][]int32) { to(flatten(m)) }
	}
	opts := []kgo.Opt{
		kgo.WithContext(c.ctx), kgo.SeedBrokers(c.addr), kgo.Dialer(c.dial), kgo.ClientID(c.clientID),
		kgo.ConsumerGroup(c.group), kgo.Balancers(balancers...), kgo.DisableAutoCommit(), kgo.DisableClientMetrics(),
		kgo.SessionTimeout(sessionTimeout), kgo.RebalanceTimeout(sessionTimeout), kgo.RequestTimeoutOverhead(sessionTimeout),
		kgo.HeartbeatInterval(heartbeat), kgo.FetchMaxWait(2 * heartbeat), kgo.FetchMaxPartitionBytes(fetchLimit),
		kgo.MetadataMinAge(backoff), kgo.MetadataMaxAge(metadataAge), kgo.ConsiderMissingTopicDeletedAfter(metadataAge),
		kgo.RetryBackoffFn(func(int) time.Duration { return backoff }),
		kgo.OnPartitionsAssigned(report(c.events.assigned)),
		kgo.OnPartitionsRevoked(report(c.events.revoked)),
		kgo.OnPartitionsLost(report(c.events.lost)),
		kgo.Rack(c.rack),
		kgo.AdjustFetchOffsetsFn(func(_ context.Context, offsets map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
			for topic, byIndex := range offsets {
				for index := range byIndex {
					if offset, ok := c.events.storedOffset(partition{topic, index}); ok {
						byIndex[index] = kgo.NewOffset().At(offset)
					}
				}
			}
			return offsets, nil
		}),
	}
	if c.regex != "" {
		opts = append(opts, kgo.ConsumeRegex(), kgo.ConsumeTopics(c.regex))
	} else {
		opts = append(opts, kgo.ConsumeTopics(c.topics...))
	}
	if c.protocol == kip848 {
		opts = append(opts, kgo.ServerSideBalancer())
	}
	if c.instanceID != "" {
		opts = append(opts, kgo.InstanceID(c.instanceID))
	}
	if c.latest {
		opts = append(opts, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	}
	if c.readCommitted {
		opts = append(opts, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if c.target != nil {
		opts = append(kgotest.Opts(c.target, c.clientID, fakekafka.KeepTimers()), opts...)
	}
	cl, err := kgo.NewClient(opts...)
	if err != nil {
		return nil, err
	}
	f := &franzClient{Client: cl, topics: c.topics, done: make(chan struct{})}
	go func() {
		defer close(f.done)
		for c.ctx.Err() == nil {
			fetches := cl.PollFetches(c.ctx)
			if fetches.IsClientClosed() {
				return
			}
			fetches.EachError(func(_ string, _ int32, err error) { c.events.failed(err) })
			fetches.EachRecord(func(r *kgo.Record) {
				f.epochs.Store(partition{r.Topic, r.Partition}, r.LeaderEpoch)
				c.events.handle(partition{r.Topic, r.Partition}, r.Offset)
			})
		}
	}()
	return f, nil
}

// epochOf returns the leader epoch of the latest record that the client has polled.
func (f *franzClient) epochOf(p partition) int32 {
	epoch, _ := f.epochs.Load(p)
	return epoch.(int32)
}

func (f *franzClient) commit(ctx context.Context, offsets map[partition]int64) error {
	return f.commitAt(ctx, offsets, -1)
}

func (f *franzClient) commitAt(ctx context.Context, offsets map[partition]int64, epoch int32) (result error) {
	byTopic := map[string]map[int32]kgo.EpochOffset{}
	for p, offset := range offsets {
		if byTopic[p.topic] == nil {
			byTopic[p.topic] = map[int32]kgo.EpochOffset{}
		}
		byTopic[p.topic][p.index] = kgo.EpochOffset{Epoch: epoch, Offset: offset}
	}
	f.CommitOffsetsSync(ctx, byTopic, func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, resp *kmsg.OffsetCommitResponse, err error) {
		if result = err; err != nil {
			return
		}
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				result = errors.Join(result, kerr.ErrorForCode(p.ErrorCode))
			}
		}
	})
	return result
}

func (f *franzClient) seek(p partition, offset int64) error {
	f.SetOffsets(map[string]map[int32]kgo.EpochOffset{p.topic: {p.index: {Epoch: -1, Offset: offset}}})
	return nil
}

func (f *franzClient) pause()  { f.PauseFetchTopics("a") }
func (f *franzClient) resume() { f.ResumeFetchTopics("a") }

func (f *franzClient) subscribe(topics []string) error {
	for _, topic := range f.topics {
		if !slices.Contains(topics, topic) {
			f.PurgeTopicsFromConsuming(topic)
		}
	}
	f.AddConsumeTopics(topics...)
	f.topics = topics
	return nil
}

// topicChanged purges a deleted topic, because franz-go keeps the ID of a topic that it names.
func (f *franzClient) topicChanged(topic string, exists bool) {
	if !exists {
		f.PurgeTopicsFromConsuming(topic)
		f.AddConsumeTopics(topic)
	}
}

func (f *franzClient) close() {
	f.Close()
	<-f.done
}
