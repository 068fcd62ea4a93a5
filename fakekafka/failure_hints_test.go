package fakekafka_test

import (
	"context"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// A wait for more members says what happened to each client that is not a member.
func TestFailureExplainsAbsentMembers(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	g := k.Group("billing")
	msg := timeoutMessage(t, stableWith(g, 1))
	require.Contains(t, msg, "got: no such group\n    no client has connected: was one started, with the address of this cluster, "+k.Bootstrap()+`, and with group.id "billing"?`)

	dialRaw(t, k, "producer").Do(produceTo(t, "orders", 0))
	misspelled := dialRaw(t, k, "strayed")
	misspelled.Do(metadataOf("oders"))
	slow := dialRaw(t, k, "slow")
	slow.Do(findGroup("billing"))
	require.Equal(t, 1, k.Requests(fakekafka.FindCoordinator).Group("billing").Count())
	msg = timeoutMessage(t, stableWith(g, 1))
	require.Contains(t, msg, "\n    client \"producer\" has sent no group request; it sent Produce\n")
	require.Contains(t, msg, "\n    client \"strayed\" has sent no group request; it sent Metadata; it asked for topic \"oders\": there is no topic \"oders\"; there are [")
	require.Contains(t, msg, "no such group\n    client \"slow\" looked up the coordinator but has not tried to join; it sent FindCoordinator\n")
	require.NotContains(t, msg, "was one started", "a client has looked up the group")

	k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	left := k.Join("billing", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}})
	k.Join("biling", fakekafka.Member{ClientID: "c", Topics: []string{"orders"}})
	require.Equal(t, fakekafka.NoError, left.Leave())
	g.AwaitStable(t, 1)
	msg = timeoutMessage(t, stableWith(g, 2))
	require.Contains(t, msg, `client "c" has joined another group: "biling" (here it is "billing": is one of them misspelled?)`)
	require.Regexp(t, `client "b" has been out of the group since \+[0-9.]+s: left`, msg)
	require.NotContains(t, msg, `client "a"`)
	for what, wait := range map[string]func(context.Context) error{
		"an owner":      func(ctx context.Context) error { return g.Owned(ctx, "orders", 0, "c") },
		"an assignment": func(ctx context.Context) error { return g.Assigned(ctx, fakekafka.Assignment{"c": {"orders": {0}}}) },
	} {
		require.Contains(t, timeoutMessage(t, wait), `client "c" has joined another group`, what)
	}
	require.NotContains(t, timeoutMessage(t, func(ctx context.Context) error { return g.LagAtMost(ctx, 0) }), `client "c"`, "a wait for the lag needs no further member")

	alone := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	alone.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	alone.Group("billing").AwaitStable(t, 1)
	require.Contains(t, timeoutMessage(t, stableWith(alone.Group("billing"), 2)), "\n    no other client has asked for this group\n")
}

func TestFailureNamesRejectedMember(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	g := k.Group("billing")
	k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	g.AwaitStable(t, 1)
	k.Join("billing", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}, SessionTimeout: time.Millisecond})
	require.Regexp(t, `client "b" was rejected at \+[0-9.]+s and has not joined since: JoinGroup failed with INVALID_SESSION_TIMEOUT`, timeoutMessage(t, stableWith(g, 2)))
}

func TestFailureNamesSubscriptionToMissingTopic(t *testing.T) {
	t.Parallel()
	eachKind(t, func(t *testing.T, m fakekafka.Member) {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
		m.ClientID, m.Topics = "a", []string{"oders"}
		k.Join("billing", m)
		k.Group("billing").AwaitStable(t, 1)
		require.Contains(t, timeoutMessage(t, func(ctx context.Context) error { return k.Group("billing").Owned(ctx, "orders", 0, "a") }),
			"\n    a subscribes to topic \"oders\": there is no topic \"oders\"; there are [")
	})
}

