//go:build long

package search

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

const takeAtFirstSave = "take-partitions:worker/External/save#1"

// saver stands for a database to which workers save their records.
type saver struct{ saved [4]atomic.Bool }

func (s *saver) save(p *fakekafka.Process, value []byte) error {
	return p.Step("save", func() error {
		s.saved[value[0]-'0'].Store(true)
		return nil
	})
}

// saving requires that a worker saves four records, which are spread over the partitions. The test
// then calls each check.
func saving(partitions int, newWorker func(*saver) worker, checks ...func(testing.TB, *fakekafka.Cluster)) explore.Scenario {
	return explore.Scenario{
		Options:  []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("in", partitions)},
		CoreOnly: true,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			s := new(saver)
			for i := range s.saved {
				k.Topic("in").Produce(fakekafka.V(fmt.Sprint(i)).On(int32(i % partitions)))
			}
			k.Go("worker", newWorker(s))
			k.Group("g").AwaitLag(t, 0)
			for i := range s.saved {
				require.True(t, s.saved[i].Load(), "a record was not saved")
			}
			for _, check := range checks {
				check(t, k)
			}
		},
	}
}

// onlyTakePartitions leaves the default faults as they are, but filters out all but TakePartitions and
// the two that it depends on.
func onlyTakePartitions(s explore.Scenario) explore.Scenario {
	s.Filter = func(f explore.Fault) bool {
		return slices.Contains([]explore.Kind{explore.TakePartitions, explore.Rebalance, explore.Evict}, f.Kind)
	}
	return s
}

// franzSaver drops the records that it polled before a revocation. With the bug, it still commits them.
func franzSaver(bug bool, opts ...kgo.Opt) func(*saver) worker {
	return func(s *saver) worker {
		return func(ctx context.Context, p *fakekafka.Process) error {
			var revocations [4]atomic.Int32 // by partition
			onRevoked := kgo.OnPartitionsRevoked(func(_ context.Context, _ *kgo.Client, revoked map[string][]int32) {
				for _, partition := range revoked["in"] {
					revocations[partition].Add(1)
				}
			})
			ignoreLoss := kgo.OnPartitionsLost(func(context.Context, *kgo.Client, map[string][]int32) {})
			cl, err := kgo.NewClient(slices.Concat(kgotest.Opts(p, p.Name()), opts,
				[]kgo.Opt{kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.DisableAutoCommit(), onRevoked, ignoreLoss, wholeFirstFetch})...)
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				records := cl.PollFetches(ctx).Records()
				time.Sleep(100 * time.Millisecond) // decoding
				var before [4]int32
				for i := range before {
					before[i] = revocations[i].Load()
				}
				var done []*kgo.Record
				for _, r := range records {
					if revocations[r.Partition].Load() == before[r.Partition] {
						if err := s.save(p, r.Value); err != nil {
							return err
						}
					} else if !bug {
						continue
					}
					done = append(done, r)
				}
				time.Sleep(2 * time.Second) // the rebalance ends, so the commit has its generation
				if err := cl.CommitRecords(ctx, done...); err != nil {
					return err
				}
			}
			return nil
		}
	}
}

// kafkaGoSaver is the ordinary loop of kafka-go.
func kafkaGoSaver(balancer kafka.GroupBalancer) func(*saver) worker {
	return func(s *saver) worker {
		return func(ctx context.Context, p *fakekafka.Process) error {
			config := kafka.ReaderConfig{GroupID: "g", Topic: "in", GroupBalancers: []kafka.GroupBalancer{balancer}}
			kafkagotest.ConfigureReader(p, p.Name(), &config)
			reader := kafka.NewReader(config)
			defer reader.Close()
			for {
				m, err := reader.FetchMessage(ctx)
				if err == nil {
					err = s.save(p, m.Value)
				}
				if err == nil {
					err = reader.CommitMessages(ctx, m)
				}
				if ctx.Err() != nil {
					return nil
				} else if err != nil {
					return err
				}
			}
		}
	}
}

