// Package cursor encodes the cursors with which the HTTP API pages through a topic. Users treat
// them as opaque. "fakekafka consume" removes the partitions that it has finished from its cursor.
package cursor

import (
	"encoding/base64"
	"encoding/binary"
	"math"
)

// Position is the next offset to read in a partition.
type Position struct {
	Partition int32
	Offset    int64
}

// Cursor is a place in a topic.
type Cursor struct {
	Topic uint64 // a fingerprint of the topic and its cluster
	// Partitions is how many partitions the topic had, or 0 if the cursor is limited to its positions.
	Partitions int
	Positions  []Position // at least one
}

// String returns the cursor as text for a URL.
func (c Cursor) String() string {
	b := binary.AppendUvarint(binary.AppendUvarint(nil, c.Topic), uint64(c.Partitions))
	for _, p := range c.Positions {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(p.Partition)), uint64(p.Offset))
	}
	return base64.RawURLEncoding.EncodeToString(b)
}

// Parse decodes the result of [Cursor.String], and reports whether the text is well-formed.
func Parse(text string) (Cursor, bool) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return Cursor{}, false
	}
	var numbers []uint64
	for len(b) > 0 {
		number, n := binary.Uvarint(b)
		if n <= 0 || number > math.MaxInt64 {
			return Cursor{}, false
		}
		numbers, b = append(numbers, number), b[n:]
	}
	if len(numbers) < 4 || len(numbers)%2 != 0 || numbers[1] > math.MaxInt32 {
		return Cursor{}, false
	}
	c := Cursor{Topic: numbers[0], Partitions: int(numbers[1])}
	for numbers = numbers[2:]; len(numbers) > 0; numbers = numbers[2:] {
		if numbers[0] > math.MaxInt32 {
			return Cursor{}, false
		}
		c.Positions = append(c.Positions, Position{int32(numbers[0]), int64(numbers[1])})
	}
	return c, true
}
