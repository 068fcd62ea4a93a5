package kfake

import (
	"log/slog"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// rack is the rack of each broker that the cluster starts with.
const rack = "krack"

// translate returns the options that make fakekafka act as kfake does with this configuration.
func (c *config) translate() ([]fakekafka.Option, error) {
	opts, err := c.security()
	if err != nil {
		return nil, err
	}
	opts = append(opts,
		fakekafka.ClusterID(c.clusterID),
		fakekafka.Racks(slices.Repeat([]string{rack}, c.brokers)...),
		fakekafka.ImmediateAutoCreate(),
		fakekafka.Logger(slog.New(logHandler{logger: c.log()})),
	)
	for id := range c.brokers {
		port := 0
		if len(c.ports) > 0 {
			port = c.ports[id]
		}
		opts = append(opts, fakekafka.Broker(id, loopback(port)))
	}
	if c.listen != nil {
		opts = append(opts, fakekafka.ListenFunc(c.listen))
	}
	for name, value := range c.brokerConfigs() {
		opts = append(opts, fakekafka.Config(name, value))
	}
	for _, topic := range slices.Sorted(maps.Keys(c.seeds)) {
		opts = append(opts, fakekafka.Topic(topic, c.partitionCount(c.seeds[topic])))
	}
	if c.dataDir != "" {
		opts = append(opts, fakekafka.DataDir(c.dataDir))
		if c.fsync {
			opts = append(opts, fakekafka.Fsync())
		}
	}
	return append(opts, c.maxVersions()...), nil
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

func (c *config) partitionCount(requested int32) int {
	if requested < 1 {
		return c.partitions
	}
	return int(requested)
}

// brokerConfigs returns the configs in which kfake differs from Kafka, overridden by the user's.
func (c *config) brokerConfigs() map[string]string {
	const century = "3153600000000"
	configs := map[string]string{
		"auto.create.topics.enable":        strconv.FormatBool(c.autoCreate),
		"num.partitions":                   strconv.Itoa(c.partitions),
		"default.replication.factor":       "3",
		"group.initial.rebalance.delay.ms": "0",
		"group.max.session.timeout.ms":     "300000",

		// kfake accepts any timestamp, and does not clean logs by itself while a test runs.
		"log.message.timestamp.after.max.ms": strconv.FormatInt(math.MaxInt64, 10),
		"log.initial.task.delay.ms":          century,
		"log.cleaner.backoff.ms":             "3600000",

		// kfake has no lower bounds for these group settings.
		"group.consumer.min.heartbeat.interval.ms": "1",
		"group.consumer.min.session.timeout.ms":    "1",
		"group.share.min.heartbeat.interval.ms":    "1",
		"group.share.min.session.timeout.ms":       "1",
		"group.share.min.record.lock.duration.ms":  "1000",
	}
	if !c.acls {
		configs["allow.everyone.if.no.acl.found"] = "true" // see security
	}
	for name, value := range c.configs {
		if value != "" {
			configs[name] = value
		}
	}
	// These tune kfake's own implementation.
	delete(configs, "share.record.lock.sweep.interval.ms")
	delete(configs, "state.log.compact.bytes")

	if n, err := strconv.Atoi(configs["default.replication.factor"]); err == nil {
		configs["default.replication.factor"] = strconv.Itoa(min(n, c.brokers))
	}
	// Kafka requires a session to outlast its heartbeat interval, which is 5 s by default.
	for _, prefix := range []string{"group.consumer.", "group.share."} {
		session, err := strconv.Atoi(configs[prefix+"session.timeout.ms"])
		if interval := prefix + "heartbeat.interval.ms"; err == nil && session <= 5000 && configs[interval] == "" {
			configs[interval] = strconv.Itoa(min(100, max(session/3, 1)))
		}
	}
	return configs
}

func (c *config) maxVersions() (opts []fakekafka.Option) {
	if c.versions == nil {
		return nil
	}
	for key := range int16(kmsg.MaxKey + 1) {
		api := fakekafka.API(key)
		if _, err := fakekafka.ParseAPI(api.String()); err != nil {
			continue // newer than the Kafka release that fakekafka implements
		}
		version, ok := c.versions.LookupMaxKeyVersion(key)
		if !ok {
			version = -1
		}
		opts = append(opts, fakekafka.MaxVersion(api, version))
	}
	return opts
}