type saramaSaves struct {
	s *saver
	p *fakekafka.Process
}

func (saramaSaves) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaSaves) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h saramaSaves) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if err := h.s.save(h.p, m.Value); err != nil {
			return err
		}
		session.MarkMessage(m, "")
	}
	return nil
}

func saramaSaver(strategy func() sarama.BalanceStrategy) func(*saver) worker {
	return func(s *saver) worker {
		return func(ctx context.Context, p *fakekafka.Process) error {
			config := sarama.NewConfig()
			config.Consumer.Offsets.Initial = sarama.OffsetOldest
			config.Consumer.Group.Rebalance.GroupStrategies = []sarama.BalanceStrategy{strategy()}
			group, err := sarama.NewConsumerGroup(saramatest.Configure(p, p.Name(), config), "g", config)
			if err != nil {
				return err
			}
			defer group.Close()
			for ctx.Err() == nil && err == nil {
				err = group.Consume(ctx, []string{"in"}, saramaSaves{s, p})
			}
			return err
		}
	}
}

func TestTakePartitionsFindsACommitOfDroppedRecords(t *testing.T) {
	for name, opts := range map[string][]kgo.Opt{
		"cooperative": nil,
		"eager":       {kgo.Balancers(kgo.RangeBalancer())},
		"KIP-848":     {kgo.ServerSideBalancer()},
		"static":      {kgo.InstanceID("a")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			buggy := saving(2, franzSaver(true, opts...))
			buggy.Faults = []explore.Kind{explore.TakePartitions}
			r := explore.Search(t, buggy)
			require.Len(t, r.Failures, 1, r)
			require.Equal(t, takeAtFirstSave, r.Failures[0].Schedule.String())
			require.True(t, r.Failures[0].Confirmed)
			require.Contains(t, r.String(), "FAILURE: another member joined at worker's 1st call (save) to take partitions away")
			require.Regexp(t, `\(explore\) +took in-[01]\n`, r.Failures[0].Timeline)

			explore.Replay(t, saving(2, franzSaver(false, opts...)), takeAtFirstSave)
		})
	}
}

func TestDefaultCoreTakesPartitionsFromALoneCooperativeMember(t *testing.T) {
	t.Parallel()
	s := onlyTakePartitions(saving(2, franzSaver(true)))
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1, r)
	require.Equal(t, takeAtFirstSave, r.Failures[0].Schedule.String())
	require.Empty(t, r.Failures[0].Similar)
}

// The test is not parallel, because sarama shares channels between bubbles.
func TestTakePartitionsWorksWithEachStandardStrategy(t *testing.T) {
	for name, c := range map[string]struct {
		worker     func(*saver) worker
		partitions []int
	}{
		"franz-go range":      {franzSaver(false, kgo.Balancers(kgo.RangeBalancer())), []int{1}},
		"franz-go roundrobin": {franzSaver(false, kgo.Balancers(kgo.RoundRobinBalancer())), []int{1, 2}},
		"franz-go sticky":     {franzSaver(false, kgo.Balancers(kgo.StickyBalancer())), []int{2}},
		"kafka-go range":      {kafkaGoSaver(kafka.RangeGroupBalancer{}), []int{1, 2}},
		"kafka-go roundrobin": {kafkaGoSaver(kafka.RoundRobinGroupBalancer{}), []int{1, 2}},
		"kafka-go rack":       {kafkaGoSaver(kafka.RackAffinityGroupBalancer{Rack: "a"}), []int{2}},
		"sarama range":        {saramaSaver(sarama.NewBalanceStrategyRange), []int{1, 2}},
		"sarama roundrobin":   {saramaSaver(sarama.NewBalanceStrategyRoundRobin), []int{1, 2}},
		"sarama sticky":       {saramaSaver(sarama.NewBalanceStrategySticky), []int{2}},
		"sarama cooperative":  {saramaSaver(sarama.NewBalanceStrategyCooperativeSticky), []int{2}},
	} {
		for _, n := range c.partitions {
			t.Run(fmt.Sprint(name, " ", n), func(t *testing.T) { explore.Replay(t, saving(n, c.worker), takeAtFirstSave) })
		}
	}
}