func TestExpectMembersMissedIsInTheHeadline(t *testing.T) {
	t.Parallel()
	eachKind(t, func(t *testing.T, m fakekafka.Member) {
		// In virtual time, the limit cannot pass between the first two joins.
		fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			g := k.Group("billing")
			require.NoError(t, g.ExpectMembers(3))
			require.NotContains(t, timeoutMessage(t, stableWith(g, 3)), "ExpectMembers")
			m.ClientID = "a"
			k.Join("billing", m)
			m.ClientID = "b"
			k.Join("billing", m)
			require.NoError(t, g.Stable(t.Context(), 2))
			const headline = "fakekafka: group billing: ExpectMembers(3) was missed, 2 of 3 expected members joined within 50ms: wanted "
			for what, wait := range map[string]func(context.Context) error{
				"a stable group of 3 members": stableWith(g, 3),
				"this assignment":             func(ctx context.Context) error { return g.Assigned(ctx, nil) },
				"orders-0 owned by c":         func(ctx context.Context) error { return g.Owned(ctx, "orders", 0, "c") },
				"something blocked at Group(\"billing\").Hold(Leave)": func(ctx context.Context) error {
					h := g.Hold(fakekafka.Leave)
					defer h.Release()
					return h.Reached(ctx)
				},
			} {
				require.Contains(t, timeoutMessage(t, wait), headline+what)
			}
			m.ClientID = "c"
			k.Join("billing", m)
			require.NoError(t, g.Stable(t.Context(), 3))
			require.NotContains(t, timeoutMessage(t, stableWith(g, 4)), "ExpectMembers", "the members have joined since")
		}, fakekafka.Topic("orders", 2), fakekafka.WaitLimit(50*time.Millisecond))
	})
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	g := k.Group("billing")
	require.NoError(t, g.ExpectMembers(2))
	k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	require.Contains(t, timeoutMessage(t, stableWith(g, 1)), "fakekafka: group billing: ExpectMembers(2) is still waiting, there is 1 member: wanted a stable group of 1 member;")
}

func TestFailureExplainsUnreachedHold(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	k.Join("classic", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	k.Join("consumer", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}, Protocol: fakekafka.Consumer})
	k.Group("classic").AwaitStable(t, 1)
	k.Group("consumer").AwaitStable(t, 1)
	for _, c := range []struct {
		group string
		step  fakekafka.Step
		want  string
	}{
		{"none", fakekafka.Join, `client "a" has joined another group: "classic"`},
		{"classic", fakekafka.Join, "its members passed this step before the hold: call Hold before the clients start, or start another rebalance"},
		{"classic", fakekafka.JoinBarrier, "its members passed this step before the hold"},
		{"classic", fakekafka.Sync, "its members passed this step before the hold"},
		{"classic", fakekafka.Commit, "its members read only [\"orders\"], to which nothing was produced\n    its clients have sent no commit yet"},
		{"classic", fakekafka.Leave, "no member has left since the hold"},
		{"classic", fakekafka.Beat, "no heartbeat has arrived since the hold"},
		{"classic", fakekafka.Assign, "Assign is a step of groups of the consumer protocol, this one's is classic: Sync holds the leader's assignment there"},
		{"classic", fakekafka.RevokeAck, "RevokeAck is a step of groups of the consumer protocol, this one's is classic: a cooperative member acknowledges with its second JoinGroup"},
		{"consumer", fakekafka.Sync, "Sync is a step of groups of the classic protocol, this one's is consumer: Assign holds the assignment there"},
		{"consumer", fakekafka.JoinBarrier, "JoinBarrier is a step of groups of the classic protocol"},
		{"consumer", fakekafka.Assign, "its members passed this step before the hold"},
		{"consumer", fakekafka.RevokeAck, "no member has acknowledged a revocation since the hold"},
	} {
		h := k.Group(c.group).Hold(c.step)
		require.Contains(t, timeoutMessage(t, h.Reached), "nothing is blocked", c.step)
		require.Contains(t, timeoutMessage(t, h.Reached), "\n    "+c.want, c.step)
		h.Release()
	}
	rec := faketb.New(t) // also fails at the end, for the unused rule
	h := fakekafka.Start(rec, fakekafka.Topic("orders", 2)).On(fakekafka.Fetch).Topic("oders").HoldReply()
	msg := timeoutMessage(t, h.Reached)
	require.Contains(t, msg, `fakekafka: wanted something blocked at On(Fetch).Topic("oders").HoldReply(); after`)
	require.Contains(t, msg, "\n    On(Fetch).Topic(\"oders\").HoldReply() never acted on a request; there is no topic \"oders\": no client sent Fetch")
	h.Release()
	require.Contains(t, rec.End(), "never acted")
}

func TestIdleFailureNamesBlockers(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	k.Group("billing").AwaitStable(t, 1)
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("x")))
	require.NoError(t, k.Group("billing").Member("a").Pause())
	require.Contains(t, timeoutMessage(t, k.Idle), "group billing has a lag of 1: orders-0: 1 (nothing committed, end 1, owned by a)\n    the pause of a is in effect")
}

