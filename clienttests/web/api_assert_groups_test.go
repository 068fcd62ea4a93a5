package web

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// longTimeout keeps a slow machine from ending a transaction or a session.
const longTimeout = 5 * time.Minute

// produceTo adds records to a partition of the topic orders.
func (b *broker) produceTo(partition, count int) {
	b.t.Helper()
	for range count {
		b.post("topics/orders/records", fmt.Sprintf(`{"records":[{"partition":%d,"value":"v"}]}`, partition))
	}
}

func testGroupWaits(t *testing.T, b *broker) {
	for _, check := range []string{"balanced", "sticky", "no-double-owner", "nothing-skipped", "safe-commits", "handled", "handled-once", "nothing-archived"} {
		b.fails("groups/g/check/"+check, "", "no such group")
	}
	b.fails("groups/g/wait/fetching", "", "every partition to be fetched")
	b.fails("wait/requests?api=JoinGroup", "", "no client sent any")
	leaver := b.consume("g", "leaver")
	b.awaitStable("g", 1)
	b.fails("groups/g/check/left?member=leaver", "", "it still has 1 member")
	leaver.Close()
	b.passes("groups/g/check/left?member=leaver", "")
	b.send(400, "GET", "groups/g/check/left", "")
	b.consume("g", "a")
	b.passes("groups/g/wait/fetching", "")
	require.Positive(t, b.passes("wait/requests?api=JoinGroup&client=a&group=g&broker=1", "").Get("count").Int())
	b.fails("wait/requests?api=JoinGroup&client=b", "", `"b" has sent nothing`)
	b.fails("wait/requests?api=JoinGroup&group=other", "", `for group "other"`)
	b.fails("wait/requests?api=JoinGroup&min=1000", "", "1000 requests")
	b.produceTo(1, 3)
	b.passes("groups/g/wait/committed?topic=orders&partition=1&offset=3", "")
	b.passes("groups/g/wait/committed?topic=orders&partition=1&offset=2", "")
	b.fails("groups/g/wait/committed?topic=orders&partition=1&offset=4", "", "offset 3")
	b.passes("groups/g/check/committed?topic=orders&partition=1&offset=3", "")
	b.fails("groups/g/check/committed?topic=orders&partition=1&offset=2", "", "offset 3")
	b.passes("wait/idle", "")
	b.passes("groups/g/check/lag", "")
	b.fails("groups/g/check/lag?lag=1", "", "a lag of 1")
	for _, path := range []string{"groups/g/wait/", "groups/g/check/"} {
		require.Equal(t, "g", b.passes(path+"owner?topic=orders&partition=1&member=a", "").Get("id").Str)
		b.fails(path+"owner?topic=orders&partition=1&member=b", "", "a owns it.*assigned orders 0 1")
		b.passes(path+"assignment", `{"assignment":{"a":{"orders":[0,1]}}}`)
		b.fails(path+"assignment", `{"assignment":{"a":{"orders":[0]}}}`, "a: wanted")
	}
	for _, check := range []string{"balanced", "sticky", "no-double-owner", "nothing-skipped", "safe-commits"} {
		b.passes("groups/g/check/"+check, "")
	}
	b.act("groups/g/members/a/pause")
	b.produceTo(1, 1)
	b.passes("groups/g/check/lag?lag=1", "")
	b.fails("wait/idle", "", "wanted nothing in flight")
	b.post("release", "{}")
}

