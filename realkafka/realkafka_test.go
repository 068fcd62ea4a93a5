package realkafka_test

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/realkafka"
)

// Without FAKEKAFKA_BOOTSTRAP, three embedded brokers play the real cluster over TCP.
func TestMain(m *testing.M) {
	if os.Getenv(realkafka.EnvBootstrap) == "" {
		k, err := fk.New(fk.Brokers(3))
		if err != nil {
			panic(err)
		}
		defer k.Close()
		os.Setenv(realkafka.EnvBootstrap, strings.Join(k.Addrs(), ", "))
	}
	m.Run()
}

func start(tb testing.TB, opts ...fk.Option) *fk.Cluster {
	tb.Cleanup(func() { require.False(tb, tb.Skipped(), "a supported call was skipped") })
	return fk.Start(tb, append(opts, realkafka.FromEnv(), fk.WaitLimit(time.Minute))...)
}

func client(t *testing.T, k *fk.Cluster, opts ...kgo.Opt) *kgo.Client {
	c, err := kgo.NewClient(append(opts, kgo.SeedBrokers(k.Bootstrap()))...)
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

// spy records failures and skips instead of passing them on.
type spy struct {
	testing.TB
	text string
}

func (s *spy) Error(a ...any)            { s.text += "FAIL " + fmt.Sprint(a...) }
func (s *spy) Errorf(f string, a ...any) { s.Error(fmt.Sprintf(f, a...)) }
func (s *spy) Fatal(a ...any)            { s.Error(a...); runtime.Goexit() }
func (s *spy) Fatalf(f string, a ...any) { s.Fatal(fmt.Sprintf(f, a...)) }
func (s *spy) Skip(a ...any)             { s.text += "SKIP " + fmt.Sprint(a...); runtime.Goexit() }

func outcome(t *testing.T, test func(testing.TB)) string {
	s := &spy{TB: t}
	var wg sync.WaitGroup
	wg.Go(func() { test(s) })
	wg.Wait()
	return s.text
}

func TestNeedsBothOptionAndVariable(t *testing.T) {
	require.True(t, start(t).IsReal())
	require.False(t, fk.Start(t).IsReal())
	t.Setenv(realkafka.EnvBootstrap, "")
	require.False(t, start(t).IsReal())
}

func TestRecords(t *testing.T) {
	t.Parallel()
	topic := start(t, fk.Topic("records", 2)).Topic("records")
	at := time.Now().Add(-time.Hour)
	want := []fk.Record{fk.KV("", "").With("h", "1").On(0).At(at), fk.Tombstone("k").On(0), fk.V("v").On(1)}
	require.NoError(t, topic.Produce(want...))
	require.Contains(t, outcome(t, topic.RequireNoMore), "3 records")
	topic.RequireRecords(t, fk.InOrder(want...))
	topic.RequireNoMore(t)
	require.Contains(t, outcome(t, func(tb testing.TB) { topic.RequireRecords(tb, fk.AnyOrder(fk.V("x"))) }), "(missing)")

	require.NoError(t, topic.AddPartitions(1))
	var wg sync.WaitGroup
	wg.Go(func() { _ = topic.Load(strings.NewReader(`{"partition":2,"value":{"id":7,"ok":true}}`)) })
	topic.AwaitRecords(t, fk.AnyOrder(fk.JSONSubset(`{"ok":true}`).On(2)))
	wg.Wait()

	offset, _ := topic.OffsetAt(0, at.Add(time.Second))
	require.EqualValues(t, 1, offset)
	require.NoError(t, topic.DeleteRecords(0, 1))
	require.Equal(t, []int64{1, 2}, []int64{topic.LogStart(0), topic.EndOffset(0)})
	require.Len(t, topic.Records(), 3)
	require.NoError(t, topic.SetConfig("retention.ms", "-1"))
}

func TestReadCommitted(t *testing.T) {
	t.Parallel()
	k := start(t, fk.Topic("txn", 1))
	c := client(t, k, kgo.TransactionalID("realkafka"), kgo.DefaultProduceTopic("txn"))
	committed := k.Topic("txn")
	for _, end := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
		require.NoError(t, c.BeginTransaction())
		require.NoError(t, c.ProduceSync(t.Context(), kgo.StringRecord(fmt.Sprint(end))).FirstErr())
		require.Empty(t, committed.Records())
		require.NoError(t, c.EndTransaction(t.Context(), end))
	}
	last := committed.AwaitMatches(t, fk.InOrder(fk.V("true")))[0]
	committed.RequireNoMore(t)
	require.Contains(t, outcome(t, committed.ReadUncommitted().RequireNoMore), "aborted")
	require.NoError(t, k.Group("txn").SetCommitted("txn", map[int32]int64{0: last.Offset + 1}))
	k.Group("txn").RequireLag(t, 0) // only the marker is left
}