// The failure names the rules that have acted, the held requests and the silent members.
func TestFailureNamesFaultsAndHolds(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime))
	g := k.Group("billing")
	k.On(fakekafka.Metadata).Observe(func(*fakekafka.Call) {})
	k.On(fakekafka.FindCoordinator).Times(1).Fail(fakekafka.CoordinatorNotAvailable)
	r := dialRaw(t, k, "slow")
	r.Do(metadataOf("orders"))
	r.Do(findGroup("billing"))
	hold := k.On(fakekafka.FindCoordinator).Hold()
	r.Send(findGroup("billing"))
	hold.Await(t)
	msg := timeoutMessage(t, stableWith(g, 1))
	require.Contains(t, msg, "\n    On(FindCoordinator).Hold() holds FindCoordinator v4 from \"slow\" for group billing\n    On(FindCoordinator).Times(1).Fail(COORDINATOR_NOT_AVAILABLE) has acted on 1 request\n")
	require.NotContains(t, msg, "Observe")
	hold.Release()

	k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	k.Join("billing", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}, SessionTimeout: 10 * time.Second})
	g.AwaitStable(t, 2)
	require.NoError(t, g.Member("b").Pause())
	require.NoError(t, k.FastForward(4*time.Second))
	msg = timeoutMessage(t, stableWith(g, 1))
	require.Contains(t, msg, "\n    b is not sending heartbeats; its session expires in 6s of broker time; use FastForward to skip the wait\n")
	require.NotContains(t, msg, "a is not sending heartbeats")

	step := g.Hold(fakekafka.JoinBarrier)
	require.NoError(t, g.Rebalance())
	require.NoError(t, k.FastForward(time.Minute))
	step.Await(t)
	msg = timeoutMessage(t, func(ctx context.Context) error {
		return k.Topic("orders").Has(ctx, fakekafka.AnyOrder(fakekafka.V("x")))
	})
	require.Contains(t, msg, "\n    Group(\"billing\").Hold(JoinBarrier) holds group billing\n", "the held group may be the one that writes the records")
	step.Release()
}

func TestFailureSuggestsInMemoryDialer(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.InMemoryNetwork())
	require.Contains(t, timeoutMessage(t, stableWith(k.Group("billing"), 1)), "no client has connected: was one started, with the address of this cluster, fakekafka.invalid:9092, the cluster's DialContext as its dialer, and with group.id")
	_, err := k.DialContext(t.Context(), "tcp", "localhost:9092")
	require.EqualError(t, err, `dial memory localhost:9092: connection refused: the in-memory network has only the brokers at ["fakekafka.invalid:9092"]`)
	require.ErrorIs(t, err, syscall.ECONNREFUSED)
}

func TestFailureAfterCloseHasNoHints(t *testing.T) {
	t.Parallel()
	k, err := fakekafka.New()
	require.NoError(t, err)
	k.Close()
	require.NotContains(t, k.Group("billing").Stable(t.Context(), 1).Error(), "no client has connected")
}

// The hint about missing commits appears only until the first commit.
func TestFailureExplainsMissingCommits(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("x"), fakekafka.V("y")))
	m := k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	g := k.Group("billing")
	g.AwaitStable(t, 1)
	const nothing = "got: no committed offset, of a log that ends at 2\n"
	require.Contains(t, timeoutMessage(t, func(ctx context.Context) error { return g.CommittedAt(ctx, "orders", 0, 3) }), nothing)
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireCommitted(tb, "orders", 0, 3) }), nothing)
	for range 2 {
		for what, wait := range map[string]func(context.Context) error{
			"a lag":     func(ctx context.Context) error { return g.LagAtMost(ctx, 0) },
			"an offset": func(ctx context.Context) error { return g.CommittedAt(ctx, "orders", 0, 2) },
			"a held request": func(ctx context.Context) error {
				h := g.Hold(fakekafka.Commit)
				defer h.Release()
				return h.Reached(ctx)
			},
		} {
			msg := timeoutMessage(t, wait)
			if _, ok := g.Committed("orders", 0); !ok {
				require.Contains(t, msg, "\n    its clients have sent no commit yet\n", what)
			} else {
				require.NotContains(t, msg, "no commit yet", what)
			}
		}
		require.Equal(t, fakekafka.NoError, m.Commit("orders", 0, 1))
	}
	h := g.Hold(fakekafka.Commit)
	require.Contains(t, timeoutMessage(t, h.Reached), "\n    its clients have sent 2 commits, none since the hold\n")
	h.Release()
}

