package config

import (
	"path"
	"slices"
	"strings"
)

// This file lists the broker settings that fakekafka can ignore without a warning. Most functions
// also get names that Kafka does not have, because any KAFKA_ variable looks like a setting.

// IsHarmless reports whether no client can notice that a setting is ignored.
func IsHarmless(name string) bool {
	betweenBrokers := Matches(name, "broker.id*", "controlled.shutdown.*", "auto.leader.rebalance.enable", "leader.imbalance.*",
		"sasl.mechanism.*.protocol", "*ssl.endpoint.identification.algorithm")
	return Matches(name, "log.dir", "log.dirs") || IsTuning(name) || !HasEffect(name) && (betweenBrokers || IsInfrastructure(name))
}

// IsTuning reports whether a setting without effect only tunes Kafka's threads, buffers, disks,
// metrics or traffic between brokers.
func IsTuning(name string) bool {
	return !HasEffect(name) && !strings.HasPrefix(name, "sasl.") && Matches(name,
		"*.threads", "*.threads.*", "*.thread.pool.size", "*.purgatory.*", "*.buffer.*", "queued.max.*", "*.append.linger.ms",
		"controller.*", "process.roles", "broker.*.ms", "initial.broker.*", "*inter.broker.*", "early.start.listeners",
		"metadata.*", "internal.metadata.*", "*metric*", "socket.*", "request.timeout.ms", "server.max.startup.time.ms",
		"replica.*", "num.replica.*", "*replication.quota.*",
		"log.flush.*", "log.cleaner.io.*", "log.dir.*", "log.preallocate", "log.index.size.max.bytes", "log.segment.delete.delay.ms")
}

// IsInfrastructure reports whether a name that Kafka 4 does not know configures ZooKeeper, the
// controllers, the JVM, a vendor's extension, an image's scripts or the clients in its container.
func IsInfrastructure(name string) bool {
	return IsVendorSetting(name) || Matches(name, "zookeeper.*", "controller.*", "kraft.*", "enable.kraft", "initial.controllers", "inter.broker.*",
		"broker.id.generation.enable", "reserved.broker.max.id", "log.message.format.version", "control.plane.listener.name",
		"opts", "*.opts", "*jmx*", "*log4j*", "debug", "home", "version",
		"*.command", "skip.kraft.*", "mounted.conf.dir", "extra.flags", "*ssl.*.filename", "*ssl.*.credentials",
		"java.security.auth.login.config", "client.listener.name", "client.sasl.*", "producer.*", "consumer.*",
		"max.request.size", "max.partition.fetch.bytes", "bootstrap.servers", "security.protocol", "sasl.mechanism",
		"service.host", "service.port*", "port.*.tcp*") // Kubernetes sets them for a service named kafka
}

// IsVendorSetting reports whether a name configures Confluent's extensions, REST proxy or schema
// registry. No setting of Apache Kafka has such a prefix, so the name is not a misspelling of one.
func IsVendorSetting(name string) bool {
	return Matches(name, "confluent.*", "rest.*", "schema.registry.*")
}

// IsLegacyAddress reports whether a setting is one of those that listeners replaced in Kafka 3.0.
func IsLegacyAddress(name string) bool {
	return Matches(name, "port", "host.name", "advertised.port", "advertised.host.name")
}

// Matches reports whether a name matches one of the patterns of [path.Match].
func Matches(name string, patterns ...string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		ok, _ := path.Match(pattern, name) // the patterns are constants
		return ok
	})
}
