package fakekafka_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// Kafka exempts the epoch 0 of a known member from its check only since 4.2 (KAFKA-19233).
func TestRejoinWithEpochZero(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version          string
		isShare, byFence bool
		want             fk.ErrorCode
	}{
		{"4.0", false, false, fk.FencedMemberEpoch}, {"4.1", false, false, fk.FencedMemberEpoch}, {"4.1", true, false, fk.FencedMemberEpoch},
		{"4.2", false, false, 0}, {"4.2", true, false, 0}, {"4.1", false, true, 0}, {"4.1", true, true, 0},
	} {
		opts := []fk.Option{fk.Version(c.version), fk.Topic("orders", 1)}
		if c.isShare && c.version == "4.1" {
			opts = append(opts, fk.Config("group.share.enable", "true"))
		}
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			client := dialRaw(t, k, "c")
			client.Do(findGroup("g"))
			beat := func(epoch int32) (int32, fk.ErrorCode) {
				time.Sleep(2 * time.Second) // the next assignment is due
				if c.isShare {
					resp := client.Do(&kmsg.ShareGroupHeartbeatRequest{
						Version: 1, GroupID: "g", MemberID: "a", MemberEpoch: epoch, SubscribedTopicNames: []string{"orders"},
					}).(*kmsg.ShareGroupHeartbeatResponse)
					return resp.MemberEpoch, fk.ErrorCode(resp.ErrorCode)
				}
				resp := client.Do(&kmsg.ConsumerGroupHeartbeatRequest{
					Version: 1, Group: "g", MemberID: "a", MemberEpoch: epoch, RebalanceTimeoutMillis: 60_000,
					SubscribedTopicNames: []string{"orders"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
				}).(*kmsg.ConsumerGroupHeartbeatResponse)
				return resp.MemberEpoch, fk.ErrorCode(resp.ErrorCode)
			}
			beat(0)
			first, code := beat(0)
			require.Zero(t, code, "a member may repeat its first heartbeat")
			k.Group("g").Rebalance()
			second, _ := beat(first)
			require.Greater(t, second, first)
			if c.byFence {
				k.Group("g").Member("a").Fence()
				_, code = beat(second)
				require.Equal(t, fk.FencedMemberEpoch, code)
			}
			_, code = beat(0)
			require.Equal(t, c.want, code, "%+v", c)
			if c.want != 0 {
				time.Sleep(20 * time.Second)
				msg := timeoutMessage(t, stableWith(k.Group("g"), 2))
				require.Contains(t, msg, "(KAFKA-19233); evict the member")
				require.Contains(t, msg, "the coordinator rejects the requests of c")
			}
		}, opts...)
	}
}

func TestScriptedMemberLeavesIfItsRejoinIsFenced(t *testing.T) {
	t.Parallel()
	for version, leaves := range map[string]bool{"4.1": true, "4.2": false} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g := k.Group("g")
			for i, id := range []string{"a", "b"} {
				k.Join("g", fk.Member{ClientID: id, Protocol: fk.Consumer, Topics: []string{"orders"}})
				g.AwaitStable(t, i+1)
			}
			fences := k.On(fk.ConsumerGroupHeartbeat).From("a").Times(2).Fail(fk.FencedMemberEpoch)
			k.Topic("orders").AddPartitions(2)
			fences.AwaitCount(t, 2)
			g.AwaitStable(t, 2)
			require.Len(t, g.Assignment()["a"]["orders"], 3)
			require.Equal(t, leaves, strings.Contains(g.Timeline(), " left"), g.Timeline())
		}, fk.Version(version), fk.Topic("orders", 4))
	}
}
