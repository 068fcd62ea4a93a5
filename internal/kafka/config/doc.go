// Package config defines the broker, topic, group and client metrics configs of Apache Kafka 4.3.1,
// with their types, defaults, validators and synonyms. It implements the rules of DescribeConfigs,
// AlterConfigs and IncrementalAlterConfigs.
//
// A [Cluster] holds the static configs, which are set at startup, and the dynamic configs, which
// are set at run time. In exported names, "setting" means one config.
//
// # Invariants
//
//   - A Cluster has no lock. The caller must serialize access to it.
//   - [Values] and [Topic] are immutable, so any goroutine may read them. A change produces new
//     ones.
//   - Values are validated before they are stored. An alter request changes each resource
//     completely or not at all.
//   - A broker config comes from the first of these that has it: the broker's dynamic configs, the
//     cluster-wide dynamic configs, the static configs, [Defaults], and Kafka's defaults. Topics
//     and groups inherit from the broker what they do not set.
//
// # KIPs
//
//   - DescribeConfigs and AlterConfigs: KIP-133 and KIP-569
//   - Dynamic broker configs and synonyms: KIP-226
//   - IncrementalAlterConfigs and broker loggers: KIP-339 and KIP-412
//   - Configs in CreateTopics responses: KIP-525
//   - Client metrics subscriptions: KIP-714
//   - Group configs: KIP-848
//   - Cluster-wide min.insync.replicas: KIP-966
package config
