package broker

import (
	"fmt"
	"strconv"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/config"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// createInternal makes one of the topics that brokers create by themselves, with the partitions, copies and configs that the
// settings of its coordinator say. On the loop.
func (st *store) createInternal(name string) {
	if st.Load().topic(name) != nil {
		return
	}
	v := st.clusterSettings()
	var partitions int32
	var copies int
	configs := map[string]string{}
	switch name {
	case protocol.OffsetsTopic:
		partitions, copies = v.Int32("offsets.topic.num.partitions"), v.Int("offsets.topic.replication.factor")
		configs["cleanup.policy"] = "compact"
		configs["compression.type"] = "producer"
		configs["segment.bytes"] = strconv.Itoa(v.Int("offsets.topic.segment.bytes"))
	case protocol.TransactionsTopic:
		partitions, copies = v.Int32("transaction.state.log.num.partitions"), v.Int("transaction.state.log.replication.factor")
		configs["cleanup.policy"] = "compact"
		configs["compression.type"] = "uncompressed"
		configs["min.insync.replicas"] = strconv.Itoa(v.Int("transaction.state.log.min.isr"))
		configs["segment.bytes"] = strconv.Itoa(v.Int("transaction.state.log.segment.bytes"))
		configs["unclean.leader.election.enable"] = "false"
	case protocol.ShareStateTopic:
		partitions, copies = v.Int32("share.coordinator.state.topic.num.partitions"), v.Int("share.coordinator.state.topic.replication.factor")
		configs["cleanup.policy"] = "delete"
		configs["compression.type"] = "producer"
		configs["min.insync.replicas"] = strconv.Itoa(v.Int("share.coordinator.state.topic.min.isr"))
		configs["retention.ms"] = "-1"
		configs["segment.bytes"] = strconv.Itoa(v.Int("share.coordinator.state.topic.segment.bytes"))
	default:
		return
	}
	w := wantedTopic{name: name, partitions: partitions, replicas: int16(min(copies, len(st.brokerIDs)))}
	for _, k := range sorted.Keys(configs) {
		value := configs[k]
		w.configs = append(w.configs, config.Setting{Name: k, Value: &value})
	}
	p, err := st.planTopic(st.Load(), w)
	if err != nil {
		st.Log.Warn("an internal topic can't be created", "topic", name, "reason", err.Text)
		return
	}
	st.createTopics([]*topicPlan{p})
}

// needOffsets is the topic of the group coordinators; where nobody has asked for one yet it is created, for which a broker must run. On the loop.
func (st *store) needOffsets() (*topic, error) {
	st.createInternal(protocol.OffsetsTopic)
	m := st.Load()
	if t := m.topic(protocol.OffsetsTopic); t != nil {
		return t, nil
	}
	return nil, fmt.Errorf("no group has a coordinator yet, and %s can't be created: running are the brokers %v; Start one", protocol.OffsetsTopic, m.alive())
}
