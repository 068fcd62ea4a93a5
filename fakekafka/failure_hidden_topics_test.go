package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// listTopics requests all topics, as kafka-go's Writer does, and returns their names.
func (r *raw) listTopics() (names []string) {
	for _, topic := range r.Do(&kmsg.MetadataRequest{Version: 12}).(*kmsg.MetadataResponse).Topics {
		names = append(names, *topic.Topic)
	}
	return names
}

func TestFailureNamesTopicsThatACLsHideFromAListing(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		awaitReceipt := func(tb testing.TB) { k.Topic("receipts").AwaitCount(tb, 1) }
		writer := dialRaw(t, k, "writer")
		writer.Do(metadataOf("orders"))
		require.NotContains(t, failure(t, awaitReceipt), "ACL")

		require.Equal(t, []string{"orders"}, writer.listTopics())
		require.NoError(t, writer.Close())
		f.assertion("awaited", `the ACLs hide ["receipts" "audit"]`, awaitReceipt)
		f.assertion("group", `the ACLs hide ["audit" "receipts"]`, func(tb testing.TB) { k.Group("billing").AwaitLag(tb, 0) })

		k.CreateACLs(fk.Allow("ANONYMOUS", fk.OpDescribe, fk.OnTopic("*")))
		require.Len(t, dialRaw(t, k, "writer").listTopics(), 3)
		require.NotContains(t, failure(t, awaitReceipt), "ACL")
	}, fk.Topic("audit", 1), fk.Topic("orders", 1), fk.Topic("receipts", 1), fk.ACLs(fk.Allow("ANONYMOUS", fk.OpRead, fk.OnTopic("orders"))))
}

func TestFailureNamesTopicsThatACLsHideFromARegex(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		r := dialRaw(t, k, "reader")
		r.Do(findGroup("billing"))
		beat := versioned(kmsg.NewPtrConsumerGroupHeartbeatRequest(), 1)
		beat.Group, beat.MemberID, beat.RebalanceTimeoutMillis = "billing", "m1", 60_000
		beat.SubscribedTopicRegex, beat.Topics = new("ord.*"), []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		require.Zero(t, r.Do(beat).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
		f.assertion("owner", `the ACLs hide ["orders"]`, func(tb testing.TB) { k.Group("billing").AwaitOwner(tb, "orders", 0, "reader") })
	}, fk.Topic("orders", 1), fk.ACLs(fk.Allow("ANONYMOUS", fk.OpRead, fk.OnGroup("billing"))))
}

func TestHiddenTopicsOfOtherScopesAreNotNamed(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		own, other := k.Scope(t, fk.Topic("receipts", 1)), k.Scope(t, fk.Topic("audit", 1))
		dialRaw(t, k, own.Name("writer")).listTopics()
		message := failure(t, func(tb testing.TB) { own.Topic("receipts").AwaitCount(tb, 1) })
		require.Contains(t, message, `the ACLs hide ["`+own.Name("receipts")+`"]`)
		require.NotContains(t, failure(t, func(tb testing.TB) { other.Topic("audit").AwaitCount(tb, 1) }), "ACL")
	}, fk.ACLs())
}
