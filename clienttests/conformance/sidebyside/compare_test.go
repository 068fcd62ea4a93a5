//go:build long

package main

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// readMessage encodes a response, and reads it as if the side had received it.
func (s *side) readMessage(t *testing.T, q kmsg.Request, a kmsg.Response) result {
	t.Helper()
	a.SetVersion(q.GetVersion())
	frame := []byte{0, 0, 0, 1}
	if a.IsFlexible() {
		frame = append(frame, 0)
	}
	return s.read(outcome{responded, a.AppendTo(frame)}, q)
}

func sides() (kafka, ours *side) {
	return &side{state: newBrokerState("p-"), names: newNames()}, &side{state: newBrokerState("p-"), names: newNames()}
}

func joinResponse(member, leader string, members ...string) *kmsg.JoinGroupResponse {
	a := kmsg.NewPtrJoinGroupResponse()
	a.MemberID, a.LeaderID = member, leader
	for _, m := range members {
		a.Members = append(a.Members, kmsg.JoinGroupResponseMember{MemberID: m})
	}
	return a
}

const (
	idA = "side-00000000-0000-4000-8000-00000000000a"
	idB = "side-00000000-0000-4000-8000-00000000000b"
	idC = "side-00000000-0000-4000-8000-00000000000c"
	idD = "side-00000000-0000-4000-8000-00000000000d"
)

func TestIDsCompareUpToRenaming(t *testing.T) {
	t.Parallel()
	q := &kmsg.JoinGroupRequest{Version: 4}
	for _, tt := range []struct {
		explanation string
		kafka, ours []kmsg.Response
		where       string
	}{
		{"other ids in the same places", []kmsg.Response{joinResponse(idA, idA), joinResponse(idB, idA)}, []kmsg.Response{joinResponse(idC, idC), joinResponse(idD, idC)}, ""},
		{"the leader is another one", []kmsg.Response{joinResponse(idA, idA), joinResponse(idB, idA)}, []kmsg.Response{joinResponse(idC, idC), joinResponse(idD, idD)}, "answer.LeaderID"},
		{"members are in no order", []kmsg.Response{joinResponse(idA, idA), joinResponse(idB, idA, idA, idB)}, []kmsg.Response{joinResponse(idC, idC), joinResponse(idD, idC, idD, idC)}, ""},
		{
			"new members are listed in any order before their own responses",
			[]kmsg.Response{joinResponse(idA, idA, idA, idB, idC), joinResponse(idB, idA), joinResponse(idC, idA)},
			[]kmsg.Response{joinResponse(idA, idA, idA, idC, idB), joinResponse(idB, idA), joinResponse(idC, idA)},
			"",
		},
		{"an id of the client's is itself", []kmsg.Response{joinResponse("m1", "m1")}, []kmsg.Response{joinResponse("m2", "m2")}, "answer.LeaderID"},
		{"one member more", []kmsg.Response{joinResponse(idA, idA, idA)}, []kmsg.Response{joinResponse(idA, idA, idA, idB)}, "answer.Members"},
	} {
		kafka, ours := sides()
		var where string
		for i := range tt.kafka {
			require.Empty(t, where, tt.explanation)
			where, _, _ = firstDifference(kafka.readMessage(t, q, tt.kafka[i]), ours.readMessage(t, q, tt.ours[i]))
		}
		require.Equal(t, tt.where, where, tt.explanation)
	}
}

func TestIgnoredFieldsAreOmitted(t *testing.T) {
	t.Parallel()
	kafka, ours := sides()
	q := &kmsg.ListGroupsRequest{Version: 5}
	of := func(groups ...string) *kmsg.ListGroupsResponse {
		a := kmsg.NewPtrListGroupsResponse()
		a.ThrottleMillis = int32(len(groups))
		for _, g := range groups {
			a.Groups = append(a.Groups, kmsg.ListGroupsResponseGroup{Group: g})
		}
		return a
	}
	where, want, got := firstDifference(kafka.readMessage(t, q, of("p-g1", "q-g1")), ours.readMessage(t, q, of("p-g1")))
	require.Empty(t, where, "%s %s: a group of another sequence, and the throttle time", want, got)
	where, _, _ = firstDifference(kafka.readMessage(t, q, of("q-g1")), ours.readMessage(t, q, of()))
	require.Empty(t, where, "nothing of this sequence is left")
	where, want, got = firstDifference(kafka.readMessage(t, q, of("p-g1")), ours.readMessage(t, q, of("p-g2")))
	require.Equal(t, []string{"answer.Groups[0].Group", `"p-g1"`, `"p-g2"`}, []string{where, want, got})
}

func TestTextsCompareByPresence(t *testing.T) {
	t.Parallel()
	kafka, ours := sides()
	q := &kmsg.FindCoordinatorRequest{Version: 3}
	says := func(text *string) *kmsg.FindCoordinatorResponse {
		a := kmsg.NewPtrFindCoordinatorResponse()
		a.ErrorMessage = text
		return a
	}
	where, _, _ := firstDifference(kafka.readMessage(t, q, says(kmsg.StringPtr("so"))), ours.readMessage(t, q, says(kmsg.StringPtr("otherwise"))))
	require.Empty(t, where)
	where, _, _ = firstDifference(kafka.readMessage(t, q, says(kmsg.StringPtr("so"))), ours.readMessage(t, q, says(nil)))
	require.Equal(t, "answer.ErrorMessage", where)
}

