package docs

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// An example says how to run one documented test, and how to break it.
type example struct {
	page     string
	contains string // text that only this test of the page contains
	repeat   int    // how often it must pass as written; once by default

	before      func(f *fixture)                                            // sets up what the page describes in prose
	service     func(f *fixture, ctx context.Context, opts []kgo.Opt) error // of startWorker; consume by default
	onRunWorker func(f *fixture, ctx context.Context, opts []kgo.Opt) error
	options     []kgo.Opt                                   // of every worker
	process     func(f *fixture, r *kgo.Record) *kgo.Record // what a worker writes for a record

	broken []breakage
}

// A breakage breaks the subject of a test with a bug in the application, with a fault in the
// cluster, or, if the block has no application, with an edit.
type breakage struct {
	name          string
	bug           bug
	fault         func(k *fakekafka.Cluster)
	replace, with string
	want          string // a regular expression for the failure
}

var examples = []example{
	{
		page: "rebalances.md", contains: "startWorker", repeat: 5,
		before: func(f *fixture) { f.start(f.t, fakekafka.Topic("orders", 2)) },
		broken: []breakage{{name: "no eviction", replace: `g.Member("worker-1").Evict()`, want: `wanted a stable group of 1 member`}},
	},
	{
		page: "rebalances.md", contains: "LeaveTogether", repeat: 3,
		before: func(f *fixture) { f.start(f.t, fakekafka.Topic("orders", 6)) },
		onRunWorker: func(f *fixture, ctx context.Context, opts []kgo.Opt) error {
			var members sync.WaitGroup
			for range 3 {
				members.Go(func() { _ = f.consume(ctx, slices.Concat(opts, []kgo.Opt{kgo.Balancers(kgo.RangeBalancer())})) })
			}
			members.Wait()
			return nil
		},
		broken: []breakage{{name: "no stop", replace: "a.Stop()", with: "_ = a", want: `wanted a stable group of 3 members`}},
	},
	{
		page: "groups.md", contains: "RequireSafeCommits",
		before: func(f *fixture) { f.billing(4, "worker-1", "worker-2") },
		broken: []breakage{
			{name: "no commit", bug: noCommit, want: `wanted a lag of at most 0; .* got: a lag of 1`},
			{name: "commits too far", bug: commitsTooFar, want: `wanted only safe commits; .* beyond the log end`},
		},
	},
	{
		page: "rebalances.md", contains: "assignors.Predict",
		broken: []breakage{{name: "an assignor that is not sticky",
			replace: "NewCooperativeSticky(), before", with: "NewRoundRobin(), before", want: `does not contain`}},
	},
	{
		page: "clients.md", contains: "ServerSideBalancer",
		before: func(f *fixture) { f.billing(1) },
		broken: []breakage{{name: "round robin", replace: "kgo.ServerSideBalancer()",
			with: "kgo.ServerSideBalancer(), kgo.Balancers(kgo.RoundRobinBalancer())", want: `actual *: "classic"`}},
	},
	{
		page: "explore.md", contains: "explore.Promise",
		onRunWorker: func(f *fixture, ctx context.Context, opts []kgo.Opt) error {
			// A bubble skips waits, so it is fastest with franz-go's own intervals.
			return f.consume(ctx, append(opts, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.HeartbeatInterval(3*time.Second)))
		},
		process: func(_ *fixture, r *kgo.Record) *kgo.Record {
			return &kgo.Record{Topic: "out", Key: r.Key, Value: r.Value}
		},
		broken: []breakage{
			{name: "commits first", bug: commitsFirst, replace: "Test:", with: "MaxFailures: 1, Test:", // the first failure suffices
				want: `(?s)FAILURE: worker crashed after its 1st OffsetCommit \(g\).*breaks the promise at-least-once`},
			{name: "ignores a failed write", bug: ignoresErrors, replace: "Test:", with: "MaxFailures: 1, Test:",
				want: `rejected with INVALID_RECORD`},
		},
	},
	{
		page: "faults.md", contains: "EvictAll",
		before: func(f *fixture) { f.billing(1, "worker-1") },
		broken: []breakage{{name: "later fetches are dropped", fault: dropFetchesAfterEviction, want: `wanted every evicted fetch session reopened; .* has not replaced`}},
	},
	{
		page: "incidents.md", contains: "follower.Stall",
		broken: []breakage{{name: "the follower keeps up", replace: "follower.Stall()",
			want: `should have 2 item\(s\), but has 3`}},
	},
	{
		page: "processes.md", contains: "app.Restart",
		before: func(f *fixture) {
			f.billing(1)
			f.k.Topic("orders").Produce(slices.Repeat([]fakekafka.Record{fakekafka.V("order")}, 10)...)
		},
		onRunWorker: func(f *fixture, ctx context.Context, opts []kgo.Opt) error {
			if _, restarted := f.g.Committed("orders", 0); restarted && f.bug == noRestart {
				return errors.New("a lock file is left from the crash")
			}
			return f.consume(ctx, opts)
		},
		broken: []breakage{{name: "cannot restart", bug: noRestart, want: `wanted a lag of at most 0; .* got: a lag of 1`}},
	},
	zombie(),
	zombie(kgo.ServerSideBalancer()),
	{
		page: "records.md", contains: "RequireNoMore",
		before: func(f *fixture) {
			f.billing(1, "worker-1")
			f.k.Topic("orders").Produce(fakekafka.KV("ada", "o-1"), fakekafka.KV("bob", "o-2"))
		},
		process: receipt,
		broken: []breakage{
			{name: "wrong status", bug: wrongStatus, want: `wanted topic receipts to hold, in any order`},
			{name: "duplicates", bug: producesTwice, want: `wanted no more records in topic receipts; got 2`},
		},
	},
	{
		page: "records.md", contains: ".Decode(",
		before: func(f *fixture) {
			f.billing(1, "worker-1")
			f.k.Topic("orders").Produce(fakekafka.V("o-1"))
		},
		process: func(f *fixture, r *kgo.Record) *kgo.Record { return withSchemaID(1, receipt(f, r)) },
		broken:  []breakage{{name: "wrong status", bug: wrongStatus, want: `wanted topic receipts to hold, in order`}},
	},
	{
		page: "schema-registry.md", contains: "JSONSubset",
		broken: []breakage{{name: "wrong status", bug: wrongStatus, want: `\$.status: want "PAID", got "DECLINED"`}},
	},
	{
		page: "schema-registry.md", contains: "registry.Fail",
		broken: []breakage{{name: "skips the order", bug: skipsOnError, want: `wanted .*topic receipts`}},
	},
	{
		page: "share-groups.md", contains: "AwaitArchived",
		service: (*fixture).consumeJobs,
		broken:  []breakage{{name: "accepts poison", bug: acceptsPoison, want: `archived; got: offset 1 is acknowledged`}},
	},
	{
		page: "faults.md", contains: `g.Member("worker-2").Pause`,
		before: func(f *fixture) { f.billing(4, "worker-1", "worker-2") },
		broken: []breakage{{name: "the survivor does not rejoin", fault: dropJoinsAfterPause, want: `wanted a stable group of 1 member; .* got: PreparingRebalance`}},
	},
	{
		page: "faults.md", contains: "KAFKA_INSTANCE_ID=pod-1",
		before: func(f *fixture) { f.billing(1) },
		broken: []breakage{{name: "no instance ID", bug: noInstanceID, want: `wanted orders-0 owned by new`}},
	},
	{
		page: "faults.md", contains: "g.Hold(fakekafka.Commit)",
		before: func(f *fixture) { f.billing(1, "worker-1") },
		broken: []breakage{{name: "no commit", bug: noCommit, want: `Hold\(Commit\); .* got: nothing is blocked`}},
	},
	{
		page: "faults.md", contains: "RefuseRevoke",
		before: func(f *fixture) { f.billing(4) },
		broken: []breakage{{name: "never revokes", replace: "RefuseRevoke(false)", with: "RefuseRevoke(true)", want: `with orders 2 3; .* got: nothing`}},
	},
	{
		page: "faults.md", contains: "txn.Fence",
		before: func(f *fixture) {
			f.billing(1)
			cl := f.client(kgo.TransactionalID("billing-1"))
			require.NoError(f.t, cl.BeginTransaction())
			write := func(cl *kgo.Client) {
				require.NoError(f.t, cl.ProduceSync(f.t.Context(), &kgo.Record{Topic: "receipts"}).FirstErr())
			}
			write(cl)
			if f.bug == noTransaction {
				write(f.client())
			}
		},
		broken: []breakage{{name: "writes outside the transaction", bug: noTransaction, want: `wanted no more records in topic receipts; got 1`}},
	},
	{
		page: "storage.md", contains: "first.Close",
		broken: []breakage{{name: "the data is lost", replace: "first.Close()",
			with: `first.Topic("orders").DeleteRecords(0, 1); first.Close()`, want: `wanted topic orders to hold`}},
	},
	{
		page: "groups.md", contains: "first.Crash",
		broken: []breakage{{name: "no commit", bug: noCommit, want: `wanted a lag of at most 0; .* got: a lag of 4`}},
	},
	{
		page: "time.md", contains: "TestQuietHour",
		broken: []breakage{{name: "the client joins another group", replace: `kgo.ConsumerGroup("billing")`, with: `kgo.ConsumerGroup("audit")`, want: `group billing: wanted`}},
	},
	{
		page: "web-page.md", contains: "web.Listen",
		before: func(f *fixture) { f.billing(1) },
		broken: []breakage{{name: "the port is taken", replace: `"127.0.0.1:0"`, with: "k.Bootstrap()", want: `bind: `}},
	},
}

// zombie is repeated, because its page promises a rejection in every run.
func zombie(options ...kgo.Opt) example {
	return example{
		page: "rebalances.md", contains: "UnknownMemberID", repeat: 30, options: options,
		before: func(f *fixture) { f.billing(1, "worker-1") },
		broken: []breakage{{name: "no eviction", replace: `g.Member("worker-1").Evict()`, want: `actual *: 0\b`}},
	}
}

// dropFetchesAfterEviction drops every fetch that arrives once a session has been evicted.
func dropFetchesAfterEviction(k *fakekafka.Cluster) {
	k.On(fakekafka.Fetch).Optional().When(func(*fakekafka.Call) bool {
		return k.FetchSessions().Stats().ForcedEvictions > 0
	}).Drop()
}

// dropJoinsAfterPause drops every JoinGroup request that arrives while a client is paused.
func dropJoinsAfterPause(k *fakekafka.Cluster) {
	k.On(fakekafka.JoinGroup).When(func(*fakekafka.Call) bool { return len(k.PausedClients()) > 0 }).Drop()
}
