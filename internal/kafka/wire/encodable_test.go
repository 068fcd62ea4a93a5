package wire

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func frameOf(t *testing.T, correlationID int32, resp kmsg.Response) []byte {
	t.Helper()
	frame, err := AppendResponse(nil, correlationID, resp)
	require.NoError(t, err)
	return frame
}

// nilOnOverflow encodes as kmsg does when a list is too long.
type nilOnOverflow struct{ *kmsg.MetadataResponse }

func (nilOnOverflow) AppendTo([]byte) []byte { return nil }

func TestAppendResponseRejectsOverlongString(t *testing.T) {
	for _, version := range []int16{4, 12} { // both encodings of a string
		resp := &kmsg.MetadataResponse{Version: version, Brokers: []kmsg.MetadataResponseBroker{{}, {Rack: kmsg.StringPtr(strings.Repeat("r", 32767))}}}
		require.Greater(t, len(frameOf(t, 1, resp)), 32767)

		*resp.Brokers[1].Rack += "r"
		out, err := AppendResponse([]byte("before"), 1, resp)
		require.ErrorContains(t, err, "Brokers[1].Rack has 32768 bytes")
		require.Equal(t, "before", string(out))
	}
	_, err := AppendResponse(nil, 1, nilOnOverflow{new(kmsg.MetadataResponse)})
	require.ErrorContains(t, err, "2 GiB")
}
