package kfake

import (
	"time"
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
	for _, info := range c.userTopics() {
		ms, limit := retention(c.k, info.Name)
		t := c.k.Topic(info.Name)
		// The calls below fail only if the topic has been deleted meanwhile.
		if ms >= 0 {
			oldest := time.UnixMilli(max(c.k.Now().UnixMilli()-ms, 0))
			for _, p := range info.Partitions {
				if offset, err := t.OffsetAt(p.Partition, oldest); err == nil {
					_ = expire(c.k, info.Name, p.Partition, offset)
				}
			}
		}
		if limit >= 0 {
			for _, p := range info.Partitions {
				if offset, err := tailStart(c.k, info.Name, p.Partition, limit); err == nil {
					_ = expire(c.k, info.Name, p.Partition, offset)
				}
			}
		}
		_ = t.ApplyRetention()
	}
}
