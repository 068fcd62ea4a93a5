// Package metadata stores brokers, topics, partitions and configs, and publishes them as immutable
// snapshots.
package metadata
