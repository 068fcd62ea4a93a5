package browse

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Position is the next offset to read in a partition.
type Position struct {
	Partition int32
	Offset    int64
}

// Cursor is a place in a topic.
type Cursor struct {
	Positions []Position
	// Partitions is how many partitions the topic had, or 0 if the cursor is limited to its
	// positions. Partitions that were added later are read from their start.
	Partitions int
}

// Epoch distinguishes clusters that have the same topic IDs but different records.
type Epoch uint32

// fingerprint distinguishes a topic from others, including earlier ones of the same name. Its upper
// half holds 31 bits of the epoch.
func fingerprint(epoch Epoch, topic fakekafka.TopicInfo) uint64 {
	return uint64(epoch&math.MaxInt32)<<32 | uint64(crc32.ChecksumIEEE(topic.ID[:]))
}

// Encode returns the cursor as text for a URL.
func (c Cursor) Encode(epoch Epoch, topic fakekafka.TopicInfo) string {
	b := binary.AppendUvarint(binary.AppendUvarint(nil, fingerprint(epoch, topic)), uint64(c.Partitions))
	for _, p := range c.Positions {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(p.Partition)), uint64(p.Offset))
	}
	return base64.RawURLEncoding.EncodeToString(b)
}

var errCursor = errors.New(`invalid cursor; pass the "next" or "resume" value of the previous page`)

// ErrOtherTopic is the error for a cursor whose offsets have no meaning in the topic.
var ErrOtherTopic = errors.New("the cursor belongs to another topic; this one may have been deleted and created again")

// ErrOtherEpoch is the error for a cursor whose records were discarded with their cluster.
var ErrOtherEpoch = errors.New("the broker was reset or restarted after it returned this cursor; start again without it")

// ParseCursor decodes a cursor of a topic.
func ParseCursor(text string, epoch Epoch, topic fakekafka.TopicInfo) (Cursor, error) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	var numbers []uint64
	for err == nil && len(b) > 0 {
		number, n := binary.Uvarint(b)
		if n <= 0 || number > math.MaxInt64 {
			return Cursor{}, errCursor
		}
		numbers, b = append(numbers, number), b[n:]
	}
	partitions := uint64(len(topic.Partitions))
	switch {
	case err != nil || len(numbers) < 4 || len(numbers)%2 != 0:
		return Cursor{}, errCursor
	case numbers[0]>>32 != fingerprint(epoch, topic)>>32:
		return Cursor{}, ErrOtherEpoch
	case numbers[0] != fingerprint(epoch, topic):
		return Cursor{}, ErrOtherTopic
	case numbers[1] > partitions:
		return Cursor{}, errCursor
	}
	c := Cursor{Partitions: int(numbers[1])}
	seen := make([]bool, partitions)
	for numbers = numbers[2:]; len(numbers) > 0; numbers = numbers[2:] {
		p := numbers[0]
		if p >= partitions || seen[p] || c.Partitions > 0 && p >= uint64(c.Partitions) {
			return Cursor{}, errCursor
		}
		c.Positions, seen[p] = append(c.Positions, Position{int32(p), int64(numbers[1])}), true
	}
	return c, nil
}

// including returns the cursor with a position for each partition that was added to the topic.
func (c Cursor) including(topic fakekafka.TopicInfo) Cursor {
	c.Positions = append([]Position{}, c.Positions...)
	for ; 0 < c.Partitions && c.Partitions < len(topic.Partitions); c.Partitions++ {
		c.Positions = append(c.Positions, Position{Partition: int32(c.Partitions)})
	}
	return c
}
