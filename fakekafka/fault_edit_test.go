package fakekafka_test

import (
	"context"
	"log/slog"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// topicIDOf asks a broker, as a client does.
func topicIDOf(r *raw, topic string) [16]byte {
	req := &kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{Topic: &topic}}}
	return r.Do(req).(*kmsg.MetadataResponse).Topics[0].TopicID
}

func produceByID(t *testing.T, id [16]byte) *kmsg.ProduceRequest {
	req := versioned(produceTo(t, "", 0), 13)
	req.Topics[0].TopicID = id
	return req
}

func firstTopicName(msg any) string {
	switch m := msg.(type) {
	case *kmsg.ProduceRequest:
		return m.Topics[0].Topic
	case *kmsg.ProduceResponse:
		return m.Topics[0].Topic
	case *kmsg.FetchRequest:
		return m.Topics[0].Topic
	case *kmsg.FetchResponse:
		return m.Topics[0].Topic
	case *kmsg.OffsetCommitRequest:
		return m.Topics[0].Topic
	case *kmsg.OffsetCommitResponse:
		return m.Topics[0].Topic
	case *kmsg.OffsetFetchRequest:
		return m.Groups[0].Topics[0].Topic
	case *kmsg.OffsetFetchResponse:
		return m.Groups[0].Topics[0].Topic
	case *kmsg.MetadataRequest:
		return *m.Topics[0].Topic
	case *kmsg.MetadataResponse:
		return *m.Topics[0].Topic
	case *kmsg.DeleteTopicsRequest:
		return *m.Topics[0].Topic
	case *kmsg.DeleteTopicsResponse:
		return *m.Topics[0].Topic
	}
	return "unexpected message"
}

func TestEveryHookSeesTopicNames(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1))
	client := dialRaw(t, k, "c")
	id := topicIDOf(client, "o")
	client.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
	seen := make(chan string, 7)
	request := func(c *fk.Call) { seen <- firstTopicName(c.Request) }
	k.On(fk.AnyAPI).When(func(c *fk.Call) bool { request(c); return true }).Before(request)
	k.On(fk.AnyAPI).Edit(request)
	k.On(fk.AnyAPI).Optional().Handle(func(c *fk.Call) (kmsg.Response, bool) { request(c); return nil, false })
	k.On(fk.AnyAPI).Rewrite(func(c *fk.Call) { seen <- firstTopicName(c.Response) })
	k.On(fk.AnyAPI).Observe(func(c *fk.Call) { request(c); seen <- firstTopicName(c.Response) })

	fetch := versioned(fetchFrom(0, 0, -1, "", 0), 13)
	fetch.Topics[0].TopicID = id
	for _, req := range []kmsg.Request{
		produceByID(t, id), fetch,
		&kmsg.OffsetCommitRequest{Version: 10, Group: "g", Generation: -1, Topics: []kmsg.OffsetCommitRequestTopic{
			{TopicID: id, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1}}}}},
		&kmsg.OffsetFetchRequest{Version: 10, Groups: []kmsg.OffsetFetchRequestGroup{
			{Group: "g", MemberEpoch: -1, Topics: []kmsg.OffsetFetchRequestGroupTopic{{TopicID: id, Partitions: []int32{0}}}}}},
		&kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{TopicID: id}}},
		&kmsg.DeleteTopicsRequest{Version: 6, TimeoutMillis: 1000, Topics: []kmsg.DeleteTopicsRequestTopic{{TopicID: id}}},
	} {
		client.Do(req)
		require.Len(t, seen, cap(seen))
		for range cap(seen) {
			require.Equal(t, "o", <-seen, "%T", req)
		}
	}
	require.Zero(t, k.Topic("o").Partitions(), "the added name must not make DeleteTopics invalid")
}

func TestStaleTopicIDFailsDespiteHooks(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1))
	client := dialRaw(t, k, "c")
	id := topicIDOf(client, "o")
	names := make(chan string, 2)
	k.On(fk.Produce).Times(1).Before(func(*fk.Call) {
		_ = k.Topic("o").Delete()
		_ = k.Topic("o").Create(1)
	})
	k.On(fk.Produce).Edit(func(c *fk.Call) { names <- firstTopicName(c.Request) })
	for _, name := range []string{"o", ""} {
		resp := client.Do(produceByID(t, id))
		require.Equal(t, fk.UnknownTopicID, producedCodes(resp)[0])
		require.Equal(t, id, resp.(*kmsg.ProduceResponse).Topics[0].TopicID)
		require.Equal(t, name, <-names)
	}
	require.Empty(t, k.Topic("o").Records())
}

