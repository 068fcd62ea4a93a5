package decode

import (
	"encoding/binary"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/partitionlog"
)

var id = [16]byte{7}

// in returns a partition of a topic that has both its name and its ID.
func in(index int32) Ref { return Ref{Partition{"in", index}, id} }

func batch(t *testing.T, baseOffset uint64, records int) []byte {
	b, err := partitionlog.BuildBatch(make([]partitionlog.Record, records), partitionlog.BatchOptions{})
	require.NoError(t, err)
	binary.BigEndian.PutUint64(b, baseOffset)
	return b
}

func TestOtherMessagesDecodeToNothing(t *testing.T) {
	for _, req := range []kmsg.Request{nil, new(kmsg.MetadataRequest)} {
		require.Empty(t, FetchPositions(req))
		require.Empty(t, Batches(req))
		require.Empty(t, Acknowledgements(req))
		_, ok := CommitOf(req)
		require.False(t, ok)
	}
	for _, resp := range []kmsg.Response{nil, new(kmsg.MetadataResponse)} {
		require.Empty(t, Fetches(resp))
		require.Empty(t, Acquisitions(resp))
		require.Empty(t, Delivered(resp))
		require.Empty(t, Writes(resp))
		require.Empty(t, CommitResults(resp))
	}
}

func TestAsSentPrefersTheTopicID(t *testing.T) {
	require.Equal(t, ByID(id, 1), in(1).AsSent())
	require.Equal(t, ByName("in", 1), ByName("in", 1).AsSent())
	require.NotEqual(t, ByID(id, 1), ByName("in", 1))
	require.Equal(t, "in-1", in(1).String())
}

func TestFetch(t *testing.T) {
	req := &kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{
		Topic: "in", TopicID: id, Partitions: []kmsg.FetchRequestTopicPartition{{Partition: 1, FetchOffset: 5}},
	}}}
	require.Equal(t, []Position{{in(1), 5}}, FetchPositions(req))

	records := batch(t, 4, 2)
	resp := &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{
		Topic: "in", TopicID: id, Partitions: []kmsg.FetchResponseTopicPartition{
			{Partition: 0, HighWatermark: 3},
			{Partition: 1, HighWatermark: 9, RecordBatches: records},
			{Partition: 2, HighWatermark: -1, ErrorCode: 6},
		},
	}}}
	fetches := Fetches(resp)
	require.Equal(t, []Fetch{{Result{in(0), 0}, 3, nil}, {Result{in(1), 0}, 9, records}, {Result{in(2), 6}, -1, nil}}, fetches)
	require.Same(t, &records[0], &fetches[1].batches[0])
	require.Equal(t, []Ref{in(1)}, Delivered(resp))
}

func TestOffsetsOfFetchedBatches(t *testing.T) {
	const none = -1
	first, second := batch(t, 10, 3), batch(t, 13, 2)
	withLength := func(length uint32) []byte {
		b := slices.Clone(second)
		binary.BigEndian.PutUint32(b[8:], length)
		return b
	}
	orNone := func(offset int64, ok bool) int64 {
		if !ok {
			return none
		}
		return offset
	}
	for name, c := range map[string]struct {
		batches     []byte
		first, last int64
	}{
		"empty":                 {nil, none, none},
		"part of a base offset": {first[:7], none, none},
		"only a base offset":    {first[:8], 10, none},
		"incomplete batch":      {first[:len(first)-1], 10, none},
		"one batch":             {first, 10, 12},
		"two batches":           {slices.Concat(first, second), 10, 14},
		"incomplete last batch": {slices.Concat(first, second[:len(second)-1]), 10, 12},
		"length below a header": {slices.Concat(first, withLength(48)), 10, 12},
		"negative length":       {slices.Concat(first, withLength(math.MaxUint32)), 10, 12},
	} {
		f := Fetch{batches: c.batches}
		require.Equal(t, c.batches != nil, f.HasRecords(), name)
		require.Equal(t, c.first, orNone(f.FirstOffset()), name)
		require.Equal(t, c.last, orNone(f.LastOffset()), name)
	}
}

