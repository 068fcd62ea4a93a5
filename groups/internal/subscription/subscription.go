// Package subscription decodes the embedded messages of the classic "consumer" protocol type.
package subscription

import (
	"encoding/binary"
	"errors"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

var errBadSubscription = errors.New("groups: not a subscription of the consumer protocol")

// Topics returns the topics of a subscription of any version.
func Topics(b []byte) ([]string, error) {
	topics, _, err := DecodeV0(b)
	return topics, err
}

// DecodeV0 decodes the fields of version 0 and returns the remaining bytes.
func DecodeV0(b []byte) (topics []string, rest []byte, err error) {
	if len(b) < 6 { // the version is not checked, so it may even be negative
		return nil, nil, errBadSubscription
	}
	n := int32(binary.BigEndian.Uint32(b[2:]))
	b = b[6:]
	if n < 0 || int(n) > len(b)/2 {
		return nil, nil, errBadSubscription
	}
	topics = make([]string, 0, n)
	for range n {
		if len(b) < 2 {
			return nil, nil, errBadSubscription
		}
		size := int(int16(binary.BigEndian.Uint16(b)))
		if size < 0 || len(b) < 2+size {
			return nil, nil, errBadSubscription
		}
		topics = append(topics, javatext.Of(b[2:2+size]))
		b = b[2+size:]
	}
	if len(b) < 4 {
		return nil, nil, errBadSubscription
	}
	size := max(int(int32(binary.BigEndian.Uint32(b))), 0) // -1 is null
	if size > len(b)-4 {
		return nil, nil, errBadSubscription
	}
	return topics, b[4+size:], nil
}

// Decode decodes a subscription. It replaces invalid UTF-8 in names as Kafka does.
func Decode(b []byte) (assignors.Subscription, error) {
	sub, err := assignors.DecodeSubscription(b)
	for i := range sub.Topics {
		replaceInvalidUTF8(&sub.Topics[i])
	}
	for i := range sub.Owned {
		replaceInvalidUTF8(&sub.Owned[i].Topic)
	}
	return sub, err
}

func replaceInvalidUTF8(name *string) {
	if !utf8.ValidString(*name) {
		*name = javatext.Of([]byte(*name))
	}
}

// OwnedPartitions returns the partitions that a cooperative member lists in its subscription, or
// nil if there are none or the subscription is invalid.
func OwnedPartitions(subscription []byte) map[string][]int32 {
	sub, err := Decode(subscription)
	if err != nil || len(sub.Owned) == 0 {
		return nil
	}
	return byTopic(sub.Owned)
}

// AssignedPartitions decodes an assignment; ok is false if it is invalid. Empty input is an empty
// assignment.
func AssignedPartitions(assignment []byte) (partitions map[string][]int32, ok bool) {
	if len(assignment) == 0 {
		return map[string][]int32{}, true
	}
	a, err := assignors.DecodeAssignment(assignment)
	if err != nil {
		return nil, false
	}
	return byTopic(a.Partitions), true
}

// byTopic groups partitions by topic and sorts them.
func byTopic(list []assignors.TopicPartition) map[string][]int32 {
	m := make(map[string][]int32)
	for _, tp := range list {
		m[tp.Topic] = append(m[tp.Topic], tp.Partition)
	}
	for _, partitions := range m {
		sorted.Sort(partitions)
	}
	return m
}
