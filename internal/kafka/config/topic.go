package config

import (
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Topic holds the effective configs of a topic, in Kafka's units.
type Topic struct {
	CleanupPolicyCompact, CleanupPolicyDelete bool
	CompressionType                           string // "producer" keeps what the producer sent
	CompressionGzipLevel                      int32
	CompressionLz4Level                       int32
	CompressionZstdLevel                      int32
	DeleteRetentionMs                         int64
	IndexIntervalBytes                        int32
	LogAppendTime                             bool // message.timestamp.type
	MaxCompactionLagMs, MinCompactionLagMs    int64
	MaxDecompressedMessageBytes               int32 // 0 if the release has no such limit
	MaxMessageBytes                           int32
	MessageTimestampAfterMaxMs                int64
	MessageTimestampAfterSet                  bool // set explicitly, on the topic or the broker
	MessageTimestampBeforeMaxMs               int64
	MinCleanableDirtyRatio                    float64
	MinInsyncReplicas                         int32
	RetentionBytes, RetentionMs               int64 // -1 means no limit
	RetentionMsSet                            bool  // set explicitly, on the topic or the broker
	SegmentBytes                              int32
	SegmentMs, SegmentJitterMs                int64
	UncleanLeaderElection                     bool

	Own map[string]string // the configs that are set on the topic itself
}

// Topic returns the effective configs of a topic. Configs that the topic does not set come from the
// first broker. The caller must not modify the result, because topics may share it.
func (c *Cluster) Topic(name string) *Topic {
	configs, broker := c.topics[name], c.Broker(c.nodes[0])
	if len(configs) == 0 {
		return broker.defaultTopic()
	}
	return newTopic(configs, broker)
}

// defaultTopic returns the effective configs of a topic that sets none itself.
func (v *Values) defaultTopic() *Topic {
	t := concurrent.Load(&v.topic)
	if t == nil {
		t = newTopic(nil, v)
		concurrent.Store(&v.topic, t)
	}
	return t
}

func newTopic(configs map[string]string, broker *Values) *Topic {
	all := broker.catalog.topics()
	get := func(name string) value {
		if d := all.byName[name]; d != nil {
			return topicValue(d, configs, broker)
		}
		return topicValue(topicDefs().byName[name], nil, broker)
	}
	policies := get("cleanup.policy").list
	segment := get("segment.bytes").num
	if _, ok := configs["internal.segment.bytes"]; ok && all.byName["internal.segment.bytes"] != nil { // bypasses the minimum of segment.bytes
		segment = max(get("internal.segment.bytes").num, 1)
	}
	_, afterOnTopic := configs["message.timestamp.after.max.ms"]
	_, afterOnBroker := broker.find("log.message.timestamp.after.max.ms")
	before, after := get("message.timestamp.before.max.ms").num, get("message.timestamp.after.max.ms").num
	if all.byName[timestampDifference] != nil {
		difference := get(timestampDifference).num
		before, after = orDifference(before, difference), orDifference(after, difference)
		afterOnTopic = after != math.MaxInt64 // only a user sets a limit in these releases
	}
	var decompressed int64
	if all.byName[maxDecompressed] != nil {
		decompressed = get(maxDecompressed).num
	}
	return &Topic{
		Own: maps.Clone(configs),

		CleanupPolicyCompact:        slices.Contains(policies, "compact"),
		CleanupPolicyDelete:         slices.Contains(policies, "delete"),
		CompressionType:             get("compression.type").text,
		CompressionGzipLevel:        int32(get("compression.gzip.level").num),
		CompressionLz4Level:         int32(get("compression.lz4.level").num),
		CompressionZstdLevel:        int32(get("compression.zstd.level").num),
		DeleteRetentionMs:           get("delete.retention.ms").num,
		IndexIntervalBytes:          int32(get("index.interval.bytes").num),
		LogAppendTime:               get("message.timestamp.type").text == "LogAppendTime",
		MaxCompactionLagMs:          get("max.compaction.lag.ms").num,
		MinCompactionLagMs:          get("min.compaction.lag.ms").num,
		MaxDecompressedMessageBytes: int32(decompressed),
		MaxMessageBytes:             int32(get("max.message.bytes").num),
		MessageTimestampAfterMaxMs:  after,
		MessageTimestampAfterSet:    afterOnTopic || afterOnBroker,
		MessageTimestampBeforeMaxMs: before,
		MinCleanableDirtyRatio:      get("min.cleanable.dirty.ratio").float,
		MinInsyncReplicas:           int32(get("min.insync.replicas").num),
		RetentionBytes:              get("retention.bytes").num,
		RetentionMs:                 get("retention.ms").num,
		RetentionMsSet:              isExplicit("retention.ms", configs, broker),
		SegmentBytes:                int32(segment),
		SegmentMs:                   get("segment.ms").num,
		SegmentJitterMs:             get("segment.jitter.ms").num,
		UncleanLeaderElection:       get("unclean.leader.election.enable").flag,
	}
}

// isExplicit reports whether a topic config is set on the topic or, by any synonym, on the broker.
func isExplicit(name string, configs map[string]string, broker *Values) bool {
	_, onTopic := configs[name]
	return onTopic || slices.ContainsFunc(topicDefs().byName[name].brokers, func(s brokerSource) bool {
		_, onBroker := broker.find(s.name)
		return onBroker
	})
}

// maxDecompressed limits each record of a compressed batch. Kafka 4.2.2 and 4.4 have it for
// topics and brokers.
const maxDecompressed = "max.decompressed.message.bytes"

// timestampDifference limits timestamps in both directions. Kafka 4.0 removed it.
const timestampDifference = "message.timestamp.difference.max.ms"

// orDifference returns a limit for timestamps in one direction, or difference if there is none.
func orDifference(limit, difference int64) int64 {
	if limit == math.MaxInt64 {
		return difference
	}
	return limit
}

// topicValue returns the effective value of a topic or group config: the one in configs, or else
// the broker's, or else the default.
func topicValue(d *def, configs map[string]string, broker *Values) value {
	if raw, ok := configs[d.name]; ok {
		v, _ := d.parseType(raw) // validated before it was stored
		return v
	}
	if v, ok := fromBroker(d, broker); ok {
		return v
	}
	v, _ := d.parseType(*d.defaultText)
	return v
}

// fromBroker returns the value that a topic or group config inherits from the broker, converted to
// the config's unit. It returns false if there is none.
func fromBroker(d *def, broker *Values) (value, bool) {
	for _, s := range d.brokers {
		v := broker.get(s.name)
		if !v.set {
			continue
		}
		own := *v
		if s.factor != 1 {
			own.num = convert(own.num, s.factor)
		}
		if d.name == "retention.ms" && own.num < 0 {
			own.num = -1
		}
		if s.name == "log.message.timestamp.before.max.ms" || s.name == "log.message.timestamp.after.max.ms" {
			if difference := broker.lookup("log." + timestampDifference); difference.set {
				own.num = orDifference(own.num, difference.num)
			}
		}
		return own, true
	}
	return value{}, false
}

// convert multiplies n by factor, saturating at math.MaxInt64. It leaves a negative number
// unchanged, because that means "no limit" in any unit.
func convert(n, factor int64) int64 {
	if n < 0 {
		return n
	}
	if n > math.MaxInt64/factor {
		return math.MaxInt64
	}
	return n * factor
}

// CheckTopic validates the configs for a new topic.
func (c *Cluster) CheckTopic(configs []Setting) *Error {
	for _, s := range configs {
		if s.Value == nil {
			return &Error{invalidConfig, "Null value not supported for topic configs: " + s.Name}
		}
	}
	return c.checkTopic(configMap(configs), nil)
}

// checkTopic validates the complete set of dynamic configs of a topic, which replace the stored
// ones.
func (c *Cluster) checkTopic(configs, stored map[string]string) *Error {
	if err := checkConfigs("topic", c.catalog.topics(), changed(configs, stored)); err != nil {
		return err
	}
	broker := c.Broker(c.nodes[0])
	if len(configs) == 0 {
		t := broker.defaultTopic()
		return checkLag(t.MinCompactionLagMs, t.MaxCompactionLagMs)
	}
	if topicValue(topicDefs().byName["remote.storage.enable"], configs, broker).flag && !broker.Bool("remote.log.storage.system.enable") {
		return &Error{invalidConfig, "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage."}
	}
	lag := func(name string) int64 { return topicValue(topicDefs().byName[name], configs, broker).num }
	return checkLag(lag("min.compaction.lag.ms"), lag("max.compaction.lag.ms"))
}

func checkLag(minLag, maxLag int64) *Error {
	if minLag > maxLag {
		return &Error{invalidConfig, "conflict topic config setting min.compaction.lag.ms (" + strconv.FormatInt(minLag, 10) +
			") > max.compaction.lag.ms (" + strconv.FormatInt(maxLag, 10) + ")"}
	}
	return nil
}
