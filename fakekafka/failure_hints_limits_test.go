package fakekafka_test

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
)

// These tests check that failures stay short and fast for large or hostile input.

func hasRecords(k *fakekafka.Cluster, topic string, e fakekafka.Expectation) func(context.Context) error {
	return func(ctx context.Context) error { return k.Topic(topic).Has(ctx, e) }
}

// Client and group IDs of 32 KB fill neither the memory nor the failure message.
func TestFailureIsBoundedForManyClients(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	r := dialRaw(t, k, "")
	long := strings.Repeat("x", 32_000)
	for i := range 200 {
		name := fmt.Sprint(i, long)
		r.ClientID = name
		r.Do(metadataOf(fmt.Sprint("oders-", i)))
		r.Do(findGroup(name))
		require.Equal(t, 1, k.Requests(fakekafka.FindCoordinator).From(name).Count())
		require.Equal(t, 1, k.Requests(fakekafka.FindCoordinator).Group(name).Count())
	}
	require.Zero(t, k.Requests(fakekafka.FindCoordinator).From(long).Count())
	msg := timeoutMessage(t, stableWith(k.Group("billing"), 1))
	require.Less(t, len(msg), 20_000)
	require.Contains(t, msg, "… and 195 more clients")
	r.ClientID = "0" + long
	r.Do(metadataOf("oders-last"))
	require.Contains(t, timeoutMessage(t, stableWith(k.Group("billing"), 1)), `it asked for topic "oders-last": there is no topic`, "the latest requests are listed")
	msg = timeoutMessage(t, stableWith(k.Group(fmt.Sprint(7, long)), 1))
	require.Contains(t, msg, "looked up the coordinator but has not tried to join")
	msg = timeoutMessage(t, hasRecords(k, "orders", fakekafka.InOrder(fakekafka.KV("a", "b"))))
	require.Less(t, len(msg), 20_000)
}

// One client, such as an admin tool, looks up many groups.
func TestFailureIsBoundedForManyGroups(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t)
	r := dialRaw(t, k, "tool")
	for i := range 1000 {
		r.Do(findGroup(fmt.Sprint("group-", i)))
	}
	msg := timeoutMessage(t, stableWith(k.Group("billing"), 1))
	require.Contains(t, msg, `client "tool" has asked for another group: ["group-0" "group-1"`)
	require.Contains(t, msg, `"group-9"] and 990 more`)
}

// A suggestion for a misspelled topic scans all topics, so it must not be computed for every topic
// of every member.
func TestFailureIsBoundedForManyMissingTopics(t *testing.T) {
	t.Parallel()
	many := func(n int, name string) (topics []string) {
		for i := range n {
			topics = append(topics, fmt.Sprintf("%s%d", strings.Repeat(name, 200/len(name)), i))
		}
		return topics
	}
	var opts []fakekafka.Option
	for _, name := range many(1000, "y") {
		opts = append(opts, fakekafka.Topic(name, 1))
	}
	k := fakekafka.Start(t, opts...)
	g := k.Group("billing")
	var members []fakekafka.Member
	for i := range 300 {
		members = append(members, fakekafka.Member{ClientID: fmt.Sprint("m", i), Topics: many(100, "z"), Protocol: fakekafka.Consumer})
	}
	k.JoinAll("billing", members...)
	g.AwaitStable(t, 300)
	brokertest.Within(t, "building the failure message", func() {
		msg := timeoutMessage(t, stableWith(g, 400))
		require.Contains(t, msg, "; and 97 more topics\n")
		require.Contains(t, msg, "… and 295 more members")
		for what, wait := range map[string]func(context.Context) error{
			"members":  stableWith(g, 400),
			"an owner": func(ctx context.Context) error { return g.Owned(ctx, "orders", 0, "nobody") },
			"an assignment": func(ctx context.Context) error {
				want := fakekafka.Assignment{}
				for i := range 300 {
					want[fmt.Sprint("n", i)] = map[string][]int32{"orders": {0}}
				}
				return g.Assigned(ctx, want)
			},
		} {
			n := len(timeoutMessage(t, wait))
			require.Less(t, n, 250_000, what)
		}
		_, err := g.Member("nobody").State()
		require.ErrorContains(t, err, ") and 280 more")
	})
}

// The hint about records that were already matched stays fast with tens of thousands of them.
func TestFailureIsBoundedForManyMatchedRecords(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	var want []fakekafka.Record
	for i := range 30_000 {
		want = append(want, fakekafka.KV(fmt.Sprint("k", i), "v"))
	}
	require.NoError(t, k.Topic("orders").Produce(want...))
	k.Topic("orders").AwaitRecords(t, fakekafka.InOrder(want...))
	brokertest.Within(t, "building the failure message", func() {
		msg := timeoutMessage(t, hasRecords(k, "orders", fakekafka.InOrder(want...)))
		require.Contains(t, msg, "doesn't count: an earlier Await")
		require.Less(t, len(msg), 20_000)
	})
}

