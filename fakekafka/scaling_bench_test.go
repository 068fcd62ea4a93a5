//go:build unix

package fakekafka_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// BenchmarkScaling measures the public calls at a size n and at 10n, and reports the ratio of their
// CPU times. A ratio of 10 is linear. An Await call also covers the context variant that it wraps.
//
// In the names, "n×Call" is n calls, and "Call" is one call on a cluster of size n.
func BenchmarkScaling(b *testing.B) {
	// Whether a collection falls into a measurement depends on the setup, not on the call.
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(2 << 30))
	for _, w := range []struct {
		name string
		n    int
		run  func(*scaling)
	}{
		{"topics", 400, scaleTopics},
		{"partitions", 400, scalePartitions},
		{"records", 10_000, scaleRecords},
		{"classic-members", 50, func(s *scaling) { scaleMembers(s, fk.Classic) }},
		{"consumer-members", 50, func(s *scaling) { scaleMembers(s, fk.Consumer) }},
		{"groups", 100, scaleGroups},
		{"history", 500, scaleHistory},
		{"rules", 200, scaleRules},
		{"connections", 50, scaleConnections},
		{"matchers", 1000, scaleMatchers},
		{"acls", 300, scaleACLs},
		{"scopes", 200, scaleScopes},
		{"processes", 100, scaleProcesses},
		{"inspection", 200, scaleInspection},
		{"replicas", 200, scaleReplicas},
		{"transactions", 200, scaleTransactions},
		{"cases", 400, scaleCases},
		{"classic-topics", 70, func(s *scaling) { scaleGroupTopics(s, fk.Classic) }},
		{"consumer-topics", 70, func(s *scaling) { scaleGroupTopics(s, fk.Consumer) }},
		{"days", 18, scaleDays},
		{"http-members", 50, scaleHTTPMembers},
		{"http-groups", 70, scaleHTTPGroups},
		{"http-cases", 90, scaleHTTPCases},
	} {
		b.Run(w.name, func(b *testing.B) {
			small := &scaling{B: b, n: w.n, best: map[string]time.Duration{}}
			large := &scaling{B: b, n: 10 * w.n, best: map[string]time.Duration{}}
			for b.Loop() {
				for _, s := range []*scaling{small, large} {
					debug.FreeOSMemory() // both sizes start without mapped pages
					w.run(s)
				}
			}
			worst := 0.0
			for _, call := range slices.Sorted(maps.Keys(small.best)) {
				ratio := float64(large.best[call]) / float64(small.best[call])
				worst = max(worst, ratio)
				b.Logf("%-36s %12v %12v %6.1fx", call, small.best[call], large.best[call], ratio)
			}
			b.ReportMetric(worst, "worst-ratio")
		})
	}
}

// scaling collects the lowest CPU time of each call at one size.
type scaling struct {
	*testing.B
	n    int
	best map[string]time.Duration
}

