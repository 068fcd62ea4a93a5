package fakekafka_test

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func ownedBy(g *fakekafka.Group, topic, member string) func(context.Context) error {
	return func(ctx context.Context) error { return g.Owned(ctx, topic, 0, member) }
}

func topicHas(topic *fakekafka.TopicHandle, want fakekafka.Expectation) func(context.Context) error {
	return func(ctx context.Context) error { return topic.Has(ctx, want) }
}

// reachesHold returns a wait for a hold that lasts only as long as the wait.
func reachesHold(g *fakekafka.Group, step fakekafka.Step) func(context.Context) error {
	return func(ctx context.Context) error {
		h := g.Hold(step)
		defer h.Release()
		return h.Reached(ctx)
	}
}

func protocolOf(m fakekafka.Member) string {
	if m.Protocol == fakekafka.Consumer {
		return "consumer"
	}
	return "classic"
}

// A bubble has no TCP address, so this message has no file.
func TestFailureNamesTCPAddress(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t)
	require.Contains(t, timeoutMessage(t, stableWith(k.Group("billing"), 1)),
		"with the address of this cluster, "+k.Bootstrap()+`, and with group.id "billing"?`)
}

// A wait for more members says what happened to each client that is not a member.
func TestFailureExplainsAbsentMembers(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g := k.Group("billing")
		f.timeout("no-client", "no client has connected", stableWith(g, 1))

		dialRaw(t, k, "producer").Do(produceTo(t, "orders", 0))
		misspelled := dialRaw(t, k, "strayed")
		misspelled.Do(metadataOf("oders"))
		slow := dialRaw(t, k, "slow")
		slow.Do(findGroup("billing"))
		require.Equal(t, 1, k.Requests(fakekafka.FindCoordinator).Group("billing").Count())
		f.timeout("no-join", `"slow" looked up the coordinator`, stableWith(g, 1))

		k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
		left := k.Join("billing", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}})
		k.Join("biling", fakekafka.Member{ClientID: "c", Topics: []string{"orders"}})
		require.Equal(t, fakekafka.NoError, left.Leave())
		g.AwaitStable(t, 1)
		f.timeout("left-and-misspelled", `"b" has been out of the group`, stableWith(g, 2))
		const elsewhere = `"c" has joined another group`
		f.timeout("owner", elsewhere, ownedBy(g, "orders", "c"))
		f.timeout("assignment", elsewhere, func(ctx context.Context) error {
			return g.Assigned(ctx, fakekafka.Assignment{"c": {"orders": {0}}})
		})
		f.timeout("lag-needs-no-other-member", "no commit yet", caughtUp(g))

		alone := f.start(t, fakekafka.Topic("orders", 2))
		alone.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
		alone.Group("billing").AwaitStable(t, 1)
		f.timeout("alone", "no other client has asked", stableWith(alone.Group("billing"), 2))
	}, fakekafka.Topic("orders", 2))
}

func TestFailureNamesRejectedMember(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g := k.Group("billing")
		k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
		g.AwaitStable(t, 1)
		k.Join("billing", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}, SessionTimeout: time.Millisecond})
		f.timeout("stable", "INVALID_SESSION_TIMEOUT", stableWith(g, 2))
	}, fakekafka.Topic("orders", 2))
}

func TestFailureNamesSubscriptionToMissingTopic(t *testing.T) {
	file := newFailureFile(t)
	eachKind(t, func(t *testing.T, m fakekafka.Member) {
		file.run(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
			m.ClientID, m.Topics = "a", []string{"oders"}
			k.Join("billing", m)
			k.Group("billing").AwaitStable(t, 1)
			f.timeout(protocolOf(m), `a subscribes to topic "oders"`, ownedBy(k.Group("billing"), "orders", "a"))
		}, fakekafka.Topic("orders", 2))
	})
}