func TestProduce(t *testing.T) {
	records := batch(t, 0, 3)
	req := &kmsg.ProduceRequest{Acks: -1, Topics: []kmsg.ProduceRequestTopic{{
		Topic: "in", TopicID: id, Partitions: []kmsg.ProduceRequestTopicPartition{
			{Partition: 0, Records: records},
			{Partition: 1, Records: records[:60]},
		},
	}}}
	batches := Batches(req)
	require.Equal(t, []Batch{{in(0), records, false}, {in(1), records[:60], false}}, batches)
	require.Same(t, &records[0], &batches[0].Records[0])
	require.EqualValues(t, 3, batches[0].RecordCount())
	require.Zero(t, batches[1].RecordCount())
	req.Acks = 0
	require.True(t, Batches(req)[0].NoAcks)

	resp := &kmsg.ProduceResponse{Topics: []kmsg.ProduceResponseTopic{{
		Topic: "in", TopicID: id, Partitions: []kmsg.ProduceResponseTopicPartition{
			{Partition: 0, BaseOffset: 8},
			{Partition: 1, BaseOffset: -1, ErrorCode: 87},
		},
	}}}
	require.Equal(t, []Write{{Result{in(0), 0}, 8}, {Result{in(1), 87}, -1}}, Writes(resp))
}

// In each case, the response accepts partition 0, rejects partition 1 and omits partition 2.
func TestCommit(t *testing.T) {
	offsets := []Position{{in(0), 4}, {in(1), 5}, {in(2), 6}}
	for name, c := range map[string]struct {
		req  kmsg.Request
		resp kmsg.Response
		want Commit
	}{
		"plain": {
			&kmsg.OffsetCommitRequest{Group: "g", Topics: []kmsg.OffsetCommitRequestTopic{{
				Topic: "in", TopicID: id, Partitions: []kmsg.OffsetCommitRequestTopicPartition{
					{Partition: 0, Offset: 4}, {Partition: 1, Offset: 5}, {Partition: 2, Offset: 6},
				},
			}}},
			&kmsg.OffsetCommitResponse{Topics: []kmsg.OffsetCommitResponseTopic{{
				Topic: "in", TopicID: id, Partitions: []kmsg.OffsetCommitResponseTopicPartition{{Partition: 1, ErrorCode: 3}, {Partition: 0}},
			}}},
			Commit{Group: "g", Offsets: offsets},
		},
		"transactional": {
			&kmsg.TxnOffsetCommitRequest{Group: "g", ProducerID: 9, Topics: []kmsg.TxnOffsetCommitRequestTopic{{
				Topic: "in", TopicID: id, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{
					{Partition: 0, Offset: 4}, {Partition: 1, Offset: 5}, {Partition: 2, Offset: 6},
				},
			}}},
			&kmsg.TxnOffsetCommitResponse{Topics: []kmsg.TxnOffsetCommitResponseTopic{{
				Topic: "in", TopicID: id, Partitions: []kmsg.TxnOffsetCommitResponseTopicPartition{{Partition: 1, ErrorCode: 3}, {Partition: 0}},
			}}},
			Commit{Group: "g", Offsets: offsets, Transactional: true, ProducerID: 9},
		},
	} {
		commit, ok := CommitOf(c.req)
		require.True(t, ok, name)
		require.Equal(t, []Result{{in(1), 3}, {in(0), 0}}, CommitResults(c.resp), name)
		require.Equal(t, offsets[:1], commit.Accepted(c.resp), name)
		require.Empty(t, commit.Accepted(nil), name)
		require.Equal(t, c.want, commit, name)
	}
}

func TestShareGroups(t *testing.T) {
	// The records of partition 0 belong to another member.
	resp := &kmsg.ShareFetchResponse{Topics: []kmsg.ShareFetchResponseTopic{{
		TopicID: id, Partitions: []kmsg.ShareFetchResponseTopicPartition{
			{Partition: 0, Records: batch(t, 0, 1)},
			{Partition: 1, AcquiredRecords: []kmsg.ShareFetchResponseTopicPartitionAcquiredRecord{{FirstOffset: 2, LastOffset: 4, DeliveryCount: 3}}},
		},
	}}}
	want := Range{ByID(id, 1), 2, 4}
	require.Equal(t, []Acquisition{{want, 3}}, Acquisitions(resp))
	require.Equal(t, []Ref{want.Ref}, Delivered(resp))
	require.Empty(t, Fetches(resp))

	acknowledge := &kmsg.ShareAcknowledgeRequest{Topics: []kmsg.ShareAcknowledgeRequestTopic{{
		TopicID: id, Partitions: []kmsg.ShareAcknowledgeRequestTopicPartition{{
			Partition: 1, AcknowledgementBatches: []kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{{FirstOffset: 2, LastOffset: 4}},
		}},
	}}}
	fetch := &kmsg.ShareFetchRequest{Topics: []kmsg.ShareFetchRequestTopic{{
		TopicID: id, Partitions: []kmsg.ShareFetchRequestTopicPartition{{Partition: 0}, {
			Partition: 1, AcknowledgementBatches: []kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{{FirstOffset: 2, LastOffset: 4}},
		}},
	}}}
	require.Equal(t, []Range{want}, Acknowledgements(acknowledge))
	require.Equal(t, []Range{want}, Acknowledgements(fetch))
}