func (s *scaling) cpu() time.Duration {
	var usage syscall.Rusage
	s.ok(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func (s *scaling) ok(err error) {
	if err != nil {
		s.Fatal(err)
	}
}

// once measures one call.
func (s *scaling) once(name string, call func()) {
	start := s.cpu()
	call()
	cost := max(s.cpu()-start, time.Microsecond)
	if best, ok := s.best[name]; !ok || cost < best {
		s.best[name] = cost
	}
}

// each measures n calls.
func (s *scaling) each(name string, call func(i int)) {
	s.once("n×"+name, func() {
		for i := range s.n {
			call(i)
		}
	})
}

func (s *scaling) start(opts ...fk.Option) *fk.Cluster {
	k, err := fk.New(append(opts, fk.ManualClock(time.Now()), fk.InMemoryNetwork())...)
	s.ok(err)
	return k
}

func scaleTopics(s *scaling) {
	var opts []fk.Option
	for i := range s.n {
		opts = append(opts, fk.Topic(fmt.Sprint("first.", i), 1))
	}
	var k *fk.Cluster
	s.once("New", func() { k = s.start(opts...) })
	k.Join("g", fk.Member{Topics: []string{"first.0"}}) // the coordinators follow every change
	topic := func(i int) *fk.TopicHandle { return k.Topic(fmt.Sprint("later.", i)) }
	s.each("Create", func(i int) { s.ok(topic(i).Create(1)) })
	s.each("SetConfig", func(i int) { s.ok(topic(i).SetConfig("cleanup.policy", "compact")) })
	s.each("AddPartitions", func(i int) { s.ok(topic(i).AddPartitions(1)) })
	s.each("Partitions", func(i int) { topic(i).Partitions() })
	s.each("Produce", func(i int) { s.ok(topic(i).Produce(fk.KV("k", "v"))) })
	s.once("FastForward", func() { s.ok(k.FastForward(10 * time.Minute)) })
	s.each("Delete", func(i int) { s.ok(topic(i).Delete()) })
	s.once("Close", k.Close)
}

func scalePartitions(s *scaling) {
	k := s.start(fk.Brokers(2))
	defer k.Close()
	t, broker := k.Topic("t"), k.Broker(2)
	s.once("Create", func() { s.ok(t.Create(s.n, fk.Replicas(2))) })
	s.once("AddPartitions", func() { s.ok(t.AddPartitions(s.n)) })
	s.each("Produce", func(i int) { s.ok(t.Produce(fk.V("v").On(int32(i)))) })
	s.each("EndOffset+LogStart+Leader", func(i int) { t.EndOffset(int32(i)); t.LogStart(int32(i)); t.Leader(int32(i)) })
	s.each("MoveLeader", func(i int) { s.ok(t.MoveLeader(int32(i), 2)) })
	s.once("Records", func() { t.Records() })
	scaleFetching(s)
	s.each("DeleteRecords", func(i int) { s.ok(t.DeleteRecords(int32(i), -1)) })
	s.once("Broker.Stop", func() { s.ok(broker.Stop()) })
	s.once("Broker.Start", func() { s.ok(broker.Start()) })
	s.once("Broker.Restart", func() { s.ok(broker.Restart()) })
	s.once("Broker.Kill", func() { s.ok(broker.Kill()) })
	s.once("Delete", func() { s.ok(t.Delete()) })
}

func scaleFetching(s *scaling) {
	k := s.start(fk.Topic("t", s.n))
	defer k.Close()
	m := k.Join("g", fk.Member{ClientID: "c", Topics: []string{"t"}})
	dialRaw(s, k, "c").Do(fetchFrom(0, 0, -1, "t", m.Owned()["t"]...))
	s.once("AwaitFetching", func() { k.Group("g").AwaitFetching(s) })
}

func scaleRecords(s *scaling) {
	k := s.start(fk.Topic("t", 1, fk.With("cleanup.policy", "compact,delete")))
	defer k.Close()
	t := k.Topic("t")
	var records []fk.Record
	s.each("KV+With+At", func(i int) {
		records = append(records, fk.KV(fmt.Sprint(i%100), fmt.Sprint(i)).With("h", "v").At(k.Now()))
	})
	s.once("Produce", func() { s.ok(t.Produce(records...)) })
	s.once("Records", func() { t.Records() })
	s.once("ReadCommitted.Records", func() { t.ReadCommitted().Records() })
	s.once("RequireRecords(InOrder)", func() { t.RequireRecords(s, fk.InOrder(records...)) })
	s.each("Produce", func(i int) { s.ok(t.Produce(records[i])) })
	s.once("AwaitRecords(PerKey)", func() { t.AwaitRecords(s, fk.PerKey(records...)) })
	s.ok(t.Produce(records...))
	s.once("RequireRecords(AnyOrder)", func() { t.RequireRecords(s, fk.AnyOrder(records...)) })
	equal := slices.Repeat(records[:1], s.n/10)
	s.ok(t.Produce(equal...))
	s.once("RequireRecords(AnyOrder, equal)", func() { t.RequireRecords(s, fk.AnyOrder(equal...)) })
	s.once("RequireNoMore", func() { t.RequireNoMore(s) })
	s.once("OffsetAt", func() { _, err := t.OffsetAt(0, k.Now().Add(time.Second)); s.ok(err) })
	s.once("Compact", func() { s.ok(t.Compact()) })
	s.once("ApplyRetention", func() { s.ok(t.ApplyRetention()) })
	purged := k.Topic("purged")
	s.ok(purged.Create(1))
	s.each("Produce+DeleteRecords", func(i int) { s.ok(errors.Join(purged.Produce(records[i]), purged.DeleteRecords(0, -1))) })
}

func scaleMembers(s *scaling, protocol fk.Protocol) {
	k := s.start(fk.Brokers(2), fk.Topic("t", 2*s.n))
	defer k.Close()
	g := k.Group("g")
	specs := make([]fk.Member, s.n)
	for i := range specs {
		name := fmt.Sprint("m", i)
		specs[i] = fk.Member{ClientID: name, InstanceID: name, Topics: []string{"t"}, Protocol: protocol}
	}
	var members []*fk.ScriptedMember
	s.once("ExpectMembers+JoinAll", func() { s.ok(g.ExpectMembers(s.n)); members = k.JoinAll("g", specs...) })
	s.once("AwaitStable", func() { g.AwaitStable(s, s.n) })
	s.once("State", func() { g.State() })
	var assignment fk.Assignment
	s.once("Assignment", func() { assignment = g.Assignment() })
	s.once("Await+RequireAssignment", func() { g.AwaitAssignment(s, assignment); g.RequireAssignment(s, assignment) })
	var owner string
	s.once("Owner", func() { owner, _ = g.Owner("t", 0) })
	s.once("Await+RequireOwner", func() { g.AwaitOwner(s, "t", 0, owner); g.RequireOwner(s, "t", 0, owner) })
	s.once("RequireBalanced", func() { g.RequireBalanced(s) })
	s.each("Heartbeat", func(i int) { require.Zero(s, members[i].Heartbeat()) })
	s.each("Owned+Commit", func(i int) { require.Zero(s, members[i].Commit("t", members[i].Owned()["t"][0], 0)) })
	s.each("ID+Epoch+Err", func(i int) { members[i].ID(); members[i].Epoch(); s.ok(members[i].Err()) })
	first := members[0]
	s.once("AwaitOwned", func() { first.AwaitOwned(s, first.Owned()) })
	s.once("Lag+Await+RequireLag", func() { g.Lag(); g.AwaitLag(s, 0); g.RequireLag(s, 0) })
	s.once("AwaitIdle", func() { k.AwaitIdle(s) })
	s.once("Rebalance", func() { s.ok(g.Rebalance()); g.AwaitStable(s, s.n) })
	s.once("RequireSticky", func() { g.RequireSticky(s) })
	scaleFindings(s, k, g)
	s.once("FastForward", func() { s.ok(k.FastForward(time.Minute)) })
	s.once("Member.State", func() { _, err := g.Member("m1").State(); s.ok(err) })
	s.once("Member.Pause+Resume", func() { s.ok(g.Member("m1").Pause()); s.ok(g.Member("m1").Resume()) })
	s.once("FallSilent+Speak", func() { s.ok(first.FallSilent()); s.ok(first.Speak()) })
	s.once("RefuseRevoke", func() { s.ok(first.RefuseRevoke(true)); s.ok(first.RefuseRevoke(false)) })
	s.once("LeaveForAWhile+ComeBack", func() { first.LeaveForAWhile(); s.ok(first.ComeBack()) })
	s.once("ReloadCoordinator", func() { s.ok(g.ReloadCoordinator()) })
	s.once("MoveCoordinator", func() { s.ok(g.MoveCoordinator(1)); s.ok(g.MoveCoordinator(2)) })
	var extra *fk.ScriptedMember
	s.once("Join", func() { extra = k.Join("g", fk.Member{Topics: []string{"t"}, Protocol: protocol}) })
	s.once("Leave", func() { require.Zero(s, extra.Leave()) })
	s.once("Member.Evict", func() { s.ok(g.Member("m1").Evict()) })
	s.once("Member.Fence", func() { s.ok(g.Member("m2").Fence()) })
}

// scaleFindings measures the calls that report on a group's past.
func scaleFindings(s *scaling, k *fk.Cluster, g *fk.Group) {
	s.once("History", func() { g.History() })
	s.once("Timeline", func() { g.Timeline(); k.Timeline() })
	s.once("Moved", func() { g.Moved() })
	s.once("Interruptions", func() { g.Interruptions() })
	s.once("DoubleOwners+Require", func() { g.DoubleOwners(); g.RequireNoDoubleOwner(s) })
	s.once("UnsafeCommits+Require", func() { g.UnsafeCommits(); g.RequireSafeCommits(s) })
	s.once("Skipped+Require", func() { g.Skipped(); g.RequireNothingSkipped(s) })
}

func scaleGroups(s *scaling) {
	k := s.start(fk.Topic("t", 1))
	defer k.Close()
	members := make([]*fk.ScriptedMember, s.n)
	s.each("Join", func(i int) { members[i] = k.Join(fmt.Sprint(i), fk.Member{Topics: []string{"t"}}) })
	s.each("AwaitStable", func(i int) { k.Group(fmt.Sprint(i)).AwaitStable(s, 1) })
	s.each("Commit", func(i int) { require.Zero(s, members[i].Commit("t", 0, 0)) })
	s.each("Committed+Await+Require", func(i int) {
		g := k.Group(fmt.Sprint(i))
		g.Committed("t", 0)
		g.AwaitCommitted(s, "t", 0, 0)
		g.RequireCommitted(s, "t", 0, 0)
	})
	s.each("RequireNoDoubleOwner", func(i int) { k.Group(fmt.Sprint(i)).RequireNoDoubleOwner(s) })
	s.once("AwaitIdle", func() { k.AwaitIdle(s) })
	s.once("FastForward", func() { s.ok(k.FastForward(time.Minute)) })
	s.each("Leave", func(i int) { require.Zero(s, members[i].Leave()) })
}

func scaleHistory(s *scaling) {
	k := s.start(fk.Topic("t", 1))
	defer k.Close()
	g, m := k.Group("g"), k.Join("g", fk.Member{Topics: []string{"t"}})
	s.each("Commit", func(int) { require.Zero(s, m.Commit("t", 0, 0)) })
	s.each("Rebalance", func(int) { s.ok(g.Rebalance()); g.AwaitStable(s, 1) })
	s.each("Hold+Await+Release", func(int) {
		hold := g.Hold(fk.Sync)
		s.ok(g.Rebalance())
		hold.Await(s)
		hold.Release()
		g.AwaitStable(s, 1)
	})
	scaleFindings(s, k, g)
	s.once("RequireSticky", func() { g.RequireSticky(s) })
	manual := k.Join("manual", fk.Member{Topics: []string{"t"}, InstanceID: "i", ByHand: true})
	s.each("JoinGroup+SyncGroup", func(int) { require.Zero(s, manual.JoinGroup()); require.Zero(s, manual.SyncGroup()) })
	s.each("Ask", func(int) { _, err := manual.Ask(kmsg.NewPtrHeartbeatRequest()); s.ok(err) })
	s.each("FastForward", func(int) { s.ok(k.FastForward(time.Second)) })
}

func scaleRules(s *scaling) {
	k := s.start(fk.Topic("t", 1))
	defer k.Close()
	on := func() *fk.FaultRule {
		return k.On(fk.OffsetCommit).From("other").Broker(1).Group("g").After(1).Times(1).When(func(*fk.Call) bool { return true })
	}
	var rules []*fk.FaultRule
	s.each("On", func(int) {
		rules = append(rules, on().Topic("t").Partition(0).Forced().Fail(fk.NotCoordinator),
			on().Delay(time.Second), on().Drop(), on().LoseReply(), on().Observe(func(*fk.Call) {}),
			on().Reply(func(*fk.Call) kmsg.Response { return nil }))
	})
	m := k.Join("g", fk.Member{Topics: []string{"t"}})
	s.once("Commit", func() { require.Zero(s, m.Commit("t", 0, 0)) })
	s.once("Hold+HoldReply", func() { on().Hold().Release(); on().HoldReply().Release() })
	s.each("Count+Remove", func(i int) { rules[i].Count(); rules[i].Remove() })
}

func scaleConnections(s *scaling) {
	k := s.start(fk.Topic("t", 1), fk.Config("max.incremental.fetch.session.cache.slots", "10000"))
	defer k.Close()
	broker, sessions, requests := k.Broker(1), k.FetchSessions(), k.Requests(fk.Fetch).Broker(1).From("c")
	s.each("Bootstrap+Addrs+Addr", func(int) { k.Bootstrap(); k.Addrs(); broker.Addr() })
	s.each("DialContext", func(int) { dialRaw(s, k, "c").Do(fetchFrom(0, 0, 0, "t", 0)) })
	s.once("Requests.Count+AwaitCount", func() { requests.Count(); requests.AwaitCount(s, s.n) })
	s.once("Requests.List", func() { requests.List() })
	s.once("AwaitIdle", func() { k.AwaitIdle(s) })
	var list []fk.FetchSession
	s.once("FetchSessions.List+Stats", func() { list = sessions.List(); sessions.Stats() })
	s.once("FetchSessions.Evict", func() { s.ok(sessions.Evict(list[0].ID)) })
	s.once("FetchSessions.EvictAll", func() { sessions.EvictAll() })
	s.once("Latency+Bandwidth", func() { s.ok(broker.Latency(time.Millisecond)); s.ok(broker.Bandwidth(1 << 30)) })
	s.once("Isolate+Heal", func() { s.ok(broker.Isolate("other")); s.ok(broker.Heal()) })
	s.once("DropConnections", func() { k.DropConnections("c") })
}

func scaleMatchers(s *scaling) {
	k := s.start(fk.Topic("t", 1), fk.Topic("once", 1))
	defer k.Close()
	t := k.Topic("t")
	var records, equal, subsets, headers []fk.Record
	for i := range s.n {
		value := fmt.Sprintf(`{"kind": "order", "id": %d, "paid": true}`, i)
		records = append(records, fk.V(value).With("id", fmt.Sprint(i)))
		equal = append(equal, fk.JSON(value))
		subsets = append(subsets, fk.JSONSubset(fmt.Sprintf(`{"kind": "order", "id": %d}`, i)))
		headers = append(headers, fk.AnyRecord().HasHeader("id", fmt.Sprint(i)))
	}
	slices.Reverse(records)
	s.ok(t.Produce(records...))
	var file bytes.Buffer
	s.once("Dump", func() { s.ok(t.Dump(&file)) })
	s.once("Scan+ScanBackward", func() {
		for _, err := range t.Scan(0, 0) {
			s.ok(err)
		}
		for _, err := range t.ScanBackward(0, int64(s.n-1)) {
			s.ok(err)
		}
	})
	once := k.Topic("once") // in t, AtMostOnce would forbid the duplicates that follow
	s.ok(once.Produce(records...))
	s.once("AtMostOnce(JSON)", func() { once.RequireRecords(s, fk.AtMostOnce(equal...)) })
	t.AwaitCount(s, s.n)
	s.once("Load", func() { s.ok(t.Load(&file)) })
	s.once("AwaitMatches(HasHeader)", func() { t.AwaitMatches(s, fk.AnyOrder(headers...)) })
	s.ok(t.Produce(records...))
	s.once("AwaitCount", func() { t.AwaitCount(s, s.n) })
	s.each("Produce+AwaitCount", func(i int) { s.ok(t.Produce(records[i])); t.AwaitCount(s, 1) })
	s.ok(t.Produce(records...))
	s.once("AtLeastOnce(JSONSubset)", func() { t.RequireRecords(s, fk.AtLeastOnce(subsets...)) })
	s.ok(t.Produce(records...))
	s.once("RequireNoMore(duplicates)", func() { t.RequireNoMore(s) })
}

func scaleACLs(s *scaling) {
	k := s.start(fk.ACLs())
	defer k.Close()
	acl := func(i int) fk.ACL { return fk.Allow("ANONYMOUS", fk.OpRead, fk.OnGroup(fmt.Sprint(i))) }
	s.each("CreateACLs", func(i int) { s.ok(k.CreateACLs(acl(i))) })
	c := dialRaw(s, k, "c")
	s.each("authorized request", func(i int) { c.Do(&kmsg.HeartbeatRequest{Group: fmt.Sprint(i)}) })
	s.once("ACLs", func() { k.ACLs() })
	s.once("RequiredACLs+Commands", func() { k.RequiredACLs("ANONYMOUS").Commands("kafka:9092") })
	s.each("DeleteACLs", func(i int) { s.ok(k.DeleteACLs(acl(i))) })
}

// shortTest simulates a test that ends before the benchmark does.
type shortTest struct {
	testing.TB
	cleanups []func()
}

func (t *shortTest) Cleanup(fn func()) { t.cleanups = append(t.cleanups, fn) }

// scaleProcesses measures a wait that passes at once, beside new processes that each have a group.
func scaleProcesses(s *scaling) {
	k := s.start(fk.Topic("t", 1))
	defer k.Close()
	k.Group("g0").SetCommitted("t", map[int32]int64{0: 0}) // so that the first join finds a coordinator
	for i := range s.n {
		p := k.Go(fmt.Sprint("p", i), func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil }).Process()
		conn, err := p.DialContext(s.Context(), "tcp", p.Bootstrap())
		s.ok(err)
		rawclient.New(s, conn, "c").Do(&kmsg.ConsumerGroupHeartbeatRequest{
			Version: 1, Group: fmt.Sprint("g", i), MemberID: "m", RebalanceTimeoutMillis: 60_000,
			SubscribedTopicNames: []string{"t"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
		})
	}
	s.once("AwaitLag", func() { k.Group("g1").AwaitLag(s, 0) })
}

func scaleScopes(s *scaling) {
	k := s.start()
	defer k.Close()
	s.each("Scope+Join+AwaitIdle+cleanup", func(int) {
		t := &shortTest{TB: s}
		scope := k.Scope(t, fk.Topic("t", 1))
		scope.Join("g", fk.Member{Topics: []string{"t"}})
		scope.AwaitIdle(t)
		for _, fn := range slices.Backward(t.cleanups) {
			fn()
		}
	})
}

func scaleInspection(s *scaling) {
	k := s.start()
	defer k.Close()
	for i := range s.n {
		s.ok(k.Topic(fmt.Sprint(i)).Create(1))
	}
	group := func(i int) *fk.Group { return k.Group(fmt.Sprint(i)) }
	s.each("SetCommitted", func(i int) { s.ok(group(i).SetCommitted(fmt.Sprint(i), map[int32]int64{0: 0})) })
	s.each("LagByPartition", func(i int) { group(i).LagByPartition() })
	s.each("Describe", func(i int) { _, err := k.Topic(fmt.Sprint(i)).Describe(); s.ok(err) })
	s.once("Topics+Groups", func() { k.Topics(); k.Groups() })
	s.once("Events", func() { k.Events(0, s.n) })
}

func scaleReplicas(s *scaling) {
	k := s.start(fk.Brokers(2), fk.Topic("t", s.n, fk.Replicas(2)))
	defer k.Close()
	t := k.Topic("t")
	follower := func(i int) *fk.ReplicaHandle { return t.Replica(int32(i), t.Followers(int32(i))[0]) }
	s.each("Stall", func(i int) { s.ok(follower(i).Stall()) })
	s.each("Resume+ISR", func(i int) { s.ok(follower(i).Resume()); t.ISR(int32(i)) })
	s.each("DropFromISR", func(i int) { s.ok(follower(i).DropFromISR()) })
	s.each("ElectUnclean", func(i int) { s.ok(follower(i).ElectUnclean()) })
	s.once("AddBroker+Remove", func() { b, err := k.AddBroker(); s.ok(err); s.ok(b.Remove()) })
}

func scaleTransactions(s *scaling) {
	k := s.start()
	defer k.Close()
	c := dialRaw(s, k, "c")
	for i := range s.n {
		c.transaction(fmt.Sprint(i))
	}
	s.each("AwaitState", func(i int) { k.Transaction(fmt.Sprint(i)).AwaitState(s, "Empty") })
	s.each("Fence", func(i int) { s.ok(k.Transaction(fmt.Sprint(i)).Fence()) })
	s.each("Expire", func(i int) { s.ok(k.Transaction(fmt.Sprint(i)).Expire()) })
}
