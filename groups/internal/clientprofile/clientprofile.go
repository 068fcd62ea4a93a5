// Package clientprofile identifies client libraries and says how long each one's heartbeat
// response may be held without stalling it.
package clientprofile

import (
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

// Of returns the library that sends this software name in ApiVersions.
func Of(software string) Library {
	switch {
	case hasPrefix(software, FranzGoSoftware):
		return FranzGo
	case hasPrefix(software, JavaSoftware):
		return Java
	case hasPrefix(software, "librdkafka"), hasPrefix(software, "confluent-kafka-"):
		return Librdkafka
	}
	return Other
}

// Unrecognized reports whether a client sent a software name that this package does not know.
// Sarama and KafkaJS are known: a held heartbeat would block their other work.
func Unrecognized(software string) bool {
	return software != "" && Of(software) == Other && !hasPrefix(software, "sarama") && !hasPrefix(software, "kafkajs")
}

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

// ClassicHold returns how long the response to a classic Heartbeat may be held.
// A result of zero or less means that it must not be held.
func (l Library) ClassicHold(session time.Duration, p *Pace) time.Duration {
	switch l {
	case FranzGo:
		// franz-go closes the connection after 10 s. It also cannot start a rejoin while a
		// heartbeat is in flight, so its own interval bounds the hold.
		return p.bound(min(8*time.Second, session/3))
	case Java: // request.timeout.ms is 30 s
		return min(15*time.Second, session/3)
	case Librdkafka:
		// librdkafka measures its session from response to response. Its interval may be half
		// of the session, and when idle it checks the interval only once a second.
		return min(15*time.Second, session/3, session/2-1500*time.Millisecond)
	}
	return 0
}

// KafkaGoHold is ClassicHold for segmentio/kafka-go, which sends no software name and closes the
// connection after 5 s. On Close it waits for the response and then picks at random between a
// pending tick and stopping, so the hold also stays below its interval.
func KafkaGoHold(session time.Duration, p *Pace) time.Duration {
	return min(4*time.Second, session/3, p.afterSync*9/10)
}

// ConsumerHold returns how long the response to a KIP-848 heartbeat may be held, given the
// interval that the coordinator sets. Zero means that it must not be held.
func (l Library) ConsumerHold(interval time.Duration) time.Duration {
	const margin = 300 * time.Millisecond
	timeout := max(interval, time.Second) - margin
	switch l {
	case FranzGo: // it cannot report a new subscription while a heartbeat is in flight
		return min(interval, timeout)
	case Java:
		return timeout
	case Librdkafka: // it abandons a heartbeat after one interval
		return interval - min(margin, interval/2)
	}
	return 0
}
