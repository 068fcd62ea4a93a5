package browse

import (
	"cmp"
	"errors"
	"hash/crc32"
	"math"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/page/cursor"
)

// Position is the next offset to read in a partition.
type Position cursor.Position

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
	encoded := cursor.Cursor{Topic: fingerprint(epoch, topic), Partitions: c.Partitions}
	for _, p := range c.Positions {
		encoded.Positions = append(encoded.Positions, cursor.Position(p))
	}
	return encoded.String()
}

var errCursor = errors.New(`invalid cursor; pass the "next" or "resume" value of the previous page`)

// ErrOtherTopic is the error for a cursor whose offsets have no meaning in the topic.
var ErrOtherTopic = errors.New("the cursor belongs to another topic; this one may have been deleted and created again")

// ErrOtherEpoch is the error for a cursor whose records were discarded with their cluster.
var ErrOtherEpoch = errors.New("the broker was reset or restarted after it returned this cursor; start again without it")

// ParseCursor decodes a cursor of a topic.
func ParseCursor(text string, epoch Epoch, topic fakekafka.TopicInfo) (Cursor, error) {
	decoded, ok := cursor.Parse(text)
	switch {
	case !ok:
		return Cursor{}, errCursor
	case decoded.Topic>>32 != fingerprint(epoch, topic)>>32:
		return Cursor{}, ErrOtherEpoch
	case decoded.Topic != fingerprint(epoch, topic):
		return Cursor{}, ErrOtherTopic
	case decoded.Partitions > len(topic.Partitions):
		return Cursor{}, errCursor
	}
	c := Cursor{Partitions: decoded.Partitions}
	seen := make([]bool, cmp.Or(c.Partitions, len(topic.Partitions)))
	for _, p := range decoded.Positions {
		if int(p.Partition) >= len(seen) || seen[p.Partition] {
			return Cursor{}, errCursor
		}
		c.Positions, seen[p.Partition] = append(c.Positions, Position(p)), true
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