func TestFailureHeadlineNamesMissedExpectMembers(t *testing.T) {
	file := newFailureFile(t)
	eachKind(t, func(t *testing.T, m fakekafka.Member) {
		// In virtual time, the limit cannot pass between the first two joins.
		file.run(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
			kind := protocolOf(m)
			g := k.Group("billing")
			require.NoError(t, g.ExpectMembers(3))
			f.timeout("before-any-join", "billing: wanted", stableWith(g, 3))
			m.ClientID = "a"
			k.Join("billing", m)
			m.ClientID = "b"
			k.Join("billing", m)
			require.NoError(t, g.Stable(t.Context(), 2))
			const missed = "billing: ExpectMembers(3) was missed"
			f.timeout("stable/"+kind, missed, stableWith(g, 3))
			f.timeout("assignment/"+kind, missed, func(ctx context.Context) error { return g.Assigned(ctx, nil) })
			f.timeout("owner/"+kind, missed, ownedBy(g, "orders", "c"))
			f.timeout("hold", missed, reachesHold(g, fakekafka.Leave))
			m.ClientID = "c"
			k.Join("billing", m)
			require.NoError(t, g.Stable(t.Context(), 3))
			if m.Protocol == fakekafka.Consumer {
				kind = path.Base(t.Name()) // its assignors leave different members idle
			}
			f.timeout("joined-since/"+kind, "billing: wanted", stableWith(g, 4))
		}, fakekafka.Topic("orders", 2), fakekafka.WaitLimit(50*time.Millisecond))
	})
	file.run(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g := k.Group("billing")
		require.NoError(t, g.ExpectMembers(2))
		k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
		f.timeout("still-waiting", "billing: ExpectMembers(2) is still waiting", stableWith(g, 1))
	}, fakekafka.Topic("orders", 2))
}

func TestFailureExplainsUnreachedHold(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		k.Join("classic", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
		k.Join("consumer", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}, Protocol: fakekafka.Consumer})
		k.Group("classic").AwaitStable(t, 1)
		k.Group("consumer").AwaitStable(t, 1)
		for _, c := range []struct {
			group string
			step  fakekafka.Step
			want  string
		}{
			{"none", fakekafka.Join, "has joined another group"},
			{"classic", fakekafka.Join, "passed this step"},
			{"classic", fakekafka.JoinBarrier, "passed this step"},
			{"classic", fakekafka.Sync, "passed this step"},
			{"classic", fakekafka.Commit, "nothing was produced"},
			{"classic", fakekafka.Leave, "no member has left"},
			{"classic", fakekafka.Beat, "no heartbeat has arrived"},
			{"classic", fakekafka.Assign, "Sync holds"},
			{"classic", fakekafka.RevokeAck, "its second JoinGroup"},
			{"consumer", fakekafka.Sync, "Assign holds"},
			{"consumer", fakekafka.JoinBarrier, "of the classic protocol"},
			{"consumer", fakekafka.Assign, "passed this step"},
			{"consumer", fakekafka.RevokeAck, "no member has acknowledged"},
		} {
			f.timeout(fmt.Sprintf("%s/%v", c.group, c.step), c.want, reachesHold(k.Group(c.group), c.step))
		}
		k.Join("none", fakekafka.Member{Topics: []string{"orders"}}) // or its hold would fail this test
		rec := faketb.New(t)                                         // also fails at the end, for the unused rule
		h := f.start(rec, fakekafka.Topic("orders", 2)).On(fakekafka.Fetch).Topic("oders").HoldReply()
		f.timeout("rule", `there is no topic "oders"`, h.Reached)
		h.Release()
		f.text("rule-at-end", "never acted", rec.End)
	}, fakekafka.Topic("orders", 2))
}

func TestIdleFailureNamesBlockers(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
		k.Group("billing").AwaitStable(t, 1)
		require.NoError(t, k.Topic("orders").Produce(fakekafka.V("x")))
		require.NoError(t, k.Group("billing").Member("a").Pause())
		f.timeout("idle", "the pause of a", k.Idle)
	}, fakekafka.Topic("orders", 1))
}

