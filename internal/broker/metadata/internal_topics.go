package metadata

import (
	"fmt"
	"strconv"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// CreateInternal creates an internal topic, unless it exists. The broker configs of the topic's
// coordinator determine its partitions, replicas and configs. It runs on the loop.
func (st *Store) CreateInternal(name string) {
	if st.Load().Topic(name) != nil {
		return
	}
	v := st.ClusterValues()
	var partitions int32
	var replicas int
	configs := map[string]string{}
	switch name {
	case protocol.OffsetsTopic:
		partitions, replicas = v.Int32("offsets.topic.num.partitions"), v.Int("offsets.topic.replication.factor")
		configs["cleanup.policy"] = "compact"
		configs["compression.type"] = "producer"
		configs["segment.bytes"] = strconv.Itoa(v.Int("offsets.topic.segment.bytes"))
	case protocol.TransactionsTopic:
		partitions, replicas = v.Int32("transaction.state.log.num.partitions"), v.Int("transaction.state.log.replication.factor")
		configs["cleanup.policy"] = "compact"
		configs["compression.type"] = "uncompressed"
		configs["min.insync.replicas"] = strconv.Itoa(v.Int("transaction.state.log.min.isr"))
		configs["segment.bytes"] = strconv.Itoa(v.Int("transaction.state.log.segment.bytes"))
		configs["unclean.leader.election.enable"] = "false"
	case protocol.ShareStateTopic:
		partitions, replicas = v.Int32("share.coordinator.state.topic.num.partitions"), v.Int("share.coordinator.state.topic.replication.factor")
		configs["cleanup.policy"] = "delete"
		configs["compression.type"] = "producer"
		configs["min.insync.replicas"] = strconv.Itoa(v.Int("share.coordinator.state.topic.min.isr"))
		configs["retention.ms"] = "-1"
		configs["segment.bytes"] = strconv.Itoa(v.Int("share.coordinator.state.topic.segment.bytes"))
	default:
		return
	}
	w := TopicRequest{Name: name, Partitions: partitions, Replicas: int16(min(replicas, len(st.Load().Brokers)))}
	for _, k := range sorted.Keys(configs) {
		value := configs[k]
		w.Configs = append(w.Configs, config.Setting{Name: k, Value: &value})
	}
	p, err := st.PlanTopic(st.Load(), w)
	if err != nil {
		if st.Journal.Retries.IsNew(name + " " + err.Text) {
			st.Log.Warn("an internal topic can't be created", "topic", name, "reason", err.Text)
		}
		return
	}
	if int(w.Replicas) < replicas {
		st.Log.Warn("an internal topic gets fewer replicas than configured, because there are too few brokers; Kafka would not create it",
			"topic", name, "replicas", w.Replicas, "configured", replicas)
	}
	st.CreateTopics([]*TopicPlan{p})
}

// EnsureOffsetsTopic returns __consumer_offsets. It creates the topic if needed, which requires a
// running broker. It runs on the loop.
func (st *Store) EnsureOffsetsTopic() (*Topic, error) {
	st.CreateInternal(protocol.OffsetsTopic)
	m := st.Load()
	if t := m.Topic(protocol.OffsetsTopic); t != nil {
		return t, nil
	}
	return nil, fmt.Errorf("no group has a coordinator yet, and %s can't be created: the running brokers are %v; %s one",
		protocol.OffsetsTopic, m.AliveIDs(), st.Audience.Pick("Start", "start"))
}
