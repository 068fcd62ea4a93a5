package chart

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// worker is the only member of the group "g". It uses the broker's ordinary address, and its session
// lasts 45 s.
type worker struct {
	*rawclient.Client
	t         *testing.T
	k         *fakekafka.Cluster
	heartbeat kmsg.Request
}

func (w *worker) dial() *rawclient.Client {
	conn, err := w.k.DialContext(w.t.Context(), "tcp", w.k.Bootstrap())
	require.NoError(w.t, err)
	return rawclient.New(w.t, conn, "worker")
}

func (w *worker) reconnect() {
	w.Client = w.dial()
	w.Do(w.heartbeat)
}

func (w *worker) joinClassic() {
	subscription := kmsg.ConsumerMemberMetadata{Topics: []string{"t"}}
	joined := w.Do(&kmsg.JoinGroupRequest{
		Version: 3, Group: "g", SessionTimeoutMillis: 45_000, RebalanceTimeoutMillis: 60_000, ProtocolType: "consumer",
		Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}},
	}).(*kmsg.JoinGroupResponse)
	assignment := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "t", Partitions: []int32{0}}}}
	w.Do(&kmsg.SyncGroupRequest{
		Group: "g", MemberID: joined.MemberID, Generation: joined.Generation,
		GroupAssignment: []kmsg.SyncGroupRequestGroupAssignment{{MemberID: joined.MemberID, MemberAssignment: assignment.AppendTo(nil)}},
	})
	w.heartbeat = &kmsg.HeartbeatRequest{Group: "g", MemberID: joined.MemberID, Generation: joined.Generation}
}

func (w *worker) joinConsumer() {
	joined := w.Do(&kmsg.ConsumerGroupHeartbeatRequest{
		Version: 1, Group: "g", MemberID: "m", RebalanceTimeoutMillis: 60_000,
		SubscribedTopicNames: []string{"t"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
	}).(*kmsg.ConsumerGroupHeartbeatResponse)
	w.heartbeat = &kmsg.ConsumerGroupHeartbeatRequest{
		Version: 1, Group: "g", MemberID: "m", MemberEpoch: joined.MemberEpoch, RebalanceTimeoutMillis: -1,
	}
}

// withWorker runs a test for each protocol, in a bubble.
func withWorker(t *testing.T, test func(*testing.T, *fakekafka.Cluster, *worker)) {
	for name, join := range map[string]func(*worker){"classic": (*worker).joinClassic, "KIP-848": (*worker).joinConsumer} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := fakekafka.Start(t, fakekafka.Topic("t", 1), fakekafka.InMemoryNetwork())
				k.Group("g").ReloadCoordinator() // creates __consumer_offsets, as FindCoordinator would
				w := &worker{t: t, k: k}
				w.Client = w.dial()
				join(w)
				test(t, k, w)
			})
		})
	}
}

// requireUnread checks that the chart has one unread period, and the step that ends it.
func requireUnread(t *testing.T, c Chart, length time.Duration, end string) {
	t.Helper()
	require.Len(t, c.Unread, 1)
	from, to := c.Steps[c.Unread[0].From], Step{At: c.Now, Text: "now"}
	if c.Unread[0].To != Open {
		to = c.Steps[c.Unread[0].To]
	}
	require.Equal(t, "worker disconnected", from.Text)
	require.Contains(t, to.Text, end)
	require.InDelta(t, length.Milliseconds(), to.At-from.At, 1)
}

func TestPartitionsAreUnreadUntilTheClientIsBack(t *testing.T) {
	withWorker(t, func(t *testing.T, k *fakekafka.Cluster, w *worker) {
		r := NewRecorder(k, "g")
		w.Close()
		time.Sleep(time.Second)
		k.FastForward(time.Second)
		require.Empty(t, r.Chart().Unread)

		time.Sleep(28 * time.Second)
		requireUnread(t, r.Chart(), 30*time.Second, "now")

		w.reconnect()
		c := r.Chart()
		requireUnread(t, c, 30*time.Second, "worker reconnected")
		require.Contains(t, c.Steps[c.Marks[0].Step].Text, "FastForward", "the mark keeps its step")
		require.Equal(t, Of(k), []Chart{r.Chart()}, "reading in pieces gives the same chart")

		w.Close()
		k.FastForward(20 * time.Second)
		require.Len(t, r.Chart().Unread, 2)
	})
}

func TestFirstChartAfterAnExpiryShowsUnreadPartitions(t *testing.T) {
	withWorker(t, func(t *testing.T, k *fakekafka.Cluster, w *worker) {
		w.Close()
		k.FastForward(time.Minute)
		requireUnread(t, Of(k)[0], 45*time.Second, "worker expired")
	})
}

func TestReconnectLeavesNothingUnread(t *testing.T) {
	withWorker(t, func(t *testing.T, k *fakekafka.Cluster, w *worker) {
		w.Close()
		time.Sleep(5 * time.Second)
		require.Empty(t, Of(k)[0].Unread)
		w.reconnect()

		// The client cannot use skipped time to reconnect.
		k.DropConnections("worker")
		k.FastForward(20 * time.Second)
		require.Empty(t, Of(k)[0].Unread)
		w.reconnect()
		require.Empty(t, Of(k)[0].Unread)
	})
}

func TestPartitionsWithAFetchConnectionAreNotUnread(t *testing.T) {
	withWorker(t, func(t *testing.T, k *fakekafka.Cluster, w *worker) {
		w.dial().Do(&kmsg.FetchRequest{Version: 4, ReplicaID: -1, Topics: []kmsg.FetchRequestTopic{
			{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{}}},
		}})
		w.Close()
		k.FastForward(30 * time.Second)
		require.Empty(t, Of(k)[0].Unread)
	})
}
