package admin

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestDeleteTopicsResolvesEachEntry(t *testing.T) {
	t.Parallel()
	name := func(s string) *string { return &s }
	m := metadata.NewSnapshot(nil)
	m.Put(&metadata.Topic{Name: "t", ID: [16]byte{1}})
	m.Put(&metadata.Topic{Name: "u", ID: [16]byte{2}})
	type entry = kmsg.DeleteTopicsRequestTopic
	for _, c := range []struct {
		what   string
		wanted []entry
		codes  []wire.Code
	}{
		{"by name", []entry{{Topic: name("t")}}, []wire.Code{wire.None}},
		{"by id", []entry{{TopicID: [16]byte{1}}}, []wire.Code{wire.None}},
		{"name and id", []entry{{Topic: name("t"), TopicID: [16]byte{1}}}, []wire.Code{wire.InvalidRequest}},
		{"name and id, and the name", []entry{{Topic: name("x"), TopicID: [16]byte{1}}, {Topic: name("x")}, {Topic: name("t"), TopicID: [16]byte{1}}, {Topic: name("t")}}, []wire.Code{wire.InvalidRequest, wire.UnknownTopicOrPartition, wire.InvalidRequest, wire.None}},
		{"neither", []entry{{}}, []wire.Code{wire.InvalidRequest}},
		{"unknown", []entry{{Topic: name("x")}, {TopicID: [16]byte{9}}}, []wire.Code{wire.UnknownTopicOrPartition, wire.UnknownTopicID}},
		{"an unknown name twice", []entry{{Topic: name("x")}, {Topic: name("x")}}, []wire.Code{wire.InvalidRequest}},
		{"a name twice", []entry{{Topic: name("t")}, {Topic: name("u")}, {Topic: name("t")}}, []wire.Code{wire.InvalidRequest, wire.None}},
		{"an id twice", []entry{{TopicID: [16]byte{1}}, {TopicID: [16]byte{1}}}, []wire.Code{wire.InvalidRequest}},
		{"by id and by name", []entry{{TopicID: [16]byte{1}}, {Topic: name("t")}}, []wire.Code{wire.InvalidRequest}},
		{"by a duplicate id and by name", []entry{{TopicID: [16]byte{1}}, {Topic: name("t")}, {TopicID: [16]byte{1}}}, []wire.Code{wire.InvalidRequest, wire.InvalidRequest}},
		{"by a duplicate name and by id", []entry{{Topic: name("t")}, {Topic: name("t")}, {TopicID: [16]byte{1}}}, []wire.Code{wire.InvalidRequest, wire.None}},
		{"by name and id, each twice", []entry{{Topic: name("t")}, {Topic: name("t")}, {TopicID: [16]byte{1}}, {TopicID: [16]byte{1}}}, []wire.Code{wire.InvalidRequest, wire.InvalidRequest}},
	} {
		var codes []wire.Code
		for _, d := range resolveDeletions(m, c.wanted) {
			code := wire.None
			if d.err != nil {
				code = d.err.Code
			}
			codes = append(codes, code)
		}
		require.Equal(t, c.codes, codes, c.what)
	}
}
