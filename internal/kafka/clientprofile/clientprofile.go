// Package clientprofile identifies client libraries and says how long each one's heartbeat
// response may be held without stalling it.
package clientprofile

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Library is a client library that heartbeats in the background.
type Library uint8

const (
	Other Library = iota // its heartbeats are never held
	FranzGo
	Java
	Librdkafka // including its bindings
)

// Default software names in ApiVersions.
const (
	FranzGoSoftware = "kgo"
	JavaSoftware    = "apache-kafka-java"
)

const (
	librdkafkaSoftware = "librdkafka"
	saramaSoftware     = "sarama"
)

// Name returns the software name that identifies a client's library. Some bindings of librdkafka
// send their own name, and mention librdkafka only in their version.
func Name(software, version string) string {
	if Of(software) == Other && strings.Contains(version, librdkafkaSoftware) {
		return librdkafkaSoftware
	}
	return software
}

// Of returns the library that sends this software name in ApiVersions.
func Of(software string) Library {
	switch {
	case hasPrefix(software, FranzGoSoftware):
		return FranzGo
	case hasPrefix(software, JavaSoftware):
		return Java
	case hasPrefix(software, librdkafkaSoftware), hasPrefix(software, "confluent-kafka-"):
		return Librdkafka
	}
	return Other
}

// neverHeld lists the known libraries whose other work would wait for a held heartbeat.
var neverHeld = []string{saramaSoftware, "kafkajs", "kafka-python", "aiokafka"}

// Unrecognized reports whether a client sent a software name that this package does not know.
func Unrecognized(software string) bool {
	return software != "" && Of(software) == Other &&
		!slices.ContainsFunc(neverHeld, func(name string) bool { return hasPrefix(software, name) })
}

// CanRemainInGroup reports whether a client is a Java consumer that can close without leaving its
// group (KIP-1092, since 4.1). An unreadable version counts as a new one.
func CanRemainInGroup(software, version string) bool {
	if Of(software) != Java {
		return false
	}
	var major, minor int
	read, _ := fmt.Sscanf(version, "%d.%d", &major, &minor)
	return read == 0 || major > 4 || major == 4 && minor >= 1
}

// IsSarama reports whether the software name is sarama's.
func IsSarama(software string) bool { return hasPrefix(software, saramaSoftware) }

func hasPrefix(s, prefix string) bool {
	return len(s) >= len(prefix) && strings.EqualFold(s[:len(prefix)], prefix)
}

// IsFranzGoJoinReason reports whether the reason in a JoinGroup request is one of franz-go's.
func IsFranzGoJoinReason(reason string) bool {
	return reason == "beginning to manage the group lifecycle" || reason == "rejoining from normal rebalance"
}

// IsFranzGoMemberID reports whether a KIP-848 member ID has franz-go's form: 16 bytes in padded
// base64. Java and librdkafka omit the padding.
func IsFranzGoMemberID(id string) bool { return len(id) == 24 && strings.HasSuffix(id, "==") }

// ClassicHold returns how long the response to a classic Heartbeat may be held. A result of zero
// or less means that it must not be held. That is so for franz-go, which cannot start a rejoin
// while a heartbeat is in flight and sends nothing that would end the hold.
func (l Library) ClassicHold(session time.Duration) time.Duration {
	switch l {
	case Java: // request.timeout.ms is 30 s
		return min(15*time.Second, session/3)
	case Librdkafka:
		// librdkafka measures its session from response to response. Its interval may be half
		// of the session, and when idle it checks the interval only once a second.
		return min(15*time.Second, session/3, session/2-1500*time.Millisecond)
	}
	return 0
}

// ConsumerHold returns how long the response to a KIP-848 heartbeat may be held, given the
// interval that the coordinator sets. Zero means that it must not be held. That is so for
// librdkafka, which uses the interval as the request's timeout.
func (l Library) ConsumerHold(interval time.Duration) time.Duration {
	switch l {
	case FranzGo: // it cannot report a new subscription while a heartbeat is in flight
		return interval
	case Java: // it polls in a busy loop once a heartbeat has been in flight for an interval
		return interval / 2
	}
	return 0
}
