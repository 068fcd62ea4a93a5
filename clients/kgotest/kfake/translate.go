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
		immediateCoordinators(),
		fakekafka.MaxFetchWait(0),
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

		// kfake assigns partitions without a pause.
		"group.consumer.assignment.interval.ms": "0",
		"group.share.assignment.interval.ms":    "0",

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
	// The heartbeat interval is 5 s, as in kfake and Kafka. Setting it turns fakekafka's shorter one
	// off. Kafka requires a session to outlast it.
	for _, prefix := range []string{"group.consumer.", "group.share."} {
		interval := 5000
		if session, err := strconv.Atoi(configs[prefix+"session.timeout.ms"]); err == nil && session <= interval {
			interval = min(100, max(session/3, 1))
		}
		if name := prefix + "heartbeat.interval.ms"; configs[name] == "" {
			configs[name] = strconv.Itoa(interval)
		}
	}
	return configs
}

func (c *config) maxVersions() []fakekafka.Option {
	if c.versions == nil {
		return nil
	}
	var opts []fakekafka.Option
	for key := range int16(kmsg.MaxKey + 1) {
		api := fakekafka.API(key)
		if _, err := fakekafka.ParseAPI(api.String()); err != nil {
			continue // newer than the Kafka release that fakekafka implements
		}
		version, ok := c.versions.LookupMaxKeyVersion(key)
		switch {
		case api == fakekafka.ApiVersions:
			version = max(version, 0) // kfake serves it even for a release that lacks it
		case !ok, version < oldestVersion(kmsg.Key(key)):
			version = -1
		}
		opts = append(opts, fakekafka.MaxVersion(api, version))
	}
	return append(opts, fittingRelease(), legacyVersions())
}

// oldestVersion returns the oldest version of an API that the brokers can serve.
func oldestVersion(key kmsg.Key) int16 {
	switch key {
	case kmsg.Produce: // earlier versions have message format v0 or v1, which kfake lacks too
		return 3
	case kmsg.Fetch:
		return 4
	case kmsg.ShareGroupHeartbeat, kmsg.ShareGroupDescribe, kmsg.ShareFetch, kmsg.ShareAcknowledge:
		return 1 // version 0 was a preview in Kafka 4.0
	}
	return 0
}
