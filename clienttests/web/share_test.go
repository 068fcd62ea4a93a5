package web

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestPageShowsShareAndStreamsGroups(t *testing.T) {
	// The streams member sends only one heartbeat, which must get its tasks.
	b := start(t, "-topic", "orders:1", "-config", "group.streams.initial.rebalance.delay.ms=0")
	p, admin := open(t, b.pageURL), b.client()
	_, err := admin.Request(t.Context(), &kmsg.AlterShareGroupOffsetsRequest{GroupID: "queue"})
	require.NoError(t, err)
	b.produceOrders(1, 3)
	b.post("groups/queue/offsets", `{"to":"earliest","topic":"orders"}`)
	join := func(id string) *kgo.Client {
		return b.client(kgo.ClientID(id), kgo.ShareGroup("queue"), kgo.ConsumeTopics("orders"))
	}
	first := join("worker-1")
	first.PollFetches(t.Context()).Records()[0].Ack(kgo.AckReject)
	require.NoError(t, first.FlushAcks(t.Context()))
	join("worker-2")
	b.awaitStable("queue", 2)
	p.visit("rebalances?name=queue", "share protocol")
	p.awaitOwners("worker-1", "worker-2")
	p.screenshot("share-chart")
	p.visit("groups?name=queue", "Lag\n2", "worker-1, worker-2", "orders-0 offset 0 (delivery 1): rejected")
	p.screenshot("share-group")
	require.Equal(t, "1", b.get("groups/queue", "offsets.0.committed"))

	_, err = admin.Broker(1).Request(t.Context(), &kmsg.StreamsGroupHeartbeatRequest{
		Group: "app", MemberID: "m", ActiveTasks: []kmsg.TaskIDs{}, StandbyTasks: []kmsg.TaskIDs{}, WarmupTasks: []kmsg.TaskIDs{},
		Topology: &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{
			{SubtopologyID: "0", SourceTopics: []string{"orders"}},
		}},
	})
	require.NoError(t, err)
	p.visit("groups?name=app", "streams protocol", "Active tasks: 0_0")
	require.Equal(t, "0_0", b.get("groups/app", "members.0.active_tasks.0"))
}
