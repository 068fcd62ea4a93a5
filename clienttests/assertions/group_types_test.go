//go:build long || e2e

package assertions

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// TestRulesForEveryTypeOfGroup runs the rules of docs/reference/groups.md that all types have in common.
func TestRulesForEveryTypeOfGroup(t *testing.T) {
	for _, rule := range groupRules {
		for _, groupType := range []string{"classic", "consumer", "share"} {
			t.Run(rule.name+"/"+groupType, func(t *testing.T) {
				inBubble(t, func(t *testing.T, f fixture) { rule.test(t, typedFixture{f, groupType}) },
					fakekafka.RestartOnError(), fakekafka.Topic("other", 1), fakekafka.Config("offsets.topic.num.partitions", "1"),
					fakekafka.Config("transaction.state.log.num.partitions", "1"),
					fakekafka.Config("share.coordinator.state.topic.num.partitions", "1"))
			})
		}
	}
}

var groupRules = []struct {
	name string
	test func(*testing.T, typedFixture)
}{
	{"AwaitStable counts the members", func(t *testing.T, f typedFixture) {
		f.g.AwaitStable(t, 0)
		f.run("a", finish)
		b := f.run("b", finish)
		f.g.AwaitStable(t, 2)
		f.fails(func(tb testing.TB) { f.g.AwaitStable(tb, 1) }, "2 members")
		b.Stop()
		f.g.AwaitStable(t, 1)
	}},
	{"AwaitStable waits for new partitions", func(t *testing.T, f typedFixture) {
		f.start(finish, kgo.MetadataMaxAge(time.Second))
		_, err := kadm.NewClient(f.client("admin")).UpdatePartitions(t.Context(), 2, "in")
		require.NoError(t, err)
		f.g.AwaitStable(t, 1)
		f.g.RequireOwner(t, "in", 1, "a")
	}},
	{"AwaitStable waits for a fenced member to rejoin", func(t *testing.T, f typedFixture) {
		f.start(finish)
		hold := f.k.On(fakekafka.AnyAPI).When(isJoin).Hold()
		f.g.Member("a").Fence()
		f.fails(func(tb testing.TB) { f.g.AwaitStable(tb, 1) }, "")
		hold.Release()
		f.g.AwaitStable(t, 1)
	}},
	{"AwaitOwner and AwaitBalanced see the assignment", func(t *testing.T, f typedFixture) {
		f.run("a", finish)
		f.g.AwaitOwner(t, "in", 0, "a")
		f.g.AwaitAssignment(t, fakekafka.Assignment{"a": {"in": {0}}})
		f.g.AwaitBalanced(t, "in")
		f.g.RequireBalanced(t)
		f.fails(func(tb testing.TB) { f.g.AwaitBalanced(tb, "other") }, "the group does not read")
	}},
	{"AwaitFetching needs a fetch", func(t *testing.T, f typedFixture) {
		hold := f.k.On(f.fetchAPI()).Hold()
		f.run("a", finish)
		f.fails(f.g.AwaitFetching, "a is not fetching in 0")
		hold.Release()
		f.g.AwaitFetching(t)
	}},
	{"AwaitFetching rejects a paused member", func(t *testing.T, f typedFixture) {
		f.start(finish)
		f.g.Member("a").Pause()
		f.fails(f.g.AwaitFetching, "a is unreachable")
		f.g.Member("a").Resume()
		f.g.AwaitFetching(t)
	}},
	{"AwaitFetching rejects a paused partition", func(t *testing.T, f typedFixture) {
		cl := f.member("a", kgo.ConsumeTopics("in", "other"))
		f.g.AwaitFetching(t)
		cl.PauseFetchTopics("other")
		time.Sleep(time.Second) // the current fetch ends
		f.fails(f.g.AwaitFetching, "a is not fetching other 0")
		f.g.Only("in").AwaitFetching(t)
	}},
	{"AwaitFetching waits for a topic to be created", func(t *testing.T, f typedFixture) {
		f.member("a", kgo.ConsumeTopics("later"), kgo.MetadataMaxAge(time.Second))
		f.fails(f.g.AwaitFetching, "")
		f.k.Topic("later").Create(1)
		f.g.AwaitFetching(t)
	}},
	{"a record reaches a member that was evicted", func(t *testing.T, f typedFixture) {
		f.reachesAfter(func(m *fakekafka.MemberHandle) { m.Evict() })
	}},
	{"a record reaches a member that was fenced", func(t *testing.T, f typedFixture) {
		f.reachesAfter(func(m *fakekafka.MemberHandle) { m.Fence() })
	}},
	{"a record reaches a member that has expired", func(t *testing.T, f typedFixture) {
		f.reachesAfter(func(m *fakekafka.MemberHandle) {
			m.Pause()
			f.k.FastForward(time.Minute)
			m.Resume()
		})
	}},
	{"AwaitFetching accepts a member that has records to process", func(t *testing.T, f typedFixture) {
		f.member("a")
		f.g.AwaitFetching(t)
		f.fill(1)
		time.Sleep(time.Second)
		f.g.AwaitFetching(t)
	}},
	{"AwaitLag needs a member or stored offsets", func(t *testing.T, f typedFixture) {
		f.fails(f.awaitNoLag, "no such group")
		a := f.start(finish)
		f.process(1)
		a.Stop()
		f.g.AwaitLag(t, 0)
		f.fill(1)
		f.g.AwaitLag(t, 1)
		f.fails(f.awaitNoLag, "a lag of 1")
	}},
	{"lag counts a record that is being handled", func(t *testing.T, f typedFixture) {
		f.start(hang)
		f.fill(2)
		f.fails(f.awaitNoLag, "a lag of 2")
		f.fails(f.k.AwaitIdle, "a lag of 2")
		f.g.RequireLag(t, 2)
	}},
	{"lag omits markers", func(t *testing.T, f typedFixture) {
		f.g.SetConfig("share.auto.offset.reset", "earliest")
		f.begin()(kgo.TryCommit)
		defer f.g.Hold(fakekafka.Commit).Release()
		f.start(hang)
		f.g.RequireLag(t, 1)
	}},
	{"lag omits aborted and withheld records under read_committed", func(t *testing.T, f typedFixture) {
		f.g.SetConfig("share.isolation.level", "read_committed")
		f.start(hang, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		f.begin()(kgo.TryAbort)
		end := f.begin()
		f.g.AwaitLag(t, 0)
		end(kgo.TryCommit)
		time.Sleep(time.Second)
		f.g.RequireLag(t, 1)
	}},
	{"lag omits compacted records", func(t *testing.T, f typedFixture) {
		f.k.Topic("in").SetConfig("cleanup.policy", "compact")
		f.g.SetConfig("share.auto.offset.reset", "earliest")
		f.k.Topic("in").Produce(fakekafka.KV("a", "1"), fakekafka.KV("b", "1"), fakekafka.KV("b", "2"))
		f.k.Topic("in").Compact()
		defer f.g.Hold(fakekafka.Commit).Release()
		f.start(hang)
		f.g.RequireLag(t, 2)
	}},
	{"skipped records count as lag until the group commits", func(t *testing.T, f typedFixture) {
		f.fill(2)
		f.start(finish, latest)
		f.g.RequireLag(t, 2)
		f.process(1)
		f.fails(f.g.RequireNothingSkipped, "offsets 0-1")
	}},
	{"lag covers a topic whose reader has left", func(t *testing.T, f typedFixture) {
		f.run("a", finish)
		b := f.run("b", finish, kgo.ConsumeTopics("other"))
		f.g.AwaitStable(t, 2)
		f.g.AwaitFetching(t)
		f.k.Topic("other").Produce(fakekafka.V("x"))
		f.g.AwaitLag(t, 0)
		b.Stop()
		f.g.AwaitStable(t, 1)
		f.k.Topic("other").Produce(fakekafka.V("x"))
		f.g.RequireLag(t, 1)
		f.g.Only("in").RequireLag(t, 0)
	}},
	{"lag omits a topic that a member gave up until the group is empty", func(t *testing.T, f typedFixture) {
		cl := f.member("a", kgo.ConsumeTopics("in", "other"))
		f.g.AwaitFetching(t)
		f.k.Topic("other").Produce(fakekafka.V("x"))
		f.acknowledge(t.Context(), cl, cl.PollFetches(t.Context()).Records())
		cl.PurgeTopicsFromConsuming("other")
		f.g.AwaitAssignment(t, fakekafka.Assignment{"a": {"in": {0}}})
		f.g.AwaitStable(t, 1)
		f.k.Topic("other").Produce(fakekafka.V("x"))
		f.k.AwaitIdle(t)
		cl.Close()
		f.g.RequireLag(t, 1)
	}},
	{"a group whose topic was deleted is caught up", func(t *testing.T, f typedFixture) {
		f.start(f.report(1))
		f.process(1)
		f.k.Topic("in").Delete()
		f.g.AwaitLag(t, 0)
		f.k.AwaitIdle(t)
		f.g.Only("in").RequireHandledOnce(t)
		f.g.Only("in").RequireNothingSkipped(t)
	}},
	{"Only rejects a topic that the group does not read", func(t *testing.T, f typedFixture) {
		f.start(finish)
		other := f.g.Only("other")
		require.EqualValues(t, -1, other.Lag())
		for _, check := range []func(testing.TB){other.AwaitFetching, other.RequireNothingSkipped, other.RequireHandled, other.RequireHandledOnce} {
			f.fails(check, "the group does not read")
		}
	}},
	{"the waits cover an instance that restarts", func(t *testing.T, f typedFixture) {
		a := f.start(finish)
		a.Restart()
		f.g.AwaitFetching(t)
		require.Len(t, f.g.State().Members, 1)
		f.process(1)
	}},
	{"no wait passes for the static member of an instance's earlier run", func(t *testing.T, f typedFixture) {
		var opts []kgo.Opt
		if f.groupType != "share" { // it has no static members
			opts = append(opts, kgo.InstanceID("pod-1"))
		}
		a := f.start(finish, opts...)
		f.process(1)
		f.k.On(fakekafka.FindCoordinator).Delay(time.Second)
		for name, wait := range map[string]func(){
			"AwaitStable":     func() { f.g.AwaitStable(t, 1) },
			"AwaitOwner":      func() { f.g.AwaitOwner(t, "in", 0, "a") },
			"AwaitAssignment": func() { f.g.AwaitAssignment(t, fakekafka.Assignment{"a": {"in": {0}}}) },
			"AwaitBalanced":   func() { f.g.AwaitBalanced(t) },
			"AwaitFetching":   func() { f.g.AwaitFetching(t) },
			"AwaitLag":        func() { f.g.AwaitLag(t, 0) },
			"AwaitIdle":       func() { f.k.AwaitIdle(t) },
		} {
			f.g.AwaitFetching(t)
			old := f.g.State().Members[0].ID
			a.Restart()
			wait()
			members := f.g.State().Members
			require.Len(t, members, 1, name)
			require.NotEqual(t, old, members[0].ID, name)
		}
	}},
	{"findings outlive their topic", func(t *testing.T, f typedFixture) {
		f.fill(1)
		if f.groupType == "share" {
			f.g.SetConfig("share.auto.offset.reset", "latest")
		}
		cl := f.member("a", latest)
		f.g.AwaitFetching(t)
		f.fill(1)
		if records := cl.PollFetches(t.Context()).Records(); f.groupType == "share" {
			records[0].Ack(kgo.AckReject)
			require.NoError(t, cl.FlushAcks(t.Context()))
		}
		f.k.Topic("in").Delete()
		for _, g := range []*fakekafka.Group{f.g, f.g.Only("in")} {
			f.fails(g.RequireNothingSkipped, "in-0")
			if f.groupType == "share" {
				f.fails(g.RequireNothingArchived, "in-0 offset 1 (delivery 1): rejected")
			}
		}
	}},
	{"AwaitIdle waits for an instance that fails", func(t *testing.T, f typedFixture) {
		var hasFailed atomic.Bool
		f.start(func(context.Context, *kgo.Record) error {
			if !hasFailed.Swap(true) {
				return errors.New("the database is down")
			}
			return nil
		})
		f.fill(1)
		f.k.AwaitIdle(t)
		f.g.RequireLag(t, 0)
	}},
	{"AwaitIdle waits for an evicted member", func(t *testing.T, f typedFixture) {
		f.start(finish)
		f.g.Member("a").Evict()
		f.fill(1)
		f.k.AwaitIdle(t)
		f.g.RequireLag(t, 0)
	}},
	{"AwaitIdle ignores the lag of a group that the test has stopped", func(t *testing.T, f typedFixture) {
		f.start(finish).Stop()
		f.fill(1)
		began := time.Now()
		f.k.AwaitIdle(t)
		require.Less(t, time.Since(began), time.Second, "in the bubble's time")
	}},
	{"AwaitIdle fails while a group with members has no coordinator", func(t *testing.T, f typedFixture) {
		a := f.start(finish)
		f.k.Broker(1).Stop()
		f.fails(f.k.AwaitIdle, "its coordinator is not running")
		f.k.Broker(1).Start()
		f.k.AwaitIdle(t)
		a.Stop()
		f.g.AwaitStable(t, 0)
		f.k.Broker(1).Stop()
		f.k.AwaitIdle(t)
	}},
	{"RequireLeft needs a leave", func(t *testing.T, f typedFixture) {
		f.run("b", finish)
		a := f.run("a", finish)
		f.g.AwaitStable(t, 2)
		f.fails(func(tb testing.TB) { f.g.RequireLeft(tb, "a") }, "wanted a to have left")
		a.Stop()
		f.g.RequireLeft(t, "a")
	}},
	{"the checks of a run fail for an unknown group", func(t *testing.T, f typedFixture) {
		for _, check := range f.checksOfRun() {
			f.fails(check, "no such group")
		}
	}},
	{"the checks of a run fail for a group that no client has used", func(t *testing.T, f typedFixture) {
		f.g.SetCommitted("in", map[int32]int64{0: 0}) // creates a consumer group, whatever the test expects
		for _, check := range []func(testing.TB){f.g.RequireNothingSkipped, f.g.RequireHandled, f.g.RequireHandledOnce} {
			f.fails(check, "no client has used it")
		}
	}},
	{"the checks of a run pass for a group that an admin client has created", func(t *testing.T, f typedFixture) {
		f.createByAdmin()
		for _, check := range f.checksOfRun() {
			check(t)
		}
	}},
	{"the checks of a run pass for a correct application, also without a coordinator", func(t *testing.T, f typedFixture) {
		a := f.start(f.report(1))
		f.begin()(kgo.TryCommit)
		f.process(2)
		a.Stop()
		for _, change := range []func() error{f.g.ReloadCoordinator, f.k.Broker(1).Stop} {
			require.NoError(t, change())
			for _, check := range f.checksOfRun() {
				check(t)
			}
		}
	}},
	{"RequireHandled needs a report before the commit", func(t *testing.T, f typedFixture) {
		f.start(finish)
		f.process(1)
		f.fails(f.g.RequireHandled, "offset 0 never handled")
		f.g.MarkHandled("in", 0, 0)
		f.fails(f.g.RequireHandledOnce, "offset 0 handled only after the commit")
	}},
	{"RequireHandled covers a deleted group", func(t *testing.T, f typedFixture) {
		a := f.start(finish)
		f.process(1)
		a.Stop()
		_, err := kadm.NewClient(f.client("admin")).DeleteGroup(t.Context(), "g")
		require.NoError(t, err)
		f.fails(f.g.RequireHandled, "offset 0 never handled")
	}},
	{"RequireHandled rejects a report of a missing partition", func(t *testing.T, f typedFixture) {
		f.start(finish)
		f.g.MarkHandled("in", 1, 0)
		f.fails(f.g.RequireHandled, "which did not exist")
	}},
	{"RequireHandledOnce rejects a second report", func(t *testing.T, f typedFixture) {
		f.start(f.report(2))
		f.process(1)
		f.g.RequireHandled(t)
		f.fails(f.g.RequireHandledOnce, "offset 0 handled more than once")
	}},
	{"RequireHandledOnce cannot check without a report", func(t *testing.T, f typedFixture) {
		a := f.start(hang, kgo.ConsumeTopics("in", "other"))
		f.g.RequireHandledOnce(t)
		f.fill(1)
		time.Sleep(time.Second)
		f.g.RequireHandled(t)
		f.g.Only("other").RequireHandledOnce(t)
		f.fails(f.g.RequireHandledOnce, "cannot check in-0")
		a.Crash()
		f.fails(f.g.RequireHandledOnce, "cannot check in-0")
		f.g.MarkHandled("in", 0, 0)
		f.g.RequireHandledOnce(t)
	}},
}

// typedFixture is a fixture whose group has one type. It also has the topic "other".
type typedFixture struct {
	fixture
	groupType string
}

// recordHandler handles a record. An error ends the instance, which then restarts.
type recordHandler func(context.Context, *kgo.Record) error

func finish(context.Context, *kgo.Record) error { return nil }

func hang(ctx context.Context, _ *kgo.Record) error {
	<-ctx.Done()
	return ctx.Err()
}

// report returns a handler that reports each record n times.
func (f typedFixture) report(n int) recordHandler {
	return func(_ context.Context, r *kgo.Record) error {
		for range n {
			f.g.MarkHandled(r.Topic, r.Partition, r.Offset)
		}
		return nil
	}
}

func (f typedFixture) memberOptions(extra []kgo.Opt) []kgo.Opt {
	opts := []kgo.Opt{kgo.ShareGroup("g")}
	if f.groupType != "share" {
		opts = []kgo.Opt{kgo.ConsumerGroup("g"), kgo.DisableAutoCommit(), kgo.HeartbeatInterval(300 * time.Millisecond)}
	}
	if f.groupType == "consumer" {
		opts = append(opts, kgo.ServerSideBalancer())
	}
	return append(append(opts, kgo.ConsumeTopics("in")), extra...)
}

// member returns a member that the test polls itself.
func (f typedFixture) member(id string, opts ...kgo.Opt) *kgo.Client {
	return f.client(id, f.memberOptions(opts)...)
}

// run starts an instance with one member. It keeps franz-go's default fetch wait.
func (f typedFixture) run(name string, handle recordHandler, opts ...kgo.Opt) *fakekafka.App {
	return f.k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
		defer time.Sleep(10 * time.Millisecond) // a service has more to close than its client
		cl, err := kgo.NewClient(append(f.memberOptions(opts),
			kgo.SeedBrokers(p.Addrs()...), kgo.Dialer(p.DialContext), kgo.MetadataMinAge(10*time.Millisecond))...)
		if err != nil {
			return err
		}
		defer cl.Close()
		for ctx.Err() == nil {
			records := cl.PollFetches(ctx).Records()
			for _, r := range records {
				if err := handle(ctx, r); err != nil {
					return err
				}
			}
			f.acknowledge(ctx, cl, records)
		}
		return nil
	})
}

