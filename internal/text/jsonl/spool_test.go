package jsonl

import (
	"bytes"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSpoolReturnsItsRecords(t *testing.T) {
	records := []Record{
		{Line: 1},
		{Line: 300, Element: 2, Key: []byte{}, Value: []byte{}, Partition: new(int32(0)), Timestamp: time.UnixMilli(-1)},
		{Line: 301, Value: bytes.Repeat([]byte("x"), maxChunk+1), ValueForm: Form{Binary: true}},
		{Line: 302, Key: []byte("k"), KeyForm: Form{Schema: "s@1", Decoded: true, IsJSON: true}, Headers: []Header{{Key: "a"}, {Value: []byte{}}, {Key: "b", Value: []byte("c")}}},
	}
	var s Spool
	for i := range records {
		s.Add(&records[i])
	}
	require.Equal(t, len(records), s.Len())
	for range 2 {
		c := s.Cursor()
		for _, want := range records {
			got, err := c.Next()
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
		_, err := c.Next()
		require.Equal(t, io.EOF, err)
		require.Equal(t, s.Size(), c.Position())
	}
}