// The failure names the rules that have acted, the held requests and the silent members.
func TestFailureNamesFaultsAndHolds(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g := k.Group("billing")
		k.On(fakekafka.Metadata).Observe(func(*fakekafka.Call) {})
		k.On(fakekafka.FindCoordinator).Times(1).Fail(fakekafka.CoordinatorNotAvailable)
		r := dialRaw(t, k, "slow")
		r.Do(metadataOf("orders"))
		r.Do(findGroup("billing"))
		hold := k.On(fakekafka.FindCoordinator).Hold()
		r.Send(findGroup("billing"))
		hold.Await(t)
		f.timeout("rules", "holds FindCoordinator", stableWith(g, 1))
		hold.Release()

		k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
		k.Join("billing", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}, SessionTimeout: 10 * time.Second})
		g.AwaitStable(t, 2)
		require.NoError(t, g.Member("b").Pause())
		require.NoError(t, k.FastForward(4*time.Second))
		f.timeout("paused-member", "b is not sending heartbeats", stableWith(g, 1))

		step := g.Hold(fakekafka.JoinBarrier)
		require.NoError(t, g.Rebalance())
		require.NoError(t, k.FastForward(time.Minute))
		step.Await(t)
		// The held group may be the one that writes the records.
		f.timeout("records", "holds group billing", topicHas(k.Topic("orders"), fakekafka.AnyOrder(fakekafka.V("x"))))
		step.Release()
	}, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime))
}

func TestFailureSuggestsInMemoryDialer(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		f.timeout("stable", "DialContext as its dialer", stableWith(k.Group("billing"), 1))
		f.err("dial", "the in-memory network has only", func() error {
			_, err := k.DialContext(t.Context(), "tcp", "localhost:9092")
			require.ErrorIs(t, err, syscall.ECONNREFUSED)
			return err
		})
	}, fakekafka.InMemoryNetwork())
}

func TestFailureAfterCloseHasNoHints(t *testing.T) {
	failureScenario(t, func(t *testing.T, _ *fakekafka.Cluster, f *failures) {
		k, err := fakekafka.New(fakekafka.InMemoryNetwork(), fakekafka.Seed(1))
		require.NoError(t, err)
		k.Close()
		msg := f.err("stable", "the cluster is closed", func() error { return k.Group("billing").Stable(t.Context(), 1) })
		require.NotContains(t, msg, "no client has connected")
	})
}

// The hint about missing commits appears only until the first commit.
func TestFailureExplainsMissingCommits(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		require.NoError(t, k.Topic("orders").Produce(fakekafka.V("x"), fakekafka.V("y")))
		m := k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
		g := k.Group("billing")
		g.AwaitStable(t, 1)
		f.timeout("past-the-end", "a log that ends at 2", func(ctx context.Context) error { return g.CommittedAt(ctx, "orders", 0, 3) })
		f.assertion("require-past-the-end", "a log that ends at 2", func(tb testing.TB) { g.RequireCommitted(tb, "orders", 0, 3) })
		committed := func(ctx context.Context) error { return g.CommittedAt(ctx, "orders", 0, 2) }
		f.timeout("no-commit/lag", "no commit yet", caughtUp(g))
		f.timeout("no-commit/offset", "no commit yet", committed)
		f.timeout("no-commit/hold", "no commit yet", reachesHold(g, fakekafka.Commit))
		require.Equal(t, fakekafka.NoError, m.Commit("orders", 0, 1))
		f.timeout("one-commit/lag", "committed 1", caughtUp(g))
		f.timeout("one-commit/offset", "got: offset 1", committed)
		f.timeout("one-commit/hold", "1 commit, none since", reachesHold(g, fakekafka.Commit))
		require.Equal(t, fakekafka.NoError, m.Commit("orders", 0, 1))
		f.timeout("two-commits/hold", "2 commits, none since", reachesHold(g, fakekafka.Commit))
	}, fakekafka.Topic("orders", 1))
}