func TestGroups(t *testing.T) {
	t.Parallel()
	//lint:ignore SA1029 Before v1.22, franz-go selects KIP-848 only with this key.
	kip848 := context.WithValue(context.Background(), "opt_in_kafka_next_gen_balancer_beta", true)
	for name, protocol := range map[string]kgo.Opt{"classic": kgo.HeartbeatInterval(200 * time.Millisecond), "consumer": kgo.WithContext(kip848)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := start(t, fk.Topic(name, 2))
			g := k.Group(name)
			join := func(id string) *kgo.Client {
				return client(t, k, protocol, kgo.ClientID(id), kgo.ConsumerGroup(name), kgo.ConsumeTopics(name), kgo.DisableAutoCommit())
			}
			require.NoError(t, k.Topic(name).Produce(fk.V("old").On(0), fk.V("new").On(0)))
			require.NoError(t, g.SetCommitted(name, map[int32]int64{0: 1}))
			g.RequireLag(t, 1)

			first := join("first")
			g.AwaitAssignment(t, fk.Assignment{"first": {name: {0, 1}}})
			described, err := (&kmsg.ConsumerGroupDescribeRequest{Groups: []string{name}}).RequestWith(t.Context(), first)
			require.NoError(t, err)
			require.Equal(t, name == "consumer", described.Groups[0].ErrorCode == 0, "whether the group uses KIP-848")
			g.RequireOwner(t, name, 1, "first")
			for _, wrong := range []func(testing.TB){
				func(tb testing.TB) { g.RequireLag(tb, 0) },
				func(tb testing.TB) { g.RequireCommitted(tb, name, 0, 2) },
				func(tb testing.TB) { g.RequireOwner(tb, name, 0, "second") },
				func(tb testing.TB) { g.RequireAssignment(tb, fk.Assignment{"first": {name: {0}}}) },
			} {
				require.Contains(t, outcome(t, wrong), "FAIL fakekafka: group "+name)
			}
			records := first.PollFetches(t.Context()).Records()
			require.Equal(t, "new", string(records[0].Value))
			require.NoError(t, first.CommitRecords(t.Context(), records...))
			g.AwaitCommitted(t, name, 0, 2)
			g.AwaitLag(t, 0)

			join("second")
			g.AwaitStable(t, 2)
			require.Len(t, g.Assignment()["second"][name], 1)
			g.RequireBalanced(t)
			g.AwaitBalanced(t, name)
		})
	}
}

func TestExistingTopicsAreLeftAlone(t *testing.T) {
	t.Parallel()
	owner := start(t, fk.Topic("precious", 1))
	require.NoError(t, owner.Topic("precious").Produce(fk.V("keep")))
	_, err := fk.New(realkafka.FromEnv(), fk.Topic("scratch", 1), fk.Topic("precious", 1))
	require.ErrorContains(t, err, `"precious" already exists`)
	require.Zero(t, owner.Topic("scratch").Partitions())

	k, err := fk.New(realkafka.FromEnv(), fk.Topic("scratch", 1), fk.Topic("replaced", 1))
	require.NoError(t, err)
	defer k.Close()
	p := k.Topic("precious")
	for _, err := range []error{
		p.Delete(), p.Produce(fk.V("x")), p.DeleteRecords(0, -1), p.AddPartitions(1), p.SetConfig("retention.ms", "1"),
		k.Group("g").SetCommitted("precious", map[int32]int64{0: 0}),
	} {
		require.ErrorContains(t, err, "not created by this test")
	}
	_, err = kadm.NewClient(client(t, k)).DeleteTopic(t.Context(), "replaced")
	require.NoError(t, err)
	require.NoError(t, owner.Topic("replaced").Create(2))
	k.Close()
	require.Zero(t, owner.Topic("scratch").Partitions())
	require.Equal(t, 2, owner.Topic("replaced").Partitions())
	require.Len(t, owner.Topic("precious").Records(), 1)
}

