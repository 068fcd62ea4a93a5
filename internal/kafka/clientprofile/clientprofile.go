// Package clientprofile identifies client libraries by the software name that they send.
package clientprofile

import (
	"strings"
)

// Library is a client library that a shortcut treats specially.
type Library uint8

const (
	Other Library = iota
	Java
	Librdkafka // including its bindings
)

// Default software names in ApiVersions.
const (
	javaSoftware       = "apache-kafka-java"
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
	case hasPrefix(software, javaSoftware):
		return Java
	case hasPrefix(software, librdkafkaSoftware), hasPrefix(software, "confluent-kafka-"):
		return Librdkafka
	}
	return Other
}

// IsSarama reports whether the software name is sarama's.
func IsSarama(software string) bool { return hasPrefix(software, saramaSoftware) }

// JoinsLikeKafkaGo reports whether a JoinGroup request may come from kafka-go's Reader, which sends
// no software name and version 1 or 2. Old releases of other clients do the same.
func JoinsLikeKafkaGo(software string, version int16) bool {
	return software == "" && (version == 1 || version == 2)
}

func hasPrefix(s, prefix string) bool {
	return len(s) >= len(prefix) && strings.EqualFold(s[:len(prefix)], prefix)
}