func testOnly(t *testing.T, b *broker) {
	b.post("topics", `{"name":"changelog"}`)
	b.post("topics/changelog/records", `{"records":[{"value":"v"}]}`)
	b.produceTo(0, 2)
	b.client(kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders", "changelog"), kgo.DisableAutoCommit())
	b.awaitStable("g", 1)
	b.passes("groups/g/check/lag?lag=3", "")
	b.passes("groups/g/check/lag?lag=3&only=changelog,orders", "")
	b.passes("groups/g/check/lag?lag=2&only=orders", "")
	b.passes("groups/g/wait/lag?max=1&only=changelog", "")
	b.fails("groups/g/wait/lag?max=1&only=orders", "", "orders")
	b.fails("groups/g/wait/lag?max=9&only=misspelled", "", "misspelled")
	b.passes("groups/g/wait/stable?members=1&only=orders", "")
	for _, only := range []string{"orders,", ",", "orders&only=changelog", "&only=orders"} {
		require.Contains(t, b.send(400, "GET", "groups/g/wait/lag?only="+only, ""), "comma-separated")
	}
}

func testLockstep(t *testing.T, b *broker) {
	b.act("groups/billing/lockstep")
	b.consume("billing", "a")
	b.consume("billing", "b")
	b.awaitStable("billing", 2)
	b.act("groups/billing/members/a/evict")
	b.awaitStable("billing", 1)
	b.passes("groups/billing/check/owner?topic=orders&partition=0&member=b", "")
	b.fails("groups/billing/wait/stable?members=3", "", "wanted a stable group of 3 members")
	b.awaitStable("billing", 1) // a failed wait does not end lockstep
	b.awaitStable("billing", 2)

	b.post("release", "{}")
	b.consume("billing", "c")
	b.passes("wait/requests?api=SyncGroup&client=c&min=1", "")

	b.act("groups/audit/lockstep")
	b.consume("audit", "d")
	b.passes("wait/requests?api=JoinGroup&client=d&min=2", "")
	b.send(204, "DELETE", "groups/aud/lockstep", "")
	b.fails("wait/requests?api=SyncGroup&client=d&min=1", "", "SyncGroup")
	b.send(204, "DELETE", "groups/audit/lockstep", "")
	b.passes("wait/requests?api=SyncGroup&client=d&min=1", "")
}

func testBalance(t *testing.T, b *broker) {
	// Round robin moves four of six partitions for a third member, which needs two.
	b.post("topics/orders/partitions", `{"count":6}`)
	for i, name := range []string{"a", "b", "c"} {
		b.consume("moving", name, kgo.Balancers(kgo.RoundRobinBalancer()))
		b.awaitStable("moving", i+1)
	}
	b.passes("groups/moving/check/balanced", "")
	b.passes("groups/moving/wait/balanced", "")
	b.fails("groups/moving/check/sticky", "", "at most 2 partitions .* got 4")

	// Range gives the only partition of each topic to the first member.
	b.post("topics", `{"name":"x"}`)
	b.post("topics", `{"name":"y"}`)
	for _, name := range []string{"d", "e"} {
		b.consume("uneven", name, kgo.Balancers(kgo.RangeBalancer()), kgo.ConsumeTopics("x", "y"))
	}
	b.awaitStable("uneven", 2)
	b.fails("groups/uneven/check/balanced", "", "could move from d")
	b.fails("groups/uneven/wait/balanced", "", "could move from d")
	b.passes("groups/uneven/wait/balanced?topics=x,y", "")
	b.passes("groups/uneven/wait/balanced?only=x", "")
	b.fails("groups/uneven/wait/balanced?topics=x,misspelled", "", "misspelled")
	b.send(400, "GET", "groups/uneven/wait/balanced?topics=x,", "")
}

// sharingBalancer assigns partition 0 of the topic orders to every member.
type sharingBalancer struct{ kgo.GroupBalancer }

func (s sharingBalancer) MemberBalancer(members []kmsg.JoinGroupResponseMember) (kgo.GroupMemberBalancer, map[string]struct{}, error) {
	b, err := kgo.NewConsumerBalancer(s, members)
	return b, map[string]struct{}{"orders": {}}, err
}

func (sharingBalancer) Balance(b *kgo.ConsumerBalancer, _ map[string]int32) kgo.IntoSyncAssignment {
	plan := b.NewPlan()
	b.EachMember(func(m *kmsg.JoinGroupResponseMember, _ *kmsg.ConsumerMemberMetadata) {
		plan.AddPartition(m, "orders", 0)
	})
	return plan
}

func testDoubleOwner(t *testing.T, b *broker) {
	for _, name := range []string{"a", "b"} {
		b.consume("g", name, kgo.Balancers(sharingBalancer{kgo.RangeBalancer()}))
	}
	b.awaitStable("g", 2)
	b.fails("groups/g/check/no-double-owner", "", "never two owners.*orders-0")
}

func startAtEnd() kgo.Opt { return kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()) }

func testSkips(t *testing.T, b *broker) {
	b.produceTo(0, 2)
	consumer := b.consume("g", "a", startAtEnd(), kgo.DisableAutoCommit())
	b.passes("groups/g/wait/fetching", "")
	b.fails("groups/g/check/nothing-skipped", "", "skipped were.*orders-0")
	require.NoError(t, consumer.CommitRecords(t.Context(), &kgo.Record{Topic: "orders", Partition: 1, Offset: 98, LeaderEpoch: -1}))
	b.fails("groups/g/check/safe-commits", "", "only safe commits; found.*99")
}

