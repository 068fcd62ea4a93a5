package transport

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzRecordConn checks that all bytes pass unchanged and that no read crosses the end of a record.
func FuzzRecordConn(f *testing.F) {
	for _, size := range []uint8{0, 2, 200} {
		f.Add([]byte("\x17\x03\x03\x00\x02ab\x17\x03\x03\x00\x00\x17\x03\x03\xff\xffcut"), size)
	}
	f.Fuzz(func(t *testing.T, data []byte, size uint8) {
		c, buf := &recordConn{input: bytes.NewReader(data)}, make([]byte, int(size)+1)
		for at, end := 0, 0; at < len(data); {
			if at == end {
				if end += recordHeaderBytes; end <= len(data) {
					end += int(binary.BigEndian.Uint16(data[end-2:]))
				}
			}
			n, err := c.Read(buf)
			require.NoError(t, err)
			require.Positive(t, n)
			require.Equal(t, data[at:at+n], buf[:n])
			at += n
			require.LessOrEqual(t, at, end)
		}
	})
}