// start runs the instance "a", and waits until it fetches.
func (f typedFixture) start(handle recordHandler, opts ...kgo.Opt) *fakekafka.App {
	f.t.Helper()
	a := f.run("a", handle, opts...)
	f.g.AwaitFetching(f.t)
	require.Equal(f.t, f.groupType, f.g.State().Protocol)
	return a
}

// acknowledge commits or accepts records. It ignores errors, because the group then sends them again.
func (f typedFixture) acknowledge(ctx context.Context, cl *kgo.Client, records []*kgo.Record) {
	if f.groupType != "share" {
		_ = cl.CommitRecords(ctx, records...)
		return
	}
	for _, r := range records {
		r.Ack(kgo.AckAccept)
	}
	_ = cl.FlushAcks(ctx)
}

// process produces n records, and waits until the group is caught up.
func (f typedFixture) process(n int) {
	f.t.Helper()
	f.fill(n)
	f.g.AwaitLag(f.t, 0)
}

// begin writes one record in a transaction, and returns the function that ends it.
func (f fixture) begin() (end func(kgo.TransactionEndTry)) {
	cl := f.client("p", kgo.TransactionalID("x"))
	require.NoError(f.t, cl.BeginTransaction())
	require.NoError(f.t, cl.ProduceSync(f.t.Context(), &kgo.Record{Topic: "in"}).FirstErr())
	return func(how kgo.TransactionEndTry) { require.NoError(f.t, cl.EndTransaction(f.t.Context(), how)) }
}