func testHandled(t *testing.T, b *broker) {
	b.produceTo(0, 2)
	consumer := b.client(kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	var records []*kgo.Record
	for len(records) < 2 && t.Context().Err() == nil {
		records = append(records, consumer.PollFetches(t.Context()).Records()...)
	}
	b.fails("groups/g/check/handled-once", "", "cannot check")
	const first = `{"topic":"orders","partition":0,"offset":0}`
	b.send(204, "POST", "groups/g/handled", first)
	require.NoError(t, consumer.CommitRecords(t.Context(), records[0]))
	b.passes("groups/g/check/handled-once", "")
	b.send(204, "POST", "groups/g/handled", first)
	b.fails("groups/g/check/handled-once", "", "more than once")
	b.passes("groups/g/check/handled", "")
	require.NoError(t, consumer.CommitRecords(t.Context(), records[1]))
	b.fails("groups/g/check/handled", "", "1 never handled")
}

func testShareGroup(t *testing.T, b *broker) {
	_, err := b.client().Request(t.Context(), &kmsg.AlterShareGroupOffsetsRequest{GroupID: "g"})
	require.NoError(t, err)
	b.post("topics/orders/records", `{"records":[{"partition":0,"value":0},{"partition":0,"value":1}]}`)
	b.post("groups/g/offsets", `{"to":"earliest","topic":"orders"}`)
	const of = "?topic=orders&partition=0&"
	b.fails("groups/g/wait/acquired"+of+"offsets=0,1", "", "acquired")
	worker := b.client(kgo.ShareGroup("g"), kgo.ConsumeTopics("orders"))
	records := worker.PollFetches(t.Context()).Records()
	require.Len(t, records, 2)
	b.passes("groups/g/wait/acquired"+of+"offsets=0,1", "")
	b.passes("groups/g/check/nothing-archived", "")
	records[0].Ack(kgo.AckAccept)
	records[1].Ack(kgo.AckReject)
	require.NoError(t, worker.FlushAcks(t.Context()))
	for _, path := range []string{"groups/g/wait/", "groups/g/check/"} {
		b.passes(path+"acknowledged"+of+"offsets=0", "")
		b.passes(path+"archived"+of+"offsets=1", "")
		b.passes(path+"delivery-count"+of+"offset=1&count=1", "")
		b.fails(path+"acknowledged"+of+"offsets=0,1", "", "offset 1 is archived")
		b.fails(path+"archived"+of+"offsets=0", "", "offset 0 is acknowledged")
		b.fails(path+"delivery-count"+of+"offset=1&count=2", "", "delivery count 1")
	}
	b.passes("groups/g/wait/delivery-count"+of+"offset=1&count=0", "")
	b.fails("groups/g/check/delivery-count"+of+"offset=1&count=0", "", "delivery count 1")
	b.fails("groups/g/check/nothing-archived", "", "rejected")
}

func TestFindingsOutliveTheTimeline(t *testing.T) {
	t.Parallel()
	b := start(t, "-topic", "orders:2", "-topic", "wide:200", "-max-memory", "4m")
	testSkips(t, b)
	for i := 0; b.get("timeline?group=g", "events.#") != "0"; i++ {
		require.Less(t, i, 1000, "the timeline is never trimmed")
		b.post("groups/other/offsets", `{"to":"latest","topic":"wide"}`)
	}
	b.fails("groups/g/check/nothing-skipped", "", "skipped were.*orders-0")
	b.fails("groups/g/check/safe-commits", "", "only safe commits; found.*99")
}

func TestCheckWithoutEvidenceFromBeforeRestartFails(t *testing.T) {
	t.Parallel()
	args := []string{"-topic", "orders:2", "-data-dir", t.TempDir()}
	b := start(t, args...)
	b.produceTo(0, 2)
	b.post("groups/g/offsets", `{"to":"earliest","topic":"orders","partition":1}`)
	b.stop()
	b = start(t, args...)
	b.consume("g", "a", startAtEnd())
	b.passes("groups/g/wait/fetching", "")
	b.fails("groups/g/check/nothing-skipped", "", "cannot check.*before the restart")
}
