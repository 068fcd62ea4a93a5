// Package fakekafka is an embedded, in-memory Kafka broker for Go tests.
//
// It serves the protocol of Apache Kafka 4.3.1 to any client. A test can also inspect and control
// the state that a real broker hides. cmd/fakekafka runs the same broker from the command line.
//
// # The names that most tests need
//
//   - Test a whole service: Run and Service in package servicetest.
//   - Start a cluster: [Start], [Topic], [Brokers], [Config], [WaitLimit].
//   - Share a cluster: [New], [Cluster.Scope], [Cluster.Name].
//   - Connect a client: [Cluster.Bootstrap].
//   - Run your service: [Cluster.Go], whose function connects to [Process.Bootstrap].
//   - Stop or crash it: [App.Stop], [App.Crash], [App.Restart].
//   - Describe a record: [KV], [V], [JSON], [JSONSubset], [Record.WithKey], [Record.HasHeader],
//     [Record.On].
//   - Expect several records: [InOrder], [AnyOrder], [PerKey], [AtLeastOnce].
//   - Write and check records: [Cluster.Topic], [TopicHandle.Produce], [TopicHandle.AwaitRecords],
//     [TopicHandle.AwaitMatches], [TopicHandle.RequireRecords], [TopicHandle.RequireNoMore],
//     [TopicHandle.ReadUncommitted].
//   - Check a group's progress: [Cluster.Group], [Group.AwaitFetching], [Group.AwaitLag],
//     [Group.RequireLag].
//   - Wait for all groups: [Cluster.AwaitIdle].
//   - Test a rebalance: [Group.Lockstep], [Group.LeaveTogether], [Group.AwaitStable],
//     [Group.RequireOwner], [Group.RequireLeft].
//   - Hang a consumer: [Group.Member], [MemberHandle.Pause], [MemberHandle.Resume].
//   - Skip a timeout: [Cluster.FastForward].
//   - Fail or block requests: [Cluster.On], [FaultRule.Times], [FaultRule.Fail], [FaultRule.Hold],
//     [Hold.Await], [Hold.Release].
//   - Stop a broker: [Cluster.Broker], [BrokerHandle.Stop], [BrokerHandle.Start].
//
// To inspect a group, [Group.State] returns a [GroupState] with a [MemberState] for each member, and
// [Group.History] returns each [Event]. The comments of these types list their fields.
//
// In the repository, docs/test-your-service.md is the guide, and docs/README.md lists all pages.
//
// # Start
//
//	k := fakekafka.Start(t, fakekafka.Topic("orders", 6), fakekafka.Topic("receipts", 1))
//	k.Go("worker-1", func(ctx context.Context, p *fakekafka.Process) error {
//		return runWorker(ctx, kgo.SeedBrokers(p.Bootstrap())) // the code under test
//	})
//
// An error that the worker returns fails the test. With [RestartOnError], [Cluster.Go] restarts the
// worker instead.
//
// [Start] closes the cluster when the test ends. Outside tests, use [New]. [Bubble] runs a test in
// virtual time, and [Cluster.Scope] lets tests share a cluster. On Linux, the build tag faketime
// runs all tests in virtual time; see docs/time.md.
//
// Some of the broker's waits are shorter than Kafka's by default. [KafkaTimings] restores them. The
// adapters kgotest, saramatest and kafkagotest, which are modules under clients/, connect a client
// and shorten its own timers.
//
// # Seed
//
//	k.Topic("orders").Produce(fakekafka.KV("ada", "o-1"), fakekafka.KV("bob", "o-2").On(3))
//
// # Wait
//
//	g := k.Group("billing")
//	g.Lockstep()        // before the workers start: holds their joins until AwaitStable
//	g.AwaitStable(t, 2) // both enter, and get the same assignment in every run
//	g.AwaitFetching(t)  // their callbacks have run, and new records will reach their owner
//	g.AwaitLag(t, 0)    // everything is committed
//
// An Await call waits for an event, and fails at its [WaitLimit]. A Require call checks the current
// state, and a getter such as [Group.State] returns it.
//
// # Inject faults
//
//	k.On(fakekafka.Produce).Topic("receipts").Times(2).Fail(fakekafka.NotLeaderOrFollower)
//	k.On(fakekafka.Produce).Times(1).LoseReply() // stored, but not acknowledged
//	g.Member("worker-2").Pause()                 // as if its process hung
//	k.FastForward(46 * time.Second)              // skips the session timeout
//	commit := g.Hold(fakekafka.Commit)           // blocks commits until commit.Release()
//	k.FetchSessions().EvictAll()
//	k.Broker(1).Restart()
//
// When such a call returns, later calls, reads and waits see its effect on the broker. It waits until
// each request that it has freed or ended is handled or waits for something else, but never for a
// client.
//
// An error in such a call also fails the test, so you need not check it. A rule that never acts
// fails the test too. [Cluster.Join] adds members that the test controls step by step.
//
// # Assert
//
//	g.AwaitOwner(t, "orders", 4, "worker-1")
//	g.RequireNoDoubleOwner(t) // at any time so far
//	g.RequireNothingSkipped(t)
//	g.RequireCommitted(t, "orders", 0, 41) // after the records 0 to 40
//	k.Topic("receipts").RequireRecords(t, fakekafka.PerKey(fakekafka.KV("ada", "paid o-1")))
//	k.AwaitIdle(t)
//	k.Topic("receipts").RequireNoMore(t)
//
// A failure shows the expected and the actual state, likely causes, and [Group.Timeline]:
//
//	group billing · classic protocol · range assignor
//	     t       epoch  member                what
//	   +0.031s   1      worker-2              assigned orders 3-5
//	   +0.031s   1      worker-1              assigned orders 0-2
//	   +45.031s  1      worker-2              expired: session timeout of 45s passed
//	   +45.031s  1                            rebalance: worker-2 expired
//
// t is broker time since the start, and a classic group's epoch is its generation. A failed test
// also logs its [Seed].
//
// # Stop or crash the application
//
//	app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
//		return runWorker(ctx, kgotest.Opts(p, "worker")...)
//	})
//	g.AwaitFetching(t)
//	app.Crash() // no flush, no commit, no LeaveGroup
//	app.Restart()
//	g.AwaitFetching(t)
//	app.Stop()                 // cancels ctx, and waits until the function returns
//	g.RequireLeft(t, "worker") // fails unless the worker asked to leave its group
//
// [Cluster.Exec] does the same for a child process. Package explore reruns such a test with a
// fault at each step. To find records that were committed before they were processed, call
// [Group.MarkHandled] in the handler, and [Group.RequireHandled] or [Group.RequireHandledOnce] at
// the end.
//
// # Waits with a context
//
// Most waits also have a form that takes a context and returns an error, for use outside a test or
// on another goroutine:
//
//	Type               Wait                Context form
//	App                AwaitExit           Exited
//	Cluster            AwaitIdle           Idle
//	FaultRule          AwaitCount          Counted
//	FetchSessions      AwaitReopened       Reopened
//	Group              AwaitStable         Stable
//	Group              AwaitAssignment     Assigned
//	Group              AwaitOwner          Owned
//	Group              AwaitBalanced       Balanced
//	Group              AwaitFetching       Fetching
//	Group              AwaitCommitted      CommittedAt
//	Group              AwaitLag            LagAtMost
//	Group              AwaitAcquired       DeliveredAs
//	Group              AwaitAcknowledged   DeliveredAs
//	Group              AwaitArchived       DeliveredAs
//	Group              AwaitDeliveryCount  DeliveryCountAtLeast
//	Hold               Await               Reached
//	RequestQuery       AwaitCount          Counted
//	ScriptedMember     AwaitOwned          Has
//	TopicHandle        AwaitRecords        Has
//	TopicHandle        AwaitCount          Take
//	TopicHandle        AwaitMatches        -
//	TransactionHandle  AwaitState          -
//
// # Pitfalls
//
//   - Give each worker its own client ID (kgo.ClientID; ReaderConfig.Dialer in kafka-go), or run it
//     with [Cluster.Go]. A shared default ID cannot identify a member.
//   - Close clients in t.Cleanup. Pauses, isolations and holds end before cleanups but after
//     deferred calls, so a deferred Close can block until the test times out.
//   - Create topics in Start. franz-go does not request their creation by default.
//   - With auto.offset.reset=latest, produce only after [Group.AwaitFetching].
//   - An evicted franz-go member gets kgo.ErrGroupSession from PollFetches, which stops a worker
//     that exits on any error. kafka-go rejoins after JoinGroupBackoff, 5 s by default.
//   - A classic member cannot learn of a rebalance before its first heartbeat. An adapter shortens
//     the interval. With many faults, kgo.RetryBackoffFn makes tests faster too.
//   - [Cluster.FastForward] moves only the brokers' clock; 46 s exceeds the default session
//     timeout of most clients. [Bubble] also moves the clients' clock.
//   - A failed call such as Pause fails the test that called Start. In subtests, use
//     [Cluster.Scope].
//   - Limit rules with Times, or remove them. Otherwise a retriable error can block franz-go's
//     ProduceSync even after its context ends, or delay Close by 45 s.
//   - [TopicHandle] reads only committed records, unless you use [TopicHandle.ReadUncommitted].
//     Transaction markers occupy offsets.
//   - Close never returns for a fenced static member of confluent-kafka-go before 2.15.1, even on
//     Apache Kafka. Leave such a consumer open after a fatal error.
package fakekafka