func TestFailureForUnknownMemberIsBounded(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		k.JoinAll("billing", slices.Repeat([]fakekafka.Member{{ClientID: "a", Topics: []string{"orders"}}}, 25)...)
		k.Group("billing").AwaitStable(t, 25)
		f.err("state", "and 5 more", func() error {
			_, err := k.Group("billing").Member("b").State()
			return err
		})
	}, fakekafka.Topic("orders", 2))
}

// The failure lists the clients that did send requests.
func TestRequestsFailureNamesUnknownClient(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		fromWorker := func(ctx context.Context) error { return k.Requests(fakekafka.Produce).From("worker").Counted(ctx, 1) }
		f.timeout("no-client", "no client has sent anything", fromWorker)
		dialRaw(t, k, "worker-1").Do(metadataOf("orders"))
		require.NoError(t, k.Broker(1).Stop())
		f.timeout("other-client", `requests came from "worker-1"`, fromWorker)
		f.timeout("any-client", "no client sent any", func(ctx context.Context) error { return k.Requests(fakekafka.Produce).Counted(ctx, 1) })
	}, fakekafka.Topic("orders", 1))
}

// The failure explains why a matching record was not counted.
func TestFailureExplainsUncountedRecord(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		topic := k.Topic("receipts")
		require.NoError(t, topic.Produce(fakekafka.KV("a", "1"), fakekafka.KV("b", "2")))
		topic.AwaitRecords(t, fakekafka.InOrder(fakekafka.KV("a", "1")))
		const again = "each record counts once"
		wanted := fakekafka.AnyOrder(fakekafka.KV("a", "1"), fakekafka.KV("b", "2"))
		f.timeout("wait", again, topicHas(topic, wanted))
		f.assertion("require", again, func(tb testing.TB) { topic.RequireRecords(tb, wanted) })
		f.err("fails-at-once", again, func() error { return topic.Has(t.Context(), fakekafka.InOrder(fakekafka.KV("a", "1"))) })
		f.assertion("never-matched", `null="x"`, func(tb testing.TB) { topic.RequireRecords(tb, fakekafka.InOrder(fakekafka.V("x"))) })

		x := dialRaw(t, k, "producer").transaction("x")
		x.add("receipts", 0)
		x.produce("receipts", 0, "c")
		wanted = fakekafka.AnyOrder(fakekafka.V("c"))
		f.assertion("uncommitted", "offset 2 doesn't count", func(tb testing.TB) { topic.RequireRecords(tb, wanted) })
		topic.RequireRecords(t, fakekafka.InOrder(fakekafka.KV("b", "2")))
		f.assertion("no-more", "Transaction.Abort", topic.RequireNoMore)
		topic.ReadUncommitted().RequireRecords(t, wanted)
	}, fakekafka.Topic("receipts", 1))
}

// A record in the wrong position is not reported as missing.
func TestFailureExplainsWrongOrder(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		require.NoError(t, k.Topic("one").Produce(fakekafka.KV("ada", "2"), fakekafka.KV("ada", "1")))
		f.assertion("per-key", "out of order", func(tb testing.TB) {
			k.Topic("one").RequireRecords(tb, fakekafka.PerKey(fakekafka.KV("ada", "1"), fakekafka.KV("ada", "3")))
		})
		require.NoError(t, k.Topic("three").Produce(fakekafka.V("a"), fakekafka.V("b"), fakekafka.V("c")))
		f.assertion("several-partitions", "no order across partitions", func(tb testing.TB) { k.Topic("three").RequireRecords(tb, fakekafka.InOrder(fakekafka.V("c"))) })
		f.assertion("zero-expectation", "the zero value", func(tb testing.TB) { k.Topic("one").RequireRecords(tb, fakekafka.Expectation{}) })
	}, fakekafka.Topic("one", 1), fakekafka.Topic("three", 3))
}

