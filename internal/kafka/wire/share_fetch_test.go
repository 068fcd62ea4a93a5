package wire

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestShareFetchEncodingMatchesKmsg(t *testing.T) {
	batch, long := []byte("batch"), strings.Repeat("x", 1000) // longer than the initial buffer
	p := kmsg.ShareFetchResponseTopicPartition{
		Partition: 1, ErrorCode: 2, AcknowledgeErrorCode: 3, AcknowledgeErrorMessage: &long,
		CurrentLeader:   kmsg.ShareFetchResponseTopicPartitionCurrentLeader{LeaderID: 4, LeaderEpoch: 5},
		AcquiredRecords: []kmsg.ShareFetchResponseTopicPartitionAcquiredRecord{{FirstOffset: 6, LastOffset: 7, DeliveryCount: 8}},
	}
	topic := kmsg.ShareFetchResponseTopic{TopicID: [16]byte{9}, Partitions: []kmsg.ShareFetchResponseTopicPartition{{}, p}}
	r := ShareFetchResponse{Records: [][][]byte{{batch, batch}, nil, nil, {batch}}, Head: kmsg.ShareFetchResponse{
		ThrottleMillis: 10, AcquisitionLockTimeoutMillis: 11, Topics: []kmsg.ShareFetchResponseTopic{topic, topic},
		NodeEndpoints: []kmsg.ShareFetchResponseNodeEndpoint{{NodeID: 4, Host: "h", Port: 12, Rack: &long}},
	}}
	for _, r.Head.Version = range []int16{1, 2} {
		parts := r.Encode(13)
		require.Equal(t, frameOf(t, 13, r.Message()), bytes.Join(parts, nil))
		require.Same(t, &batch[0], &parts[1][0], "records must not be copied")
	}
}
