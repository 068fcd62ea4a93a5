package inject

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Replay strings contain these resources.
func TestGroupInStepNames(t *testing.T) {
	require.Equal(t, "g", groupOf(&kmsg.TxnOffsetCommitRequest{Group: "g"}))
	require.Equal(t, "a", groupOf(&kmsg.OffsetFetchRequest{Version: 8, Groups: []kmsg.OffsetFetchRequestGroup{{Group: "a"}, {Group: "b"}}}))
	require.Empty(t, groupOf(&kmsg.AddOffsetsToTxnRequest{Group: "g"}))
	require.Empty(t, groupOf(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"}))
}
