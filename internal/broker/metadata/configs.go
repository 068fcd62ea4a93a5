package metadata

import (
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// BrokerConfig holds the parsed broker configs that every start, connection and new topic needs.
// Clusters with default configs share one value, so a new cluster need not look up a hundred names.
type BrokerConfig struct {
	Groups model.Config // the options override some fields
	Log    partitionlog.Config

	ShareEnabled           bool // group.share.enable, which only older releases have
	FrameLimit             int32
	MaxConnections         int
	MaxConnectionsPerIP    int
	PerIPOverrides         string
	ConnectionsMaxIdle     time.Duration
	FetchSessionSlots      int
	OffsetsCodec           int // the compression of the coordinator's batches
	logTaskDelay           time.Duration
	producerExpiryInterval time.Duration
	TxnTimeoutInterval     time.Duration
	TxnExpiryInterval      time.Duration
}

// BrokerConfig returns a broker's current parsed configs. Any goroutine may call it.
func (st *Store) BrokerConfig(node int32) *BrokerConfig { return deriveFrom(st.Values(node)) }

func deriveFrom(v *config.Values) *BrokerConfig { return v.Derived(derive).(*BrokerConfig) }

func derive(v *config.Values) any {
	return &BrokerConfig{
		Groups:                 groupConfig(v),
		ShareEnabled:           v.Enabled("group.share.enable"),
		FrameLimit:             v.Int32("socket.request.max.bytes"),
		MaxConnections:         v.Int("max.connections"),
		MaxConnectionsPerIP:    v.Int("max.connections.per.ip"),
		PerIPOverrides:         v.String("max.connections.per.ip.overrides"),
		ConnectionsMaxIdle:     v.Duration("connections.max.idle.ms"),
		FetchSessionSlots:      v.Int("max.incremental.fetch.session.cache.slots"),
		OffsetsCodec:           v.Int("offsets.topic.compression.codec"),
		logTaskDelay:           v.Duration("log.initial.task.delay.ms"),
		producerExpiryInterval: v.Duration(producerExpiryInterval),
		TxnTimeoutInterval:     v.Duration(TxnTimeoutInterval),
		TxnExpiryInterval:      v.Duration(TxnExpiryInterval),
		Log: partitionlog.Config{
			ProducerIDExpirationMs:  v.Int64("producer.id.expiration.ms"),
			TransactionVerification: v.Bool("transaction.partition.verification.enable"),
		},
	}
}

// groupConfig extracts the configs of the group shards.
func groupConfig(v *config.Values) model.Config {
	var cfg model.Config
	cfg.InitialRebalanceDelay = v.Duration("group.initial.rebalance.delay.ms")
	cfg.MinSessionTimeout = v.Duration("group.min.session.timeout.ms")
	cfg.MaxSessionTimeout = v.Duration("group.max.session.timeout.ms")
	cfg.MaxSize = v.Int("group.max.size")
	cfg.OffsetMetadataMaxBytes = v.Int("offset.metadata.max.bytes")
	cfg.OffsetsRetention = v.Duration("offsets.retention.minutes")
	cfg.OffsetsRetentionCheck = v.Duration("offsets.retention.check.interval.ms")
	cfg.ConsumerSessionTimeout = v.Duration("group.consumer.session.timeout.ms")
	cfg.ConsumerMinSession = v.Duration("group.consumer.min.session.timeout.ms")
	cfg.ConsumerMaxSession = v.Duration("group.consumer.max.session.timeout.ms")
	cfg.ConsumerHeartbeat = v.Duration("group.consumer.heartbeat.interval.ms")
	cfg.ConsumerMinHeartbeat = v.Duration("group.consumer.min.heartbeat.interval.ms")
	cfg.ConsumerMaxHeartbeat = v.Duration("group.consumer.max.heartbeat.interval.ms")
	cfg.ConsumerAssignment = v.Duration("group.consumer.assignment.interval.ms")
	cfg.ConsumerMinAssignment = v.Duration("group.consumer.min.assignment.interval.ms")
	cfg.ConsumerMaxAssignment = v.Duration("group.consumer.max.assignment.interval.ms")
	cfg.ConsumerMaxSize = v.Int("group.consumer.max.size")
	cfg.ConsumerRegexRefresh = v.Duration("group.consumer.regex.refresh.interval.ms")
	cfg.ConsumerMigrationPolicy = strings.ToLower(v.String("group.consumer.migration.policy"))
	cfg.ConsumerProtocol = slices.Contains(v.List("group.coordinator.rebalance.protocols"), "consumer")
	for prefix, c := range map[string]*model.ProtocolConfig{"group.share.": &cfg.Share, "group.streams.": &cfg.Streams} {
		c.SessionTimeout, c.HeartbeatInterval = v.Duration(prefix+"session.timeout.ms"), v.Duration(prefix+"heartbeat.interval.ms")
		c.AssignmentInterval, c.MaxSize = v.Duration(prefix+"assignment.interval.ms"), v.Int(prefix+"max.size")
	}
	cfg.Streams.InitialDelay = v.Duration("group.streams.initial.rebalance.delay.ms")
	cfg.Streams.Standbys = v.Int("group.streams.num.standby.replicas")
	for _, name := range v.List("group.consumer.assignors") {
		if a := serverAssignor(name); a != nil {
			cfg.Assignors = append(cfg.Assignors, a)
		}
	}
	cfg.Assignors = slices.Clip(cfg.Assignors) // the value is shared, so append must copy
	return cfg
}

// logConfig builds the configuration of a partition's log from the topic's and the broker's
// configs.
func logConfig(t *config.Topic, d *BrokerConfig) partitionlog.Config {
	c := partitionlog.Config{
		CleanupDelete:           t.CleanupPolicyDelete,
		CleanupCompact:          t.CleanupPolicyCompact,
		CompressionType:         t.CompressionType,
		GzipLevel:               int(t.CompressionGzipLevel),
		LZ4Level:                int(t.CompressionLz4Level),
		ZstdLevel:               int(t.CompressionZstdLevel),
		MaxMessageBytes:         int(t.MaxMessageBytes),
		TimestampType:           partitionlog.CreateTime,
		TimestampBeforeMaxMs:    t.MessageTimestampBeforeMaxMs,
		TimestampAfterMaxMs:     t.MessageTimestampAfterMaxMs,
		RetentionMs:             t.RetentionMs,
		RetentionBytes:          t.RetentionBytes,
		SegmentBytes:            int(t.SegmentBytes),
		SegmentMs:               t.SegmentMs,
		SegmentJitterMs:         t.SegmentJitterMs,
		IndexIntervalBytes:      int(t.IndexIntervalBytes),
		DeleteRetentionMs:       t.DeleteRetentionMs,
		MinCompactionLagMs:      t.MinCompactionLagMs,
		MaxCompactionLagMs:      t.MaxCompactionLagMs,
		MinCleanableDirtyRatio:  t.MinCleanableDirtyRatio,
		ProducerIDExpirationMs:  d.Log.ProducerIDExpirationMs,
		TransactionVerification: d.Log.TransactionVerification,

		MaxDecompressedMessageBytes: int(t.MaxDecompressedMessageBytes),
	}
	if faketime.IsVirtual() {
		c.CalendarTime, c.StrictTimestampAfter = faketime.RealNow().UnixMilli(), t.MessageTimestampAfterSet
	}
	if t.LogAppendTime {
		c.TimestampType = partitionlog.LogAppendTime
	}
	return c
}

// LogDir returns the name of a broker's log directory: the first of log.dirs, or else log.dir.
func (st *Store) LogDir(node int32) string {
	v := st.Values(node)
	if dirs := v.List("log.dirs"); len(dirs) > 0 && dirs[0] != "" {
		return dirs[0]
	}
	return v.String("log.dir")
}

// serverAssignor returns a built-in assignor by its name or Java class name, or nil.
func serverAssignor(name string) assignors.ServerAssignor {
	switch name {
	case "uniform", "org.apache.kafka.coordinator.group.assignor.UniformAssignor":
		return assignors.NewUniform()
	case "range", "org.apache.kafka.coordinator.group.assignor.RangeAssignor":
		return assignors.NewServerRange()
	}
	return nil
}

// The configs that set the intervals of the transaction coordinator's periodic tasks.
const (
	TxnTimeoutInterval = "transaction.abort.timed.out.transaction.cleanup.interval.ms"
	TxnExpiryInterval  = "transaction.remove.expired.transaction.cleanup.interval.ms"
)
