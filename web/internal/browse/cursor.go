package browse

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"math"
)

// Position is the next offset to read in a partition.
type Position struct {
	Partition int32
	Offset    int64
}

// Cursor has a position for each partition that is left to read.
type Cursor []Position

// String encodes the cursor for a URL.
func (c Cursor) String() string {
	var b []byte
	for _, p := range c {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(p.Partition)), uint64(p.Offset))
	}
	return base64.RawURLEncoding.EncodeToString(b)
}

var errCursor = errors.New(`invalid cursor; pass the "next" value of the previous page`)

// ParseCursor decodes a cursor of a topic with the given number of partitions.
func ParseCursor(text string, partitions int) (Cursor, error) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return nil, errCursor
	}
	var c Cursor
	seen := make([]bool, partitions)
	for len(b) > 0 {
		partition, n := binary.Uvarint(b)
		if n <= 0 || partition >= uint64(partitions) || seen[partition] {
			return nil, errCursor
		}
		offset, m := binary.Uvarint(b[n:])
		if m <= 0 || offset > math.MaxInt64 {
			return nil, errCursor
		}
		c, b, seen[partition] = append(c, Position{int32(partition), int64(offset)}), b[n+m:], true
	}
	return c, nil
}
