package dockerimage

import (
	"cmp"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// RedpandaSettings maps Redpanda's cluster properties to the Kafka settings with the same values.
var RedpandaSettings = map[string]string{
	"auto_create_topics_enabled":    "auto.create.topics.enable",
	"default_topic_partitions":      "num.partitions",
	"default_topic_replications":    "default.replication.factor",
	"group_topic_partitions":        "offsets.topic.num.partitions",
	"kafka_batch_max_bytes":         "message.max.bytes",
	"log_retention_ms":              "log.retention.ms",
	"log_cleanup_policy":            "log.cleanup.policy",
	"log_message_timestamp_type":    "log.message.timestamp.type",
	"group_min_session_timeout_ms":  "group.min.session.timeout.ms",
	"group_max_session_timeout_ms":  "group.max.session.timeout.ms",
	"group_initial_rebalance_delay": "group.initial.rebalance.delay.ms",
}

// FromRedpanda calls put for each of Kafka's settings that Redpanda's cluster properties stand for.
// property returns "" for one that is not set.
func FromRedpanda(property func(name string) string, superUsers []string, put func(setting, value, property string)) {
	for name, setting := range RedpandaSettings {
		if value := property(name); value != "" {
			put(setting, value, name)
		}
	}
	if cmp.Or(property("kafka_enable_authorization"), property("enable_sasl")) == "true" {
		put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "kafka_enable_authorization")
		if len(superUsers) > 0 {
			put("super.users", "User:"+strings.Join(superUsers, ";User:"), "superusers")
		}
	}
}

// IsHarmlessInRedpanda reports whether no Kafka client can notice that a cluster property is ignored.
func IsHarmlessInRedpanda(name, value string) bool {
	return config.Matches(name, "enable_idempotence", "enable_transactions") && value == "true" || config.Matches(name,
		"data_transforms_*", "storage_min_free_bytes", "topic_partitions_per_shard", "topic_memory_per_partition", "topic_fds_per_partition",
		"log_segment_size_min", "write_caching_default", "fetch_reads_debounce_timeout", "enable_metrics_reporter")
}