func TestTakePartitionsOverTCPWithLoginsAndADataDirectory(t *testing.T) {
	t.Parallel()
	s := relay(correct)
	s.Options = []fakekafka.Option{
		fakekafka.Topic("in", 2), fakekafka.Topic("out", 1), fakekafka.TLS(nil), fakekafka.User("u", "p"), fakekafka.DataDir(t.TempDir()),
	}
	explore.Replay(t, s, "take-partitions:worker/Produce/out#1")
}

// A test that stops its application ends the fault, and finds the group empty.
func TestTakePartitionsEndsWithTheApplication(t *testing.T) {
	t.Parallel()
	s := saving(2, nil)
	s.Faults = []explore.Kind{explore.TakePartitions}
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(fakekafka.V("0"))
		app := k.Go("worker", franzSaver(false, kgo.HeartbeatInterval(5*time.Second), kgo.SessionTimeout(time.Minute))(new(saver)))
		time.Sleep(300 * time.Millisecond) // after the save, and before the first heartbeat
		app.Stop()
		require.Empty(t, k.Group("g").State().Members)
	}
	r := explore.Search(t, s)
	require.Contains(t, r.String(), "\nnot covered: take-partitions in group g, because the process or the test ended before a partition moved")
	require.Equal(t, []int{0, 0, 1}, []int{r.Passed, r.Failed, len(r.NotFired)}, r)
}

func TestTakePartitionsDuringATransaction(t *testing.T) {
	t.Parallel()
	s := relay(transactionalRelay, fakekafka.InMemoryNetwork())
	s.Options[1], s.Promises[0].Guarantee = fakekafka.Topic("in", 2), explore.ExactlyOnce
	explore.Replay(t, s, "take-partitions:worker/Produce/out#1")
}

// The process has two members in one group and one in another. The leader of the first is the test's.
func TestTakePartitionsReachesEachGroupOfAProcessInAScope(t *testing.T) {
	t.Parallel()
	var reached []bool
	explore.Replay(t, explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork()},
		Test: func(t testing.TB, root *fakekafka.Cluster) {
			k := root.Scope(t)
			k.Topic("in").Create(8)
			k.Join("g", fakekafka.Member{Topics: []string{"in"}, Assignors: []string{"cooperative-sticky"}})
			k.Group("g").AwaitStable(t, 1)
			start, saved := make(chan struct{}), make(chan struct{})
			k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
				for _, group := range []string{"g", "g", "h"} {
					cl, err := kgo.NewClient(append(kgotest.Opts(p, p.Name()), kgo.ConsumerGroup(k.Name(group)), kgo.ConsumeTopics(k.Name("in")))...)
					if err != nil {
						return err
					}
					defer cl.Close()
				}
				<-start
				err := p.Step("save", func() error { return nil })
				close(saved)
				<-ctx.Done()
				return err
			})
			k.Group("g").AwaitStable(t, 3)
			k.Group("h").AwaitStable(t, 1)
			time.Sleep(time.Second) // the second round of a cooperative rebalance
			close(start)
			<-saved
			k.Group("g").AwaitStable(t, 3)
			k.Group("h").AwaitStable(t, 1)
			reached = []bool{hadGuest(k, "g"), hadGuest(k, "h")}
		},
	}, takeAtFirstSave)
	require.Equal(t, []bool{true, true}, reached)
}

func TestChecksOfCommitsFailOnlyIfTakePartitionsIsListed(t *testing.T) {
	t.Parallel()
	s := saving(1, kafkaGoSaver(kafka.RangeGroupBalancer{}), func(t testing.TB, k *fakekafka.Cluster) {
		k.Group("g").RequireSafeCommits(t)
		require.Empty(t, k.Group("g").UnsafeCommits())
	})
	explore.Replay(t, s, takeAtFirstSave)

	s.Faults = []explore.Kind{explore.TakePartitions}
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1, r)
	require.Contains(t, r.Failures[0].Message, "wanted only safe commits")
}