func TestUnknownMemberErrorIsBounded(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	k.JoinAll("billing", slices.Repeat([]fakekafka.Member{{ClientID: "a", Topics: []string{"orders"}}}, 25)...)
	k.Group("billing").AwaitStable(t, 25)
	_, err := k.Group("billing").Member("b").State()
	require.ErrorContains(t, err, ` (client "a") and 5 more`)
	require.Equal(t, 20, strings.Count(err.Error(), `(client "a")`))
}

// The failure lists the clients that did send requests.
func TestRequestsFailureNamesUnknownClient(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	msg := func() string {
		return timeoutMessage(t, func(ctx context.Context) error { return k.Requests(fakekafka.Produce).From("worker").Counted(ctx, 1) })
	}
	require.Contains(t, msg(), `got: 0; client "worker" has sent nothing; no client has sent anything`)
	dialRaw(t, k, "worker-1").Do(metadataOf("orders"))
	require.NoError(t, k.Broker(1).Stop())
	require.Contains(t, msg(), "got: 0; client \"worker\" has sent nothing; requests came from \"worker-1\"\n    broker 1 is not running")
	require.Contains(t, timeoutMessage(t, func(ctx context.Context) error { return k.Requests(fakekafka.Produce).Counted(ctx, 1) }), `got: 0; no client sent any; requests came from "worker-1"`)
}

// The failure explains why a matching record was not counted.
func TestFailureExplainsUncountedRecord(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("receipts", 1))
	topic := k.Topic("receipts")
	require.NoError(t, topic.Produce(fakekafka.KV("a", "1"), fakekafka.KV("b", "2")))
	topic.AwaitRecords(t, fakekafka.InOrder(fakekafka.KV("a", "1")))
	const again = "\n    \"a\"=\"1\" at partition 0 offset 0 doesn't count: an earlier Await or Require call has matched it, and each record counts once"
	wanted := fakekafka.AnyOrder(fakekafka.KV("a", "1"), fakekafka.KV("b", "2"))
	require.Contains(t, timeoutMessage(t, func(ctx context.Context) error { return topic.Has(ctx, wanted) }), again)
	require.Contains(t, failure(t, func(tb testing.TB) { topic.RequireRecords(tb, wanted) }), again)
	require.ErrorContains(t, topic.Has(t.Context(), fakekafka.InOrder(fakekafka.KV("a", "1"))), again, "the wait fails at once")
	require.NotContains(t, failure(t, func(tb testing.TB) { topic.RequireRecords(tb, fakekafka.InOrder(fakekafka.V("x"))) }), "doesn't count")

	x := dialRaw(t, k, "producer").transaction("x")
	x.add("receipts", 0)
	x.produce("receipts", 0, "c")
	wanted = fakekafka.AnyOrder(fakekafka.V("c"))
	require.Contains(t, failure(t, func(tb testing.TB) { topic.ReadCommitted().RequireRecords(tb, wanted) }), "null=\"c\" at partition 0 offset 2 doesn't count: ")
	topic.RequireRecords(t, wanted)
}

// A record in the wrong position is not reported as missing.
func TestFailureExplainsWrongOrder(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("one", 1), fakekafka.Topic("three", 3))
	require.NoError(t, k.Topic("one").Produce(fakekafka.KV("ada", "2"), fakekafka.KV("ada", "1")))
	msg := failure(t, func(tb testing.TB) {
		k.Topic("one").RequireRecords(tb, fakekafka.PerKey(fakekafka.KV("ada", "1"), fakekafka.KV("ada", "3")))
	})
	require.Contains(t, msg, "  - \"ada\"=\"1\"   (present, but out of order)\n  - \"ada\"=\"3\"   (missing)")
	require.NotContains(t, msg, "several partitions")
	require.NoError(t, k.Topic("three").Produce(fakekafka.V("a"), fakekafka.V("b"), fakekafka.V("c")))
	require.Contains(t, failure(t, func(tb testing.TB) { k.Topic("three").RequireRecords(tb, fakekafka.InOrder(fakekafka.V("c"))) }),
		"\n    (InOrder reads one partition after another, and Kafka has no order across partitions: consider PerKey or AnyOrder)")
	require.Contains(t, failure(t, func(tb testing.TB) { k.Topic("one").RequireRecords(tb, fakekafka.Expectation{}) }),
		"to hold, in an unspecified order, 0 records; got:\n    the Expectation is the zero value: create it with InOrder")
}

