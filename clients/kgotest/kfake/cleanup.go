package kfake

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kfakehooks"
)

// Compact runs the log cleaner on every topic whose cleanup.policy includes compact.
func (c *Cluster) Compact() {
	for _, t := range c.userTopics() {
		_ = c.k.Topic(t.Name).Compact() // it fails for the other topics
	}
}

// ApplyRetention deletes the records that are older than retention.ms, and the oldest batches of a
// partition that exceeds retention.bytes, from every topic whose cleanup.policy includes delete. As
// in kfake, it does not wait for a whole segment to expire.
func (c *Cluster) ApplyRetention() {
	const week = 7 * 24 * time.Hour
	for _, info := range c.userTopics() {
		if !strings.Contains(cmp.Or(info.Configs["cleanup.policy"], c.cfg.configs["log.cleanup.policy"], "delete"), "delete") {
			continue
		}
		t := c.k.Topic(info.Name)
		// The calls below fail only if the topic has been deleted meanwhile.
		if ms := c.retention(info, "retention.ms", week.Milliseconds()); ms >= 0 {
			oldest := time.UnixMilli(max(c.k.Now().UnixMilli()-ms, 0))
			for _, p := range info.Partitions {
				if offset, err := t.OffsetAt(p.Partition, oldest); err == nil {
					_ = t.DeleteRecords(p.Partition, offset)
				}
			}
		}
		if limit := c.retention(info, "retention.bytes", -1); limit >= 0 {
			for _, p := range info.Partitions {
				if offset, err := kfakehooks.TailStart(c.k, info.Name, p.Partition, limit); err == nil {
					_ = t.DeleteRecords(p.Partition, offset)
				}
			}
		}
		_ = t.ApplyRetention()
	}
}

// retention returns a topic's retention config, or else the one that the brokers started with.
func (c *Cluster) retention(t fakekafka.TopicInfo, name string, fallback int64) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(cmp.Or(t.Configs[name], c.cfg.configs["log."+name])), 10, 64)
	if err != nil {
		return fallback
	}
	return n
}
