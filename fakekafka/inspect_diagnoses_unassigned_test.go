package fakekafka_test

import (
	"cmp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

const unassignedOrders = `group "billing" is stable, but no member owns a partition of topic "orders", which has records; ` +
	`usually a consumer joined before all of its topics existed, and kafka-go then does not join again, while other libraries wait for their next metadata refresh; ` +
	`create the topics before you start the consumer`

// emptyLeader is the only member of the group billing. It subscribes to orders and assigns nothing.
type emptyLeader struct {
	version                int16  // of JoinGroup; kafka-go sends 2
	protocolType, assignor string // by default "consumer" and "range"
	revokes                bool   // it owned a partition when it joined, as in a cooperative rebalance
}

func (l emptyLeader) join(t testing.TB, k *fakekafka.Cluster) (heartbeat func()) {
	client := dialRaw(t, k, "worker")
	client.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "billing"})
	subscription := kmsg.ConsumerMemberMetadata{Version: 1, Topics: []string{"orders"}}
	if l.revokes {
		subscription.OwnedPartitions = []kmsg.ConsumerMemberMetadataOwnedPartition{{Topic: "orders", Partitions: []int32{0}}}
	}
	joined := client.Do(&kmsg.JoinGroupRequest{
		Version: l.version, Group: "billing", SessionTimeoutMillis: 60000, RebalanceTimeoutMillis: 60000, ProtocolType: cmp.Or(l.protocolType, "consumer"),
		Protocols: []kmsg.JoinGroupRequestProtocol{{Name: cmp.Or(l.assignor, "range"), Metadata: subscription.AppendTo(nil)}},
	}).(*kmsg.JoinGroupResponse)
	require.Zero(t, joined.ErrorCode)
	nothing := new(kmsg.ConsumerMemberAssignment).AppendTo(nil)
	synced := client.Do(&kmsg.SyncGroupRequest{
		Group: "billing", Generation: joined.Generation, MemberID: joined.MemberID,
		GroupAssignment: []kmsg.SyncGroupRequestGroupAssignment{{MemberID: joined.MemberID, MemberAssignment: nothing}},
	}).(*kmsg.SyncGroupResponse)
	require.Zero(t, synced.ErrorCode)
	return func() {
		beat := client.Do(&kmsg.HeartbeatRequest{Group: "billing", Generation: joined.Generation, MemberID: joined.MemberID})
		require.Zero(t, beat.(*kmsg.HeartbeatResponse).ErrorCode)
	}
}

func fillOrders(t *testing.T, k *fakekafka.Cluster) {
	require.NoError(t, k.Topic("orders").Create(2))
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("x")))
}

func TestUnassignedTopicNeedsEvidenceThatNoRebalanceFollows(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		leader             emptyLeader
		topicFirst         bool
		immediately, later bool
	}{
		"kafka-go joins first":            {leader: emptyLeader{version: 2}, immediately: true, later: true},
		"kafka-go leaves the topic out":   {leader: emptyLeader{version: 2}, topicFirst: true, immediately: true, later: true},
		"another client joins first":      {leader: emptyLeader{version: 3}},
		"another client leaves it out":    {leader: emptyLeader{version: 3}, topicFirst: true, later: true},
		"first round of a cooperative":    {leader: emptyLeader{version: 3, assignor: "cooperative-sticky", revokes: true}, topicFirst: true},
		"custom assignor":                 {leader: emptyLeader{version: 2, assignor: "standby"}, topicFirst: true},
		"protocol type without consumers": {leader: emptyLeader{version: 2, protocolType: "connect"}, topicFirst: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := fakekafka.Start(t, fakekafka.InMemoryNetwork())
				requireWarning := func(want bool) {
					t.Helper()
					if !want {
						require.Empty(t, k.Diagnoses())
						return
					}
					message := unassignedOrders
					if isKafkaGo := c.leader.version == 2; !isKafkaGo {
						message = message[:strings.Index(message, "usually")] + "the leader's assignment leaves it out"
					}
					require.Equal(t, []fakekafka.Diagnosis{{
						Kind: fakekafka.DiagnosisUnassignedTopic, Group: "billing", Topic: "orders", Message: message,
					}}, k.Diagnoses())
				}
				if c.topicFirst {
					fillOrders(t, k)
				}
				c.leader.join(t, k)
				if !c.topicFirst {
					fillOrders(t, k)
				}
				requireWarning(c.immediately)
				time.Sleep(30 * time.Second)
				requireWarning(c.later)
			})
		})
	}
}

func TestUnassignedTopicIsLoggedOnceWhenItHasRecords(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		tb := faketb.New(t)
		k := fakekafka.Start(tb, fakekafka.InMemoryNetwork(), fakekafka.Topic("orders", 1))
		heartbeat := emptyLeader{version: 2}.join(t, k)
		warnings := func() int {
			time.Sleep(3 * time.Second)
			heartbeat()
			synctest.Wait()
			return strings.Count(strings.Join(tb.Logs(), "\n"), "no member owns a partition of topic")
		}
		require.Zero(t, warnings())
		require.Empty(t, k.Diagnoses())

		require.NoError(t, k.Topic("orders").Produce(fakekafka.V("x")))
		require.Equal(t, 1, warnings())
		require.Equal(t, 1, warnings())
		require.Empty(t, k.Scope(t).Diagnoses())
		tb.End()
	})
}

// A test can fail before the consumer's first heartbeat.
func TestFailedTestReportsUnassignedTopic(t *testing.T) {
	t.Parallel()
	tb := faketb.New(t)
	k := fakekafka.Start(tb)
	emptyLeader{version: 2}.join(tb, k)
	fillOrders(t, k)
	tb.Error("no record arrived")
	tb.End()
	require.Contains(t, tb.Logs(), "fakekafka: "+unassignedOrders)
}
