package clientcmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const topicsIntro = `fakekafka topics lists the topics of a running fakekafka. With a name, it shows
that topic's partitions, offsets and configs. The verbs change topics.

Usage:
  fakekafka topics [flags] [NAME]
  fakekafka topics create NAME...              Create topics.
  fakekafka topics add-partitions NAME -num N  Add N partitions.
  fakekafka topics empty NAME...               Delete all records. The configs
                                               and the groups' offsets remain.
  fakekafka topics delete NAME...              Delete topics.

Examples:
  fakekafka topics
  fakekafka topics orders
  fakekafka topics orders -json
  fakekafka topics create orders -p 6 -c retention.ms=3600000

Flags:
`

// mainConfigs are in the table even if they have their default values.
var mainConfigs = []string{"cleanup.policy", "max.message.bytes", "min.insync.replicas", "retention.bytes", "retention.ms"}

func listTopics(ctx context.Context, in *inspection) error {
	var response struct{ Topics []topicInfo }
	if err := in.get(ctx, "topics", &response); err != nil {
		return err
	}
	in.tables.start("TOPIC", "PARTITIONS", "RECORDS", "SIZE")
	for _, t := range response.Topics {
		in.tables.row(t.Name, t.PartitionCount, t.Records, textfmt.Bytes(t.Bytes))
	}
	if len(response.Topics) == 0 {
		in.note = "there are no topics on " + in.client.cluster.Brokers[0]
	}
	return nil
}

func describeTopic(ctx context.Context, in *inspection, name string) error {
	var topic topicInfo
	if err := in.get(ctx, topicPath(name), &topic); err != nil {
		return err
	}
	var configs topicConfigs
	if err := in.get(ctx, topicPath(name)+"/configs", &configs); err != nil {
		return err
	}

	t := &in.tables
	t.start("TOPIC", topic.Name)
	t.row("RECORDS", topic.Records)
	t.row("REPLICAS", topic.Replicas)
	for _, part := range sorted.Keys(topic.Subjects) {
		t.row("SUBJECT", topic.Subjects[part])
	}

	t.start("PARTITION", "LEADER", "START", "STABLE", "END", "RECORDS", "SIZE")
	for _, p := range topic.Partitions {
		leader := ""
		if p.Leader >= 0 {
			leader = fmt.Sprint(p.Leader)
		}
		t.row(p.Partition, leader, p.Start, p.Stable, p.End, p.Records, textfmt.Bytes(p.Bytes))
	}

	t.start("CONFIG", "SOURCE", "VALUE")
	for _, c := range configs.Configs {
		if c.Source != "default" || slices.Contains(mainConfigs, c.Name) {
			t.row(c.Name, c.Source, c.Value)
		}
	}
	in.note = "the other configs have their defaults; -json prints all"
	in.warning = topic.unreadable(nil)
	return nil
}