// reachesAfter checks that a record reaches a member that has lost its membership and fetches again.
func (f typedFixture) reachesAfter(remove func(*fakekafka.MemberHandle)) {
	f.start(f.report(1), latest)
	time.Sleep(6 * time.Second) // the fetch that opens the session ends
	remove(f.g.Member("a"))
	f.g.AwaitFetching(f.t)
	f.process(1)
	f.g.RequireHandledOnce(f.t)
	if f.groupType == "share" {
		f.g.RequireDeliveryCount(f.t, "in", 0, 0, 1)
	}
}

// createByAdmin creates the group by setting its offsets with an admin client.
func (f typedFixture) createByAdmin() {
	if f.groupType != "share" {
		f.reset(0, 0)
		return
	}
	req := kmsg.AlterShareGroupOffsetsRequest{GroupID: "g", Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{
		{Topic: "in", Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{}}},
	}}
	resp, err := req.RequestWith(f.t.Context(), f.client("admin"))
	require.NoError(f.t, err)
	require.Zero(f.t, resp.ErrorCode)
}

func (f typedFixture) checksOfRun() []func(testing.TB) {
	checks := []func(testing.TB){f.g.RequireNothingSkipped, f.g.RequireHandled, f.g.RequireHandledOnce}
	if f.groupType == "share" {
		return append(checks, f.g.RequireNothingArchived)
	}
	return append(checks, f.g.RequireSafeCommits, f.g.RequireNoDoubleOwner)
}

func (f typedFixture) fetchAPI() fakekafka.API {
	if f.groupType == "share" {
		return fakekafka.ShareFetch
	}
	return fakekafka.Fetch
}

func (f typedFixture) awaitNoLag(tb testing.TB) { f.g.AwaitLag(tb, 0) }

// fails requires that a check fails, with a message that contains want.
func (f fixture) fails(check func(testing.TB), want string) {
	f.t.Helper()
	require.Contains(f.t, faketb.FatalMessage(f.t, check), want)
}

func isJoin(c *fakekafka.Call) bool {
	switch body := c.Request.(type) {
	case *kmsg.JoinGroupRequest:
		return true
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return body.MemberEpoch == 0
	case *kmsg.ShareGroupHeartbeatRequest:
		return body.MemberEpoch == 0
	}
	return false
}