func TestResponseOfAHookNeedsOnlyTheTopicName(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1))
	client := dialRaw(t, k, "c")
	id := topicIDOf(client, "o")
	reply := func(c *fk.Call) kmsg.Response {
		return &kmsg.ProduceResponse{Topics: []kmsg.ProduceResponseTopic{{Topic: firstTopicName(c.Request)}}}
	}
	k.On(fk.Produce).Times(1).Reply(reply)
	k.On(fk.Produce).Handle(func(c *fk.Call) (kmsg.Response, bool) { return reply(c), true })
	for range 2 {
		require.Equal(t, id, client.Do(produceByID(t, id)).(*kmsg.ProduceResponse).Topics[0].TopicID)
	}
}

func TestEditChangesWhatLaterRulesAndTheBrokerGet(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1), fk.Topic("other", 1))
	client := dialRaw(t, k, "c")
	k.On(fk.Produce).Edit(func(c *fk.Call) { c.Request.(*kmsg.ProduceRequest).Topics[0].Topic = "other" })
	later := k.On(fk.Produce).Topic("other").Observe(func(*fk.Call) {})
	client.Do(produceTo(t, "o", 0))
	client.Do(produceByID(t, topicIDOf(client, "o")))
	require.Empty(t, k.Topic("o").Records())
	require.Len(t, k.Topic("other").Records(), 2)
	require.Equal(t, 2, later.Count())
}

func TestHookMayReplaceATopicID(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1))
	client := dialRaw(t, k, "c")
	k.On(fk.Produce).Edit(func(c *fk.Call) { c.Request.(*kmsg.ProduceRequest).Topics[0].TopicID = [16]byte{1} })
	k.On(fk.Produce).Rewrite(func(c *fk.Call) {
		topic := &c.Response.(*kmsg.ProduceResponse).Topics[0]
		topic.Topic, topic.TopicID = "o", [16]byte{2}
	})
	resp := client.Do(produceByID(t, topicIDOf(client, "o")))
	require.Equal(t, fk.UnknownTopicID, producedCodes(resp)[0])
	require.Equal(t, [16]byte{2}, resp.(*kmsg.ProduceResponse).Topics[0].TopicID)
}

func TestInvalidEditFailsTheTestAndIsDiscarded(t *testing.T) {
	t.Parallel()
	for want, edit := range map[string]func(*fk.Call){
		"its type is <nil>":  func(c *fk.Call) { c.Request = nil },
		"*kmsg.FetchRequest": func(c *fk.Call) { c.Request = &kmsg.FetchRequest{} },
		"acks cannot change": func(c *fk.Call) { c.Request.(*kmsg.ProduceRequest).Acks = 0 },
		"invalid request":    func(c *fk.Call) { c.Request.(*kmsg.ProduceRequest).Topics[0].Topic = strings.Repeat("x", 40_000) },
	} {
		rec := faketb.New(t)
		k := fk.Start(rec, fk.Topic("o", 1))
		k.On(fk.Produce).Edit(edit)
		require.Equal(t, fk.NoError, producedCodes(dialRaw(t, k, "c").Do(versioned(produceTo(t, "o", 0), 8)))[0])
		require.Contains(t, rec.End(), want)
	}
}

func TestSwallowedRequestSilencesItsConnection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k := fk.Start(t, fk.InMemoryNetwork(), fk.Topic("o", 1))
		rule := k.On(fk.Produce).Times(2).Handle(func(*fk.Call) (kmsg.Response, bool) { return nil, true })
		client := dialRaw(t, k, "c")
		noAcks := produceTo(t, "o", 0)
		noAcks.Acks = 0
		client.Send(noAcks)
		client.Do(&kmsg.MetadataRequest{}) // acks=0 leaves the connection usable

		req := produceTo(t, "o", 0)
		client.Send(req)
		client.Send(req)
		rule.AwaitCount(t, 2)
		k.AwaitIdle(t)
		require.NoError(t, client.SetReadDeadline(time.Now().Add(time.Second)))
		_, err := client.Read(make([]byte, 1))
		require.ErrorIs(t, err, os.ErrDeadlineExceeded)
		k.Topic("o").RequireNoMore(t)
		require.Equal(t, fk.NoError, producedCodes(dialRaw(t, k, "c").Do(req))[0])
	})
}