func TestEmptyGroupIsNotBalanced(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	m := k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	k.Group("billing").AwaitStable(t, 1)
	k.Group("billing").RequireBalanced(t)
	require.Equal(t, fakekafka.NoError, m.Leave())
	require.Contains(t, failure(t, func(tb testing.TB) { k.Group("billing").RequireBalanced(tb) }),
		"wanted partitions spread evenly; got: no member owns a partition: Empty")
}

// DropConnections logs an unknown client, and an unused rule for a group lists the groups that were
// seen.
func TestMisspelledClientOrGroupIsReported(t *testing.T) {
	t.Parallel()
	rec := faketb.New(t)
	k := fakekafka.Start(rec, fakekafka.Topic("orders", 1))
	k.On(fakekafka.FindCoordinator).Group("biling").Drop()
	k.On(fakekafka.AnyAPI).From("nobody").Drop()
	r := dialRaw(t, k, "worker-1")
	r.Do(findGroup("billing"))
	require.Zero(t, k.DropConnections("worker"))
	require.Equal(t, 1, k.DropConnections("worker-1"))
	msg := rec.End()
	require.Contains(t, msg, `On(FindCoordinator).Group("biling").Drop() never acted on a request: 1 FindCoordinator came, from "worker-1", for groups ["billing"], and none matched`)
	require.Contains(t, msg, `On(AnyAPI).From("nobody").Drop() never acted`)
	logs := strings.Join(rec.Logs(), "\n")
	require.Equal(t, 1, strings.Count(logs, "did nothing"), logs)
	require.Contains(t, logs, "DropConnections(\\\"worker\\\") did nothing: no client of this client.id ever sent a request; requests came from")
}

func TestFailureNamesReplacedClient(t *testing.T) {
	t.Parallel()
	eachKind(t, func(t *testing.T, m fakekafka.Member) {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
		m.InstanceID, m.ClientID = "pod-1", "one"
		one := k.Join("billing", m)
		k.Group("billing").AwaitStable(t, 1)
		if m.Protocol == fakekafka.Consumer {
			require.Equal(t, fakekafka.NoError, one.LeaveForAWhile())
		}
		m.ClientID = "two"
		k.Join("billing", m)
		k.Group("billing").AwaitStable(t, 1)
		require.Regexp(t, `client "one" has been out of the group since \+[0-9.]+s: `, timeoutMessage(t, stableWith(k.Group("billing"), 2)))
	})
}

// A wait for records names clients that asked for a missing topic, and rules that failed producers.
func TestFailureExplainsMissingRecords(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("receipts", 1), fakekafka.AutoCreateTopics(false))
	message := func() string {
		return timeoutMessage(t, func(ctx context.Context) error {
			return k.Topic("receipts").Has(ctx, fakekafka.AnyOrder(fakekafka.V("x")))
		})
	}
	require.Contains(t, message(), "- null=\"x\"   (missing)\n    no client has sent a Produce; no client has sent anything")
	r := dialRaw(t, k, "producer")
	r.Do(metadataOf("reciepts"))
	msg := message()
	require.Contains(t, msg, "\n    client \"producer\" asked for topic \"reciepts\": there is no topic \"reciepts\"; there are [\"receipts\"]; did you mean \"receipts\"?")
	require.Contains(t, msg, "\n    no client has sent a Produce; requests came from \"producer\"")
	k.On(fakekafka.Produce).Fail(fakekafka.NotLeaderOrFollower)
	r.Do(produceTo(t, "receipts", 0))
	msg = message()
	require.Contains(t, msg, "\n    1 Produce request(s) arrived, for any topic, from \"producer\"")
	require.Contains(t, msg, "(missing)\n    On(Produce).Fail(NOT_LEADER_OR_FOLLOWER) has acted on 1 request")
}

