package metadata

import (
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// PartitionInfo is a snapshot of a partition.
type PartitionInfo struct {
	Partition                              int32
	Leader                                 int
	LogStart, LastStable, EndOffset, Bytes int64
	LeaderEpoch                            int32
}

// DescribeTopic returns a topic and a snapshot of each of its partitions.
func (st *Store) DescribeTopic(name string) (*Topic, []PartitionInfo, error) {
	t, err := st.FindTopic(name)
	if err != nil {
		return nil, nil, err
	}
	partitions := make([]PartitionInfo, len(t.Partitions))
	for i, p := range t.Partitions {
		p.mu.Lock()
		s := p.State.Load()
		partitions[i] = PartitionInfo{
			Partition: int32(i), Leader: int(s.Leader), LeaderEpoch: s.Epoch,
			LogStart: p.log.LogStart(), LastStable: p.log.LastStable(), EndOffset: p.log.HighWatermark(), Bytes: p.log.Size(),
		}
		p.mu.Unlock()
	}
	return t, partitions, nil
}

// RecordCounts returns the number of records in each partition, or nil for a missing topic.
func (st *Store) RecordCounts(name string) (counts []int64) {
	if t := st.Load().Topic(name); t != nil {
		for _, p := range t.Partitions {
			p.WithLock(func(l Locked) { counts = append(counts, l.Log().RecordCount()) })
		}
	}
	return counts
}

// Replication returns a topic's replication factor, and for each partition the number of offsets above
// its high watermark, up to its last record. It returns 0 and nil for a missing topic.
func (st *Store) Replication(name string) (factor int, unreplicated []int64) {
	if t := st.Load().Topic(name); t != nil {
		for _, p := range t.Partitions {
			p.WithLock(func(l Locked) {
				watermark := l.Log().HighWatermark()
				unreplicated = append(unreplicated, p.endOfRecords(watermark)-watermark)
			})
			factor = max(factor, len(p.State.Load().Replicas))
		}
	}
	return factor, unreplicated
}

// TopicConfig is one config of a topic.
type TopicConfig struct {
	Name, Value string
	Source      string // "topic", "broker" or "default"
	Default     string // the value without the topic's override
}

// DescribeTopicConfigs returns the configs that apply to a topic, sorted by name.
func (st *Store) DescribeTopicConfigs(name string) (configs []TopicConfig, err error) {
	describe := func() {
		var t *Topic
		if t, err = st.FindTopic(name); err != nil {
			return
		}
		defaults := map[string]string{}
		for _, e := range st.Configs.NewTopicEntries(st.brokerIDs[0], nil) {
			defaults[e.Name] = *e.Value
		}
		var own []config.Setting
		for name, value := range t.Configs.Own {
			own = append(own, config.Setting{Name: name, Value: &value})
		}
		for _, e := range st.Configs.NewTopicEntries(st.brokerIDs[0], own) {
			c := TopicConfig{Name: e.Name, Value: *e.Value, Source: "broker", Default: defaults[e.Name]}
			switch e.Source {
			case config.DynamicTopic:
				c.Source = "topic"
			case config.Default:
				c.Source = "default"
			}
			configs = append(configs, c)
		}
	}
	if !st.Loop.Do(describe) {
		return nil, eventloop.ErrClosed
	}
	return configs, err
}