func TestFailReplyAppliesTheRequest(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 2))
	client := dialRaw(t, k, "c")
	k.On(fk.Produce).Times(1).FailReply(fk.RequestTimedOut)
	require.Equal(t, map[int32]fk.ErrorCode{0: fk.RequestTimedOut, 1: fk.RequestTimedOut}, producedCodes(client.Do(produceTo(t, "o", 0, 1))))
	k.On(fk.Produce).Partition(1).FailReply(fk.NotEnoughReplicasAfterAppend)
	require.Equal(t, map[int32]fk.ErrorCode{0: fk.NoError, 1: fk.NotEnoughReplicasAfterAppend}, producedCodes(client.Do(produceTo(t, "o", 0, 1))))
	noAcks := produceTo(t, "o", 1)
	noAcks.Acks = 0
	dialRaw(t, k, "c").requireDisconnect(noAcks)
	require.Len(t, k.Topic("o").Records(), 5)

	k.On(fk.CreateTopics).Topic("b").FailReply(fk.RequestTimedOut)
	created := client.Do(&kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 1000, Topics: []kmsg.CreateTopicsRequestTopic{
		{Topic: "a", NumPartitions: 1, ReplicationFactor: 1}, {Topic: "b", NumPartitions: 1, ReplicationFactor: 1},
	}}).(*kmsg.CreateTopicsResponse).Topics
	require.Len(t, created, 2)
	require.Equal(t, []int16{0, int16(fk.RequestTimedOut)}, []int16{created[0].ErrorCode, created[1].ErrorCode})
	require.Equal(t, 1, k.Topic("b").Partitions())

	k.On(fk.Fetch).Partition(0).FailReply(fk.NotLeaderOrFollower)
	require.Equal(t, map[int32]fk.ErrorCode{0: fk.NotLeaderOrFollower, 1: fk.NoError}, fetchedCodes(client.Do(fetchFrom(0, 0, -1, "o", 0, 1))))

	k.On(fk.Metadata).Topic("o").Partition(1).FailReply(fk.LeaderNotAvailable)
	partitions := client.Do(&kmsg.MetadataRequest{Version: 9, Topics: []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("o")}}}).(*kmsg.MetadataResponse).Topics[0].Partitions
	require.Equal(t, []int32{1, -1}, []int32{partitions[0].Leader, partitions[1].Leader})
}

func TestAwaitCountOfARule(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1))
	rule := k.On(fk.Produce).Times(2).Before(func(c *fk.Call) { <-c.Context().Done() })
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorContains(t, rule.Counted(ended, 1), "no client sent Produce")
	require.ErrorContains(t, rule.Counted(t.Context(), 3), "Times(2)")
	require.ErrorContains(t, rule.Counted(t.Context(), -1), "at least 0")
	dialRaw(t, k, "c").Send(produceTo(t, "o", 0))
	rule.AwaitCount(t, 1)
	require.ErrorIs(t, rule.Counted(ended, 2), context.Canceled)
}

func TestCloseCancelsHooksAndReportsThoseThatIgnoreIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		rec := faketb.New(t)
		k := fk.Start(rec, fk.InMemoryNetwork())
		release := make(chan struct{})
		defer close(release)
		k.On(fk.ListGroups).Before(func(c *fk.Call) { <-c.Context().Done() })
		k.On(fk.Metadata).Before(func(*fk.Call) { <-release })
		dialRaw(t, k, "c").Send(&kmsg.ListGroupsRequest{})
		dialRaw(t, k, "c").Send(&kmsg.MetadataRequest{})
		synctest.Wait()
		began := time.Now()
		k.Close()
		failures := rec.End() // closes again
		require.Equal(t, 5*time.Second, time.Since(began).Truncate(time.Second))
		require.Equal(t, 1, strings.Count(failures, "Before of On(Metadata).Before(…) has not returned"), failures)
		require.NotContains(t, failures, "ListGroups")
	})
}

func TestBlockedHookIsLoggedUnderNew(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		k, err := fk.New(fk.InMemoryNetwork(), fk.Logger(slog.New(slog.NewTextHandler(&log, nil))))
		require.NoError(t, err)
		release := make(chan struct{})
		defer close(release)
		k.On(fk.Metadata).When(func(*fk.Call) bool { <-release; return true }).Drop()
		dialRaw(t, k, "c").Send(&kmsg.MetadataRequest{})
		synctest.Wait()
		k.Close()
		require.Contains(t, log.String(), "When of On(Metadata)")
	})
}
