package records

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// checkCodec checks that a value survives encoding, that truncation is an error, and that no
// damaged byte causes a panic.
func checkCodec[V any](t *testing.T, v V, encode func(V) []byte, decode func([]byte) (V, error)) {
	b := encode(v)
	got, err := decode(b)
	require.NoError(t, err)
	require.Equal(t, v, got)
	for i := range b {
		_, err := decode(b[:i])
		require.Error(t, err, "%T cut at %d", v, i)
		damaged := bytes.Clone(b)
		for _, damaged[i] = range []byte{0, 0x7f, 0xff} {
			require.NotPanics(t, func() { _, _ = decode(damaged) })
		}
	}
}

func TestShareRecords(t *testing.T) {
	checkCodec(t, ShareGroup{2, 3}, ShareGroup.Encode, DecodeShareGroup)
	checkCodec(t, ShareMember{kmsg.StringPtr("r"), "c", "h", []string{"t"}}, ShareMember.Encode, DecodeShareMember)
	checkCodec(t, ShareTopics{{[16]byte{1}, "t", []int32{0, 2}}}, ShareTopics.Encode, DecodeShareTopics)
	checkCodec(t, ShareCurrentMember{3, 2, 0, []TopicPartitions{{Partitions: []int32{1}}}}, ShareCurrentMember.Encode, DecodeShareCurrentMember)
	for typ, timestamp := range map[int16]int64{TypeShareSnapshot: 9, TypeShareUpdate: 0} {
		checkCodec(t, ShareState{1, 2, 3, timestamp, []ShareStateBatch{{4, 5, DeliveryArchived, 6}}},
			func(v ShareState) []byte { return v.Encode(typ) }, func(b []byte) (ShareState, error) { return DecodeShareState(typ, b) })
	}
}

func TestStreamsRecords(t *testing.T) {
	tasks := StreamsTasks{[]TaskIDs{{"0", []int32{1}, []int32{2}}}, []TaskIDs{{"1", []int32{3}, nil}}}
	topics, names := []kmsg.TopicInfo{{Topic: "t", NumPartitions: 2, Configs: []kmsg.TopicInfoConfig{{Key: "k", Value: "v"}}}}, []string{"a"}
	checkCodec(t, StreamsGroup{2, 3, -1, 1}, StreamsGroup.Encode, DecodeStreamsGroup)
	checkCodec(t, StreamsMember{nil, nil, "c", "h", 1, 2, "p", &kmsg.Endpoint{Host: "e", Port: 65000}, []KeyValue{{"k", "v"}}},
		StreamsMember.Encode, DecodeStreamsMember)
	checkCodec(t, tasks, StreamsTasks.Encode, DecodeStreamsTasks)
	checkCodec(t, StreamsCurrentMember{3, 2, 1, tasks, StreamsTasks{}}, StreamsCurrentMember.Encode, DecodeStreamsCurrentMember)
	checkCodec(t, Topology{Epoch: 1, Subtopologies: []Subtopology{{
		SubtopologyID: "0", SourceTopics: names, SourceTopicRegex: names, RepartitionSinkTopics: names,
		StateChangelogTopics: topics, CopartitionGroups: []Copartition{{SourceTopics: []int16{0}}},
	}}}, EncodeTopology, DecodeTopology)
}
