package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// If group.coordinator.rebalance.protocols omits KIP-848, its requests get UNSUPPORTED_VERSION.
// That also holds on a broker that is not the coordinator, and before a coordinator exists.
func TestConsumerProtocolDisabled(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Brokers(2), fakekafka.Config("group.coordinator.rebalance.protocols", "classic"))
	requireRejected := func() {
		for _, addr := range k.Addrs() {
			r := dialBroker(t, k, "worker-1", addr)
			beat := kmsg.NewPtrConsumerGroupHeartbeatRequest()
			beat.Group, beat.MemberID, beat.RebalanceTimeoutMillis = "billing", "m1", 60000
			beat.SubscribedTopicNames, beat.Topics = []string{"orders"}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
			resp := r.Do(versioned(beat, 1)).(*kmsg.ConsumerGroupHeartbeatResponse)
			require.Equal(t, fakekafka.UnsupportedVersion, fakekafka.ErrorCode(resp.ErrorCode))

			describe := kmsg.NewPtrConsumerGroupDescribeRequest()
			describe.Groups = []string{"billing", "refunds"}
			described := r.Do(versioned(describe, 1)).(*kmsg.ConsumerGroupDescribeResponse)
			require.Len(t, described.Groups, 2)
			for i, g := range described.Groups {
				require.Equal(t, describe.Groups[i], g.Group)
				require.Equal(t, fakekafka.UnsupportedVersion, fakekafka.ErrorCode(g.ErrorCode))
			}
		}
	}
	requireRejected()
	find := kmsg.NewPtrFindCoordinatorRequest()
	find.CoordinatorKeys = []string{"billing"}
	found := dialRaw(t, k, "worker-1").Do(versioned(find, 4)).(*kmsg.FindCoordinatorResponse)
	require.Zero(t, found.Coordinators[0].ErrorCode)
	requireRejected()
}