// Each check is wrong on purpose in the run with the fault.
func TestChecksOfOwnersFailOnlyIfTakePartitionsIsListed(t *testing.T) {
	t.Parallel()
	wrong := fakekafka.Assignment{"worker": {"in": {0}}}
	for name, check := range map[string]func(testing.TB, *fakekafka.Group){
		"AwaitAssignment":   func(t testing.TB, g *fakekafka.Group) { g.AwaitAssignment(t, wrong) },
		"RequireAssignment": func(t testing.TB, g *fakekafka.Group) { g.RequireAssignment(t, wrong) },
		"AwaitOwner":        func(t testing.TB, g *fakekafka.Group) { g.AwaitOwner(t, "other", 0, "worker") },
		"RequireOwner":      func(t testing.TB, g *fakekafka.Group) { g.RequireOwner(t, "other", 0, "worker") },
		"RequireBalanced": func(t testing.TB, g *fakekafka.Group) {
			g.Member("worker").Pause()
			g.Member("worker").Evict()
			g.RequireBalanced(t)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := saving(2, franzSaver(false), func(t testing.TB, k *fakekafka.Cluster) {
				if hadGuest(k, "g") {
					check(t, k.Group("g"))
				}
			})
			s.Options = append(s.Options, fakekafka.WaitLimit(10*time.Second))
			explore.Replay(t, s, takeAtFirstSave)
			s.Faults = []explore.Kind{explore.TakePartitions}
			require.Len(t, explore.Search(t, s).Failures, 1)
		})
	}
}

// hadGuest reads the history that failures print, because Group.History may hide guests.
func hadGuest(k *fakekafka.Cluster, group string) bool {
	events := core.Of(k).Embedded().Journal.HistoryAround(k.Name(group))
	return slices.ContainsFunc(events, func(e fakekafka.Event) bool { return e.ClientID == "(explore)" })
}

func TestTestDoesNotSeeTheMemberThatTakesPartitions(t *testing.T) {
	t.Parallel()
	s := saving(2, franzSaver(false), func(t testing.TB, k *fakekafka.Cluster) {
		require.Equal(t, fakekafka.Assignment{"worker": {"in": {0, 1}}}, k.Group("g").Assignment())
		require.Zero(t, k.Requests(fakekafka.LeaveGroup).Count())
	})
	test := s.Test
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.On(fakekafka.AnyAPI).Observe(func(c *fakekafka.Call) { assert.Equal(t, "worker", c.Client) })
		test(t, k)
	}
	explore.Replay(t, s, takeAtFirstSave)
}

// require.Eventually returns while the other member has a partition. The test then reads the group.
func TestPollingTestDoesNotSeeTheMemberThatTakesPartitions(t *testing.T) {
	t.Parallel()
	both := map[string][]int32{"in": {0, 1}}
	for name, check := range map[string]func(testing.TB, *fakekafka.Group){
		"State": func(t testing.TB, g *fakekafka.Group) { require.Len(t, g.State().Members, 1) },
		"Assignment": func(t testing.TB, g *fakekafka.Group) {
			require.Equal(t, fakekafka.Assignment{"worker": both}, g.Assignment())
		},
		"Owner": func(t testing.TB, g *fakekafka.Group) {
			for _, p := range both["in"] {
				owner, _ := g.Owner("in", p)
				require.Equal(t, "worker", owner)
			}
		},
		"Member": func(t testing.TB, g *fakekafka.Group) {
			m, err := g.Member("worker").State()
			require.NoError(t, err)
			require.Equal(t, both, m.Owned)
		},
		"Moved":         func(t testing.TB, g *fakekafka.Group) { require.Empty(t, g.Moved()) },
		"Interruptions": func(t testing.TB, g *fakekafka.Group) { require.Empty(t, g.Interruptions()) },
	} {
		t.Run(name, func(t *testing.T) {
			s := saving(2, nil)
			s.Test = func(t testing.TB, k *fakekafka.Cluster) {
				db := new(saver)
				k.Topic("in").Produce(fakekafka.V("0"))
				k.Go("worker", franzSaver(false)(db))
				require.Eventually(t, db.saved[0].Load, time.Minute, 10*time.Millisecond)
				check(t, k.Group("g"))
			}
			explore.Replay(t, s, takeAtFirstSave)
			s.Faults = []explore.Kind{explore.TakePartitions}
			require.Len(t, explore.Search(t, s).Failures, 1)
		})
	}
}

