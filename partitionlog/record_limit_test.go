package partitionlog

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDifferenceDecompressedRecordLimit(t *testing.T) {
	t.Parallel()
	batch := mustBatch(t, []Record{{Timestamp: t0, Value: make([]byte, 65<<20)}}, BatchOptions{Codec: CodecLZ4})
	_, rejected := newTestLog().Append(t0, batch, AppendOptions{})
	require.NotNil(t, rejected)
	require.Equal(t, CodeUnknownServerError, rejected.Code)
	require.Contains(t, rejected.Reason, "more than 67108864 bytes")
}