// If all clients use their library's default ID, the missing member has the same name as a present
// one.
func TestFailureWithSharedClientID(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	g := k.Group("billing")
	kgo := fakekafka.Member{ClientID: "kgo", Topics: []string{"orders"}}
	k.Join("billing", kgo)
	g.AwaitStable(t, 1)
	g.AwaitOwner(t, "orders", 0, "kgo")
	k.Join("biling", kgo)
	require.Contains(t, timeoutMessage(t, stableWith(g, 2)), `client "kgo" is a member and has also joined another group: "biling" (here it is "billing": is one of them misspelled?)`)

	k.Join("billing", kgo)
	g.AwaitStable(t, 2)
	const advice = `2 members "kgo": give each client a client.id of its own, or use an instance ID or member ID: kgo-`
	require.Contains(t, timeoutMessage(t, func(ctx context.Context) error { return g.Owned(ctx, "orders", 0, "kgo") }), advice)
	require.Contains(t, timeoutMessage(t, func(ctx context.Context) error {
		return g.Assigned(ctx, fakekafka.Assignment{"kgo": {"orders": {0, 1}}})
	}), advice)
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, "kgo") }), advice)
	owner, _ := g.Owner("orders", 0)
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, "kgo") }), "got: "+owner+" owns it; group")
	g.RequireOwner(t, "orders", 0, owner)
	require.Regexp(t, `kgo +assigned orders \d\n.* kgo \(\w+…\) +synced\n`, g.Timeline(), "the timeline tells the two members apart")
}

// The failure must not claim that the members have left or never joined.
func TestFailureNamesStoppedCoordinator(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	g := k.Group("billing")
	k.Join("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"orders"}})
	require.NoError(t, g.Stable(t.Context(), 1))
	require.NoError(t, k.Broker(1).Kill())
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, err := range []error{g.LagAtMost(ctx, 0), g.Stable(ctx, 1), g.Stable(ctx, 0), g.Fetching(ctx), g.Owned(ctx, "orders", 0, "worker-1")} {
		require.ErrorContains(t, err, "when the wait was canceled, got: nothing, as the group's coordinator is not running")
		require.ErrorContains(t, err, "\n    broker 1 is not running\ngroup billing")
		require.NotContains(t, err.Error(), "no member")
	}
	require.NoError(t, k.Broker(1).Start())
	g.AwaitStable(t, 1)
}

// A producer retries a rejected batch, so only the failure can show why no record arrives.
func TestFailureNamesRejectedBatches(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Brokers(2), fakekafka.Topic("orders", 1, fakekafka.Replicas(2), fakekafka.With("min.insync.replicas", "2")),
		fakekafka.Topic("refunds", 1))
	require.NoError(t, k.Broker(2).Stop())
	msg := func(topic string) string {
		return timeoutMessage(t, func(ctx context.Context) error { return k.Topic(topic).Has(ctx, fakekafka.InOrder(fakekafka.V("a"))) })
	}
	require.NotContains(t, msg("orders"), "rejected")
	p := dialRaw(t, k, "producer")
	require.Equal(t, codes{0: fakekafka.NotEnoughReplicas}, producedCodes(p.Do(produceTo(t, "orders", 0))))
	require.Contains(t, msg("orders"), "\n    broker 2 is not running\n    rejected batches for topic orders: 1, the last one from \"producer\" with NOT_ENOUGH_REPLICAS")
	p.Do(produceTo(t, "orders", 0))
	require.Contains(t, msg("orders"), "rejected batches for topic orders: 2")
	require.NotContains(t, msg("refunds"), "rejected")
}

// The group has the wanted size, so the failure must not suggest starting another client.
func TestFailureNamesMisspelledMember(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	g := k.Group("billing")
	k.JoinAll("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"orders"}}, fakekafka.Member{ClientID: "worker-2", Topics: []string{"orders"}})
	g.AwaitStable(t, 2)
	want := g.Assignment()
	want["worker-3"] = want["worker-2"]
	delete(want, "worker-2")
	msg := failure(t, func(tb testing.TB) { g.RequireAssignment(tb, want) })
	require.Contains(t, msg, `has no member "worker-3"`)
	require.NotContains(t, msg, "started, with the address")
	require.NotContains(t, timeoutMessage(t, func(ctx context.Context) error { return g.Assigned(ctx, want) }), "started, with the address")

	want["worker-2"] = nil
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireAssignment(tb, want) }), "no other client has asked for this group\n", "two of three")
	require.Contains(t, timeoutMessage(t, func(ctx context.Context) error { return g.Owned(ctx, "orders", 0, "worker-3") }), "no other client has asked for this group", "the owner may be an additional member")
}
