package controls

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestHoldReplyAppliesToAWaitingFetch(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		cl := connect(t, k, "a", memberOf("g", classic)...)
		k.Group("g").AwaitFetching(t)

		hold := k.On(fk.Fetch).HoldReply()
		defer hold.Release()
		k.Topic("orders").Produce(fk.V("a"))
		require.Empty(t, read(t, cl, time.Second))
		hold.Await(t)
		hold.Release()
		require.Equal(t, "a", read(t, cl, time.Second))
	}, orders)
}

func TestLoseReplyAppliesToAWaitingFetch(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		cl := connect(t, k, "a", memberOf("g", classic)...)
		g.AwaitFetching(t)

		rule := k.On(fk.Fetch).LoseReply()
		k.Topic("orders").Produce(fk.V("a"))
		require.Equal(t, 1, rule.Count())
		require.Empty(t, read(t, cl, 10*time.Second))

		// The application commits a record that it never received.
		require.NoError(t, cl.CommitRecords(t.Context(), &kgo.Record{Topic: "orders", LeaderEpoch: -1}))
		require.NotEmpty(t, g.UnsafeCommits())
	}, orders)
}

func TestOtherRulesApplyOnArrival(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		cl := connect(t, k, "a", memberOf("g", classic)...)
		k.Group("g").AwaitFetching(t)

		hold := k.On(fk.Fetch).Hold()
		defer hold.Release()
		k.Topic("orders").Produce(fk.V("a"))
		require.Equal(t, "a", read(t, cl, time.Second))
		hold.Await(t)
		k.Topic("orders").Produce(fk.V("b"))
		require.Empty(t, read(t, cl, time.Second))
	}, orders)
}