// The group cannot finish its rebalance while this worker saves, so its reads must not wait for that.
func TestWorkerReadsItsGroupWhilePartitionsAreTaken(t *testing.T) {
	t.Parallel()
	var states []string
	s := saving(2, nil)
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(fakekafka.V("0"))
		k.Go("worker", batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
			defer cl.AllowRebalance()
			err := p.Step("save", func() error {
				states = append(states, k.Group("g").State().State)
				return nil
			})
			return errors.Join(err, cl.CommitRecords(ctx, records...))
		}, kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll()))
		k.Group("g").AwaitLag(t, 0)
	}
	explore.Replay(t, s, takeAtFirstSave)
	require.Contains(t, states, "PreparingRebalance")
}

// sharing has a standard name, but assigns every partition to every member.
type sharing struct{ kafka.RangeGroupBalancer }

func (s sharing) AssignGroups(members []kafka.GroupMember, partitions []kafka.Partition) kafka.GroupMemberAssignments {
	all := kafka.GroupMemberAssignments{}
	for _, m := range members {
		maps.Copy(all, s.RangeGroupBalancer.AssignGroups([]kafka.GroupMember{m}, partitions))
	}
	return all
}

func TestChecksOfRebalancesFailOnlyIfTakePartitionsIsListed(t *testing.T) {
	t.Parallel()
	// With a third member, roundrobin moves more of four partitions than it must.
	requireSticky := func(t testing.TB, k *fakekafka.Cluster) {
		if !hadGuest(k, "g") {
			return
		}
		for i, name := range []string{"a", "b"} {
			k.Join("g", fakekafka.Member{ClientID: name, Topics: []string{"in"}, Assignors: []string{"roundrobin"}})
			k.Group("g").AwaitStable(t, i+2)
		}
		k.Group("g").RequireSticky(t)
	}
	for message, s := range map[string]explore.Scenario{
		"to leave a member that stayed": saving(4, franzSaver(false, kgo.Balancers(kgo.RoundRobinBalancer())), requireSticky),
		"wanted never two owners": saving(2, kafkaGoSaver(sharing{}), func(t testing.TB, k *fakekafka.Cluster) {
			k.Group("g").RequireNoDoubleOwner(t)
		}),
		"Should be empty": saving(2, kafkaGoSaver(sharing{}), func(t testing.TB, k *fakekafka.Cluster) {
			require.Empty(t, k.Group("g").DoubleOwners())
		}),
	} {
		t.Run(message, func(t *testing.T) {
			explore.Replay(t, s, takeAtFirstSave)
			s.Faults = []explore.Kind{explore.TakePartitions}
			r := explore.Search(t, s)
			require.Len(t, r.Failures, 1, r)
			require.Contains(t, r.Failures[0].Message, message)
		})
	}
}