func TestFailureSaysEmptyGroupIsNotBalanced(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		m := k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
		k.Group("billing").AwaitStable(t, 1)
		k.Group("billing").RequireBalanced(t)
		require.Equal(t, fakekafka.NoError, m.Leave())
		f.assertion("balanced", "no member owns a partition", func(tb testing.TB) { k.Group("billing").RequireBalanced(tb) })
	}, fakekafka.Topic("orders", 2))
}

// DropConnections logs an unknown client, and an unused rule for a group lists the groups that were
// seen.
func TestFailureNamesMisspelledClientOrGroup(t *testing.T) {
	failureScenario(t, func(t *testing.T, _ *fakekafka.Cluster, f *failures) {
		rec := faketb.New(t)
		k := f.start(rec, fakekafka.Topic("orders", 1))
		k.On(fakekafka.FindCoordinator).Group("biling").Drop()
		k.On(fakekafka.AnyAPI).From("nobody").Drop()
		r := dialRaw(t, k, "worker-1")
		r.Do(findGroup("billing"))
		require.Zero(t, k.DropConnections("worker"))
		require.Equal(t, 1, k.DropConnections("worker-1"))
		f.text("unused-rules", `for groups ["billing"]`, rec.End)
		logs := strings.Join(rec.Logs(), "\n")
		require.Equal(t, 1, strings.Count(logs, "did nothing"), logs)
		require.Contains(t, logs, "DropConnections(\\\"worker\\\") did nothing: no client of this client.id ever sent a request; requests came from")
	})
}

func TestFailureNamesReplacedClient(t *testing.T) {
	file := newFailureFile(t)
	eachKind(t, func(t *testing.T, m fakekafka.Member) {
		file.run(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
			m.InstanceID, m.ClientID = "pod-1", "one"
			one := k.Join("billing", m)
			k.Group("billing").AwaitStable(t, 1)
			if m.Protocol == fakekafka.Consumer {
				require.Equal(t, fakekafka.NoError, one.LeaveForAWhile())
			}
			m.ClientID = "two"
			k.Join("billing", m)
			k.Group("billing").AwaitStable(t, 1)
			f.timeout(protocolOf(m), `"one" has been out of the group`, stableWith(k.Group("billing"), 2))
		}, fakekafka.Topic("orders", 2))
	})
}

// A wait for records names clients that asked for a missing topic, and rules that failed producers.
func TestFailureExplainsMissingRecords(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		wait := topicHas(k.Topic("receipts"), fakekafka.AnyOrder(fakekafka.V("x")))
		f.timeout("no-client", "no client has sent anything", wait)
		r := dialRaw(t, k, "producer")
		r.Do(metadataOf("reciepts"))
		f.timeout("misspelled-topic", `did you mean "receipts"?`, wait)
		k.On(fakekafka.Produce).Fail(fakekafka.NotLeaderOrFollower)
		r.Do(produceTo(t, "receipts", 0))
		f.timeout("failed-produce", "Fail(NOT_LEADER_OR_FOLLOWER) has acted", wait)
	}, fakekafka.Topic("receipts", 1), fakekafka.AutoCreateTopics(false))
}