func TestUnsupportedCallsSkip(t *testing.T) {
	t.Parallel()
	for name, call := range map[string]func(testing.TB){
		"the option AutoCreateTopics": func(tb testing.TB) { start(tb, fk.AutoCreateTopics(false)) },
		"the option NoLeaks":          func(tb testing.TB) { start(tb, fk.NoLeaks()) },
		"Brokers(999)":                func(tb testing.TB) { start(tb, fk.Brokers(999)) },
		"Cluster.FastForward":         func(tb testing.TB) { _ = start(tb).FastForward(time.Second) },
		"Cluster.AwaitIdle":           func(tb testing.TB) { start(t).AwaitIdle(tb) },
		"FaultRule.Drop":              func(tb testing.TB) { start(tb).On(fk.Produce).Drop() },
		"BrokerHandle.Kill":           func(tb testing.TB) { _ = start(tb).Broker(1).Kill() },
		"Group.RequireNothingSkipped": func(tb testing.TB) { start(tb).Group("g").RequireNothingSkipped(tb) },
		"Group.RequireHandled": func(tb testing.TB) {
			g := start(tb).Group("g")
			g.MarkHandled("orders", 0, 0) // must not skip
			g.RequireHandled(tb)
		},
		"Group.RequireHandledOnce": func(tb testing.TB) { start(tb).Group("g").RequireHandledOnce(tb) },
		"Group.DoubleOwners":       func(tb testing.TB) { start(tb).Group("g").DoubleOwners() },
	} {
		require.Contains(t, outcome(t, call), "SKIP fakekafka: a real cluster does not support "+name)
	}
}

func TestFailedReadIsNotAPass(t *testing.T) {
	remote := fk.Start(t)
	t.Setenv(realkafka.EnvBootstrap, remote.Bootstrap())
	k, err := fk.New(realkafka.FromEnv())
	require.NoError(t, err)
	defer k.Close()
	require.NoError(t, k.Group("g").Stable(context.Background(), 0))
	remote.On(fk.DescribeGroups).Fail(fk.GroupAuthorizationFailed)
	require.ErrorContains(t, k.Group("g").Stable(context.Background(), 0), "GROUP_AUTHORIZATION_FAILED")
}

func TestLagOfEmptyGroupCountsUncommittedPartitions(t *testing.T) {
	t.Parallel()
	k := start(t, fk.Topic("lag", 2))
	require.NoError(t, k.Topic("lag").Produce(fk.V("a").On(0), fk.V("b").On(1)))
	require.NoError(t, k.Group("lag").SetCommitted("lag", map[int32]int64{0: 1}))
	k.Group("lag").RequireLag(t, 1)
}

func TestScopeDeletesOnlyItsTopics(t *testing.T) {
	t.Parallel()
	k := start(t)
	other := k.Scope(t, fk.Topic("o", 1))
	var name string
	t.Run("scope", func(t *testing.T) {
		name = k.Scope(t, fk.Topic("o", 2)).Name("o")
		require.Equal(t, 2, k.Topic(name).Partitions())
	})
	require.Zero(t, k.Topic(name).Partitions())
	require.Equal(t, 1, other.Topic("o").Partitions())
}

func TestOnlyLimitsTheLag(t *testing.T) {
	t.Parallel()
	k := start(t, fk.Topic("input", 1), fk.Topic("changelog", 1), fk.Topic("unread", 1))
	require.NoError(t, k.Topic("input").Produce(fk.V("a")))
	require.NoError(t, k.Topic("changelog").Produce(fk.V("b")))
	g := k.Group("stateful")
	require.NoError(t, g.SetCommitted("input", map[int32]int64{0: 1}))
	client(t, k, kgo.ConsumerGroup("stateful"), kgo.ConsumeTopics("input", "changelog"), kgo.DisableAutoCommit())
	g.AwaitStable(t, 1)

	g.Only("input").AwaitLag(t, 0)
	g.Only("changelog").RequireLag(t, 1)
	require.Contains(t, outcome(t, func(tb testing.TB) { g.RequireLag(tb, 0) }), `Only("input")`)
	require.Contains(t, outcome(t, func(tb testing.TB) { g.Only("unread").RequireLag(tb, 0) }), "the group does not read")
}
