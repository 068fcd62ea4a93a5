package fakekafka

import (
	"fmt"
	"math"
)

// expiryTime returns the Unix milliseconds before which records exceed the topic's retention.ms.
func (t *TopicHandle) expiryTime() int64 {
	if !t.k.IsReal() {
		if topic := t.k.embeddedNow().Meta.Load().Topic(t.name); topic != nil {
			return t.k.core.Backend.Now().UnixMilli() - topic.Configs.RetentionMs
		}
	}
	return math.MinInt64
}

// retentionHint returns a hint if retention can already delete records that were just seeded, or
// "". Of those, expired are older than expiryTime.
func (t *TopicHandle) retentionHint(seeded, expired int) string {
	if t.k.IsReal() || seeded == 0 {
		return ""
	}
	topic := t.k.embeddedNow().Meta.Load().Topic(t.name)
	if topic == nil || !topic.Configs.CleanupPolicyDelete {
		return ""
	}
	c := topic.Configs
	if expired > 0 && c.RetentionMs >= 0 && !c.LogAppendTime {
		return fmt.Sprintf("topic %q got %s older than its retention.ms=%d, which the next retention check can delete; set retention.ms=-1 on the topic to keep all records",
			t.name, count(expired, "record"), c.RetentionMs)
	}
	if c.RetentionBytes < 0 {
		return ""
	}
	info, _ := t.Describe() // a deleted topic has no partitions
	for _, p := range info.Partitions {
		if p.Bytes > c.RetentionBytes {
			return fmt.Sprintf("partition %d of topic %q exceeds its retention.bytes=%d, so the next retention check can delete records; set retention.bytes=-1 on the topic to keep them",
				p.Partition, t.name, c.RetentionBytes)
		}
	}
	return ""
}

// firstRetentionHint returns retentionHint once per topic, because tests call Produce in loops.
func (t *TopicHandle) firstRetentionHint(records []Record) string {
	if _, given := t.k.topics.retentionHinted.Load(t.name); given {
		return ""
	}
	expiry := t.expiryTime()
	expired := 0
	for _, r := range records {
		if !r.Timestamp.IsZero() && r.Timestamp.UnixMilli() < expiry {
			expired++
		}
	}
	hint := t.retentionHint(len(records), expired)
	if hint != "" {
		t.k.topics.retentionHinted.Store(t.name, true)
	}
	return hint
}
