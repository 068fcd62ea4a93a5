package share

import (
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/partitionlog"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// groupConfig is an immutable copy of a group's configs.
type groupConfig struct {
	sharepartition.Config
	reset       string // share.auto.offset.reset
	letterTopic string // errors.deadletterqueue.topic.name
	copyRecords bool   // errors.deadletterqueue.copy.record.enable
}

// readConfig runs on the loop.
func (m *Manager) readConfig(id string) *groupConfig {
	text := func(name, fallback string) string {
		if v, ok := m.Meta.Configs.GroupSetting(id, name); ok {
			return v
		}
		return fallback
	}
	number := func(name string) int {
		if n, err := strconv.Atoi(text(name, "")); err == nil {
			return n
		}
		return m.Meta.ClusterValues().Int("group." + name)
	}
	c := &groupConfig{
		reset:       text("share.auto.offset.reset", "latest"),
		letterTopic: text(config.DeadLetterTopic, ""),
		copyRecords: strings.EqualFold(text("errors.deadletterqueue.copy.record.enable", "false"), "true"),
	}
	c.Config = sharepartition.Config{
		LockDuration:  time.Duration(number("share.record.lock.duration.ms")) * time.Millisecond,
		DeliveryLimit: number("share.delivery.count.limit"),
		MaxLocks:      number("share.partition.max.record.locks"),
		ReadCommitted: m.ReadsCommitted(id),
		Renew:         strings.EqualFold(text("share.renew.acknowledge.enable", "true"), "true"),
		DeadLetter:    c.letterTopic != "" && m.Meta.Finalized("share.version") >= 2,
	}
	return c
}

func (m *Manager) configChanged() {
	for _, g := range m.groups {
		c := m.readConfig(g.id)
		if *concurrent.Swap(&g.config, c) == *c {
			continue
		}
		for _, p := range g.partitions {
			p.mu.Lock()
			if p.state != nil {
				p.state.SetConfig(c.Config)
			}
			p.wakeReaders()
			p.mu.Unlock()
		}
	}
}

func (c *groupConfig) lockMillis() int32 { return int32(c.LockDuration.Milliseconds()) }

// resetTimestamp returns the ListOffsets timestamp at which a new share-partition starts.
func (c *groupConfig) resetTimestamp(now time.Time) int64 {
	if period, ok := strings.CutPrefix(c.reset, "by_duration:"); ok {
		return int64(max(0, float64(now.UnixMilli())-config.PeriodMillis(period)))
	}
	if c.reset == "earliest" {
		return partitionlog.TimestampEarliest
	}
	return partitionlog.TimestampLatest
}