// Names come from clients, and can contain anything.
func TestFailureEscapesClientNames(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"%s%d%v%!(EXTRA)", "\xff\xfe\x00", "a\nb", "\u202e", `"quoted"`, strings.Repeat("%", 300), "a\tb\x1b[2J\vc", strings.Repeat("long\n", 6000)} {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.AutoCreateTopics(false))
		r := dialRaw(t, k, name)
		r.Do(metadataOf("%s-%d"))
		r.Do(findGroup("billing"))
		g := k.Group("billing")
		msg := timeoutMessage(t, stableWith(g, 1))
		require.NotContains(t, msg, "MISSING", name)
		k.JoinAll("billing", fakekafka.Member{ClientID: name, InstanceID: "%d" + strings.ToValidUTF8(name, "?"), Topics: []string{"%s-%d", "orders"}}, fakekafka.Member{ClientID: "other", Topics: []string{"orders"}})
		g.AwaitStable(t, 2)
		for what, wait := range map[string]func(context.Context) error{
			"members":       stableWith(g, 3),
			"an owner":      func(ctx context.Context) error { return g.Owned(ctx, "%v", 0, name) },
			"another owner": func(ctx context.Context) error { return g.Owned(ctx, "orders", 0, "%x"+name) },
			"an assignment": func(ctx context.Context) error {
				return g.Assigned(ctx, fakekafka.Assignment{name + "%y": {"%q": {0}}})
			},
			"records":  hasRecords(k, "orders", fakekafka.InOrder(fakekafka.KV("%d"+name, name))),
			"commits":  func(ctx context.Context) error { return g.CommittedAt(ctx, "orders", 0, 5) },
			"lag":      func(ctx context.Context) error { return g.LagAtMost(ctx, 0) },
			"requests": func(ctx context.Context) error { return k.Requests(fakekafka.Fetch).From("%d"+name).Counted(ctx, 3) },
		} {
			if what == "lag" {
				require.NoError(t, wait(t.Context()))
				continue
			}
			msg := timeoutMessage(t, wait)
			require.NotContains(t, msg, "MISSING", what)
			require.NotContains(t, strings.ReplaceAll(msg, "%!(EXTRA)", ""), "(EXTRA", what)
			require.NotContains(t, msg, "%!d(", what)
			require.NotContains(t, msg, "\nlong", what)
			for i, r := range msg {
				require.True(t, r == '\n' || strconv.IsPrint(r), "%s: %q", what, msg[max(0, i-20):min(len(msg), i+20)])
			}
			require.Less(t, len(msg), 20_000+3*len(name), what) // the test's own arguments are printed in full
		}
		require.NoError(t, g.Member(name).Pause())
		require.NoError(t, g.Member(name).Resume())
		k.Close()
	}
}

// Group IDs, protocol names and the topics in a classic assignment can contain anything too.
func TestFailureEscapesGroupAndProtocolNames(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"a\nb\x1b[2J\x00", strings.Repeat("long\n", 6000)} {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.KafkaTimings(), fakekafka.Config("group.initial.rebalance.delay.ms", "0"))
		r := dialRaw(t, k, name)
		r.Do(findGroup(name))
		join := versioned(kmsg.NewPtrJoinGroupRequest(), 3)
		join.Group, join.ProtocolType, join.SessionTimeoutMillis, join.RebalanceTimeoutMillis = name, "consumer", 30_000, 30_000
		subscription := kmsg.NewConsumerMemberMetadata()
		subscription.Topics = []string{"orders", name}
		join.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: name, Metadata: subscription.AppendTo(nil)}}
		member := r.Do(join).(*kmsg.JoinGroupResponse).MemberID
		sync := versioned(kmsg.NewPtrSyncGroupRequest(), 2)
		sync.Group, sync.MemberID, sync.Generation = name, member, 1
		g := k.Group(name)
		nothing := timeoutMessage(t, stableWith(g, 2))
		assignment := kmsg.NewConsumerMemberAssignment()
		assignment.Topics = []kmsg.ConsumerMemberAssignmentTopic{{Topic: name, Partitions: []int32{0}}}
		sync.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{{MemberID: member, MemberAssignment: assignment.AppendTo(nil)}}
		r.Do(sync)
		g.AwaitStable(t, 1)
		all := timeoutMessage(t, stableWith(g, 2))
		leave := versioned(kmsg.NewPtrLeaveGroupRequest(), 2)
		leave.Group, leave.MemberID = name, member
		r.Do(leave)
		require.Len(t, g.Interruptions(), 1)
		for what, msg := range map[string]string{
			"nothing is owned": nothing, "all is owned": all, "interruption": g.Interruptions()[0].String(), "timeline": g.Timeline(),
		} {
			for i, r := range msg {
				require.True(t, r == '\n' || strconv.IsPrint(r), "%s: %q", what, msg[max(0, i-20):min(len(msg), i+20)])
			}
			require.NotContains(t, msg, "\nb", what)
			require.NotContains(t, msg, "\nlong", what)
			require.Less(t, len(msg), 20_000, what)
		}
		k.Close()
	}
}