// The worker blocks the rebalance for longer than each limit of the fault.
func TestTimelineShowsTheLimitsOfTakePartitions(t *testing.T) {
	t.Parallel()
	s := saving(2, nil)
	s.Faults = []explore.Kind{explore.TakePartitions}
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(fakekafka.V("0"))
		k.Go("worker", batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
			defer cl.AllowRebalance()
			err := p.Step("save", func() error { return nil })
			if hadGuest(k, "g") && ctx.Err() == nil {
				time.Sleep(55 * time.Second)
			}
			return errors.Join(err, cl.CommitRecords(ctx, records...))
		}, kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll()))
		k.Group("g").AwaitLag(t, 0)
		require.False(t, hadGuest(k, "g"))
	}
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1, r)
	require.Contains(t, r.Failures[0].Timeline, "stopped holding the side effects of worker")
	require.Contains(t, r.Failures[0].Timeline, "stopped waiting for group g")
}

// renamed is a strategy that only its own clients know.
type renamed struct{ kafka.RangeGroupBalancer }

func (renamed) ProtocolName() string { return "ours" }

// greedy has a standard name, but leaves all partitions with the worker.
type greedy struct{ kafka.RangeGroupBalancer }

func (g greedy) AssignGroups(members []kafka.GroupMember, partitions []kafka.Partition) kafka.GroupMemberAssignments {
	members = slices.DeleteFunc(members, func(m kafka.GroupMember) bool { return m.ID[0] != 'w' })
	return g.RangeGroupBalancer.AssignGroups(members, partitions)
}

func TestTakePartitionsSaysWhyItIsNotCovered(t *testing.T) {
	prepared := func(s explore.Scenario, prepare func(*fakekafka.Cluster)) explore.Scenario {
		test := s.Test
		s.Test = func(t testing.TB, k *fakekafka.Cluster) {
			prepare(k)
			test(t, k)
		}
		return s
	}
	expecting := prepared(saving(2, franzSaver(false)), func(k *fakekafka.Cluster) {
		time.AfterFunc(50*time.Millisecond, func() { k.Group("g").ExpectMembers(2) }) // before the first save
	})
	held := prepared(saving(2, franzSaver(false)), func(k *fakekafka.Cluster) {
		hold := k.On(fakekafka.JoinGroup).After(2).Optional().Hold()
		time.AfterFunc(time.Second, hold.Release)
	})
	full := saving(2, franzSaver(false))
	full.Options = append(full.Options, fakekafka.Config("group.max.size", "1"))
	for reason, c := range map[string]struct {
		scenario explore.Scenario
		notFired int
	}{
		`it uses the custom strategy "ours"`:                          {saving(2, kafkaGoSaver(renamed{})), 0},
		"no member has a second partition to give up":                 {saving(1, franzSaver(false)), 0},
		"ExpectMembers delays its next assignment":                    {expecting, 1},
		"its assignor moved no partition":                             {saving(2, kafkaGoSaver(greedy{})), 1},
		"it rejected another member: JoinGroup failed with GROUP_MAX": {full, 1},
		"the test held requests":                                      {held, 1},
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			c.scenario.Faults = []explore.Kind{explore.TakePartitions}
			r := explore.Search(t, c.scenario)
			require.Contains(t, r.String(), "\nnot covered: take-partitions in group g, because "+reason)
			require.Equal(t, []int{0, 0, c.notFired, 1 + c.notFired}, []int{r.Passed, r.Failed, len(r.NotFired), r.Runs}, r)
		})
	}
}

func TestTakePartitionsDoesNotCoverAShareGroup(t *testing.T) {
	t.Parallel()
	r := explore.Search(t, explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 2)},
		Faults:  []explore.Kind{explore.TakePartitions},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Group("g").SetConfig("share.auto.offset.reset", "earliest")
			k.Topic("in").Produce(fakekafka.V("1"))
			k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
				cl, err := kgo.NewClient(append(kgotest.Opts(p, p.Name()), kgo.ShareGroup("g"), kgo.ConsumeTopics("in"))...)
				if err != nil {
					return err
				}
				defer cl.Close()
				return cl.PollFetches(ctx).Err()
			}).AwaitExit(t)
		},
	})
	require.Contains(t, r.String(), "\nnot covered: take-partitions in group g, because it is a share group")
	require.Zero(t, r.Passed)
}