func TestBatchesOfAFetchCompareByField(t *testing.T) {
	t.Parallel()
	q := &kmsg.FetchRequest{Version: 12}
	fetched := func(producer int64, value string) *kmsg.FetchResponse {
		b, err := partitionlog.BuildBatch([]partitionlog.Record{{Timestamp: oldTime, Value: []byte(value)}}, partitionlog.BatchOptions{Idempotent: true, ProducerID: producer})
		require.NoError(t, err)
		p := kmsg.NewFetchResponseTopicPartition()
		p.RecordBatches = append(b, b[:20]...)
		a := kmsg.NewPtrFetchResponse()
		a.Topics = []kmsg.FetchResponseTopic{{Topic: "p-t", Partitions: []kmsg.FetchResponseTopicPartition{p}}}
		return a
	}
	kafka, ours := sides()
	where, _, _ := firstDifference(kafka.readMessage(t, q, fetched(1000, "v")), ours.readMessage(t, q, fetched(0, "v")))
	require.Empty(t, where, "producer ids are each broker's own")
	where, _, _ = firstDifference(kafka.readMessage(t, q, fetched(1000, "v")), ours.readMessage(t, q, fetched(0, "w")))
	require.Equal(t, "answer.Topics[0].Partitions[0].RecordBatches[0].Records", where)
	where, _, _ = firstDifference(kafka.readMessage(t, q, fetched(1000, "v")), ours.readMessage(t, q, fetched(7, "v")))
	require.Equal(t, "answer.Topics[0].Partitions[0].RecordBatches[0].ProducerID", where, "7 is a third producer")
}

func TestOutcomesDiffer(t *testing.T) {
	t.Parallel()
	kafka, ours := sides()
	q := &kmsg.HeartbeatRequest{Version: 4}
	where, want, got := firstDifference(kafka.read(outcome{status: closed}, q), ours.read(outcome{status: noResponse}, q))
	require.Equal(t, []string{"the outcome", closed, noResponse}, []string{where, want, got})
	where, _, _ = firstDifference(kafka.read(outcome{status: closed}, q), ours.read(outcome{status: closed}, q))
	require.Empty(t, where)
	cut := outcome{responded, []byte{0, 0, 0, 1, 0}}
	where, _, _ = firstDifference(kafka.readMessage(t, q, kmsg.NewPtrHeartbeatResponse()), ours.read(cut, q))
	require.Equal(t, "answer", where, "what can't be decoded is shown whole")
}

func TestIntendedDifferencesAreNarrow(t *testing.T) {
	t.Parallel()
	rejected := kmsg.NewPtrProduceResponse()
	rejected.Topics = []kmsg.ProduceResponseTopic{{Partitions: []kmsg.ProduceResponseTopicPartition{{ErrorCode: 87}}}}
	q, kafka := &kmsg.ProduceRequest{}, result{status: noResponse}
	require.NotEmpty(t, intendedDifference(q, kafka, result{responded, rejected, treeOf(rejected)}))
	rejected.Topics[0].Partitions[0].ErrorCode = 2
	require.Empty(t, intendedDifference(q, kafka, result{responded, rejected, treeOf(rejected)}), "another code")
	require.Empty(t, intendedDifference(q, result{status: closed}, result{status: responded, tree: treeOf(rejected)}))

	join := &kmsg.JoinGroupRequest{Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription("t")}}}
	joined := result{status: responded, tree: treeOf(kmsg.NewPtrJoinGroupResponse())}
	require.Empty(t, intendedDifference(join, kafka, joined))
	join.Protocols[0].Metadata = join.Protocols[0].Metadata[:8]
	require.NotEmpty(t, intendedDifference(join, kafka, joined))
}

// A recording omits these details, and in its strings "$" starts a placeholder.
func TestDetailsAreCompared(t *testing.T) {
	t.Parallel()
	type join = kmsg.JoinGroupResponse
	for _, tt := range []struct {
		where       string
		kafka, ours func(*join)
	}{
		{"answer.UnknownTags", func(*join) {}, func(a *join) { a.UnknownTags.Set(9, nil) }},
		{"answer.UnknownTags.9", func(a *join) { a.UnknownTags.Set(9, []byte{1}) }, func(a *join) { a.UnknownTags.Set(9, []byte{2}) }},
		{"answer.Protocol", func(*join) {}, func(a *join) { a.Protocol = new("null") }},
		{"answer.Protocol", func(a *join) { a.Protocol = new("$any") }, func(a *join) { a.Protocol = new("range") }},
		{"answer.Protocol", func(a *join) { a.Protocol = new("\xfe") }, func(a *join) { a.Protocol = new("\xff") }},
		{"answer.MemberID", func(a *join) { a.MemberID = idA }, func(a *join) { a.MemberID = "other" + idA }},
	} {
		kafka, ours := sides()
		q, want, got := &kmsg.JoinGroupRequest{Version: 9}, new(join), new(join)
		tt.kafka(want)
		tt.ours(got)
		where, _, _ := firstDifference(kafka.readMessage(t, q, want), ours.readMessage(t, q, got))
		require.Equal(t, tt.where, where)
	}
}

// Kafka advertises more APIs than fakekafka. That must not hide a wrong version of another API.
func TestEntriesAreComparedBeforeLengths(t *testing.T) {
	t.Parallel()
	kafka, ours := sides()
	q := new(kmsg.ApiVersionsRequest)
	want := &kmsg.ApiVersionsResponse{ApiKeys: []kmsg.ApiVersionsResponseApiKey{{ApiKey: 83}, {ApiKey: 1, MaxVersion: 18}}}
	got := &kmsg.ApiVersionsResponse{ApiKeys: []kmsg.ApiVersionsResponseApiKey{{ApiKey: 1, MaxVersion: 17}}}
	where, _, _ := firstDifference(kafka.readMessage(t, q, want), ours.readMessage(t, q, got))
	require.Equal(t, "answer.ApiKeys[0].MaxVersion", where)
}