// If all clients use their library's default ID, the missing member has the same name as a present
// one.
func TestFailureWithSharedClientID(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g := k.Group("billing")
		kgo := fakekafka.Member{ClientID: "kgo", Topics: []string{"orders"}}
		k.Join("billing", kgo)
		g.AwaitStable(t, 1)
		g.AwaitOwner(t, "orders", 0, "kgo")
		k.Join("biling", kgo)
		f.timeout("other-group", "has also joined another group", stableWith(g, 2))

		k.Join("billing", kgo)
		g.AwaitStable(t, 2)
		const ambiguous = `2 members "kgo"`
		f.timeout("owner", ambiguous, ownedBy(g, "orders", "kgo"))
		f.timeout("assignment", ambiguous, func(ctx context.Context) error {
			return g.Assigned(ctx, fakekafka.Assignment{"kgo": {"orders": {0, 1}}})
		})
		msg := f.assertion("require-owner", ambiguous, func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, "kgo") })
		owner, _ := g.Owner("orders", 0)
		require.Contains(t, msg, "got: "+owner)
		g.RequireOwner(t, "orders", 0, owner)
		require.Regexp(t, `kgo +assigned orders \d\n.* kgo \(\w+…\) +synced\n`, g.Timeline(), "the timeline tells the two members apart")
	}, fakekafka.Topic("orders", 2))
}

// The failure must not claim that the members have left or never joined.
func TestFailureNamesStoppedCoordinator(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g := k.Group("billing")
		k.Join("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"orders"}})
		require.NoError(t, g.Stable(t.Context(), 1))
		require.NoError(t, k.Broker(1).Kill())
		check := func(name string, wait func(context.Context) error) {
			msg := f.canceled(name, "coordinator is not running", wait)
			require.Contains(t, msg, "\ngroup billing", "the timeline follows")
			require.NotContains(t, msg, "no member")
		}
		check("lag", caughtUp(g))
		check("stable", stableWith(g, 1))
		check("empty", stableWith(g, 0))
		check("fetching", g.Fetching)
		check("owner", ownedBy(g, "orders", "worker-1"))
		require.NoError(t, k.Broker(1).Start())
		g.AwaitStable(t, 1)
	}, fakekafka.Topic("orders", 1))
}

// A producer retries a rejected batch, so only the failure can show why no record arrives.
func TestFailureNamesRejectedBatches(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		require.NoError(t, k.Broker(2).Stop())
		want := fakekafka.InOrder(fakekafka.V("a"))
		f.timeout("no-batch", "broker 2 is not running", topicHas(k.Topic("orders"), want))
		p := dialRaw(t, k, "producer")
		require.Equal(t, codes{0: fakekafka.NotEnoughReplicas}, producedCodes(p.Do(produceTo(t, "orders", 0))))
		f.timeout("one-batch", "NOT_ENOUGH_REPLICAS", topicHas(k.Topic("orders"), want))
		p.Do(produceTo(t, "orders", 0))
		f.timeout("two-batches", "Produce failed 2 times", topicHas(k.Topic("orders"), want))
		f.timeout("other-topic", "broker 2 is not running", topicHas(k.Topic("refunds"), want))
	}, fakekafka.Brokers(2), fakekafka.Topic("orders", 1, fakekafka.Replicas(2), fakekafka.With("min.insync.replicas", "2")),
		fakekafka.Topic("refunds", 1))
}

// The group has the wanted size, so the failure must not suggest starting another client.
func TestFailureNamesMisspelledMember(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fakekafka.Cluster, f *failures) {
		g := k.Group("billing")
		k.JoinAll("billing", fakekafka.Member{ClientID: "worker-1", Topics: []string{"orders"}}, fakekafka.Member{ClientID: "worker-2", Topics: []string{"orders"}})
		g.AwaitStable(t, 2)
		want := g.Assignment()
		want["worker-3"] = want["worker-2"]
		delete(want, "worker-2")
		f.assertion("require", `has no member "worker-3"`, func(tb testing.TB) { g.RequireAssignment(tb, want) })
		f.timeout("wait", `has no member "worker-3"`, func(ctx context.Context) error { return g.Assigned(ctx, want) })

		want["worker-2"] = nil
		f.assertion("two-of-three", "no other client has asked", func(tb testing.TB) { g.RequireAssignment(tb, want) })
		f.timeout("owner-may-be-a-third-member", "no other client has asked", ownedBy(g, "orders", "worker-3"))
	}, fakekafka.Topic("orders", 2))
}
