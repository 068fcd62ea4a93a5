// Package partitioner chooses a record's partition from its key, as producers do by default.
package partitioner

import (
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"strings"
)

// Partitioner is a client's default partitioner. A pointer to it is a [flag.Value].
type Partitioner uint8

// The partitioners.
const (
	Java       Partitioner = iota // murmur2
	Librdkafka                    // CRC-32, which librdkafka calls consistent_random
	Sarama                        // FNV-1a, as in kafka-go's Hash too
)

// Set selects a partitioner by its name, or by its value in librdkafka's "partitioner" property.
func (p *Partitioner) Set(name string) error {
	switch strings.ToLower(name) {
	case "java", "murmur2_random":
		*p = Java
	case "librdkafka", "consistent_random":
		*p = Librdkafka
	case "sarama":
		*p = Sarama
	default:
		return fmt.Errorf("unknown partitioner %.60q; use java or librdkafka, or sarama for sarama and kafka-go", name)
	}
	return nil
}

func (p Partitioner) String() string { return [...]string{"java", "librdkafka", "sarama"}[p] }

// Partition returns a key's partition in a topic with at least one partition. It returns false if
// the client would choose any partition: for a null key, and in librdkafka for an empty key too.
func (p Partitioner) Partition(key []byte, partitions int32) (int32, bool) {
	switch {
	case key == nil, p == Librdkafka && len(key) == 0:
		return 0, false
	case p == Librdkafka:
		return int32(crc32.ChecksumIEEE(key) % uint32(partitions)), true
	case p == Sarama: // it takes the remainder of a signed hash, and then drops the sign
		h := fnv.New32a()
		_, _ = h.Write(key)
		remainder := int32(h.Sum32()) % partitions
		return max(remainder, -remainder), true
	}
	return int32((murmur2(key) & 0x7fffffff) % uint32(partitions)), true
}

// murmur2 is the hash of Kafka's Java client.
func murmur2(data []byte) uint32 {
	const m, seed = 0x5bd1e995, 0x9747b28c
	h := uint32(seed) ^ uint32(len(data))
	for len(data) >= 4 {
		k := uint32(data[0]) | uint32(data[1])<<8 | uint32(data[2])<<16 | uint32(data[3])<<24
		k *= m
		k ^= k >> 24
		k *= m
		h = h*m ^ k
		data = data[4:]
	}
	switch len(data) {
	case 3:
		h ^= uint32(data[2]) << 16
		fallthrough
	case 2:
		h ^= uint32(data[1]) << 8
		fallthrough
	case 1:
		h ^= uint32(data[0])
		h *= m
	}
	h ^= h >> 13
	h *= m
	return h ^ h>>15
}
