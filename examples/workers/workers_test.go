package workers_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/examples/internal/searchtest"
	"github.com/fakekafka/fakekafka/examples/workers"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var buggy = []struct {
	name     string
	scenario explore.Scenario
}{
	{"CommitBeforeProduce", scenario(inBubble, 1, franz(workers.CommitBeforeProduce), atLeastOnce)},
	{"AutoCommitAsyncProduce", scenario(inBubble, 1, franz(workers.AutoCommitAsyncProduce), atLeastOnce)},
	{"ExitOnCommitError", scenario(inBubble, 1, franz(workers.ExitOnCommitError), atLeastOnce)},
	{"DeduplicateInMemory", scenario(inBubble, 1, franz(workers.DeduplicateInMemory), exactlyOnce)},
	{"NonIdempotentProducer", scenario(inBubble, 1, franz(workers.NonIdempotentProducer), atMostOnce)},
	{"OffsetsOutsideTransaction", scenario(inBubble, 1, franz(workers.OffsetsOutsideTransaction), exactlyOnce)},
	{"ReadUncommitted", scenario(inBubble, 1, transactional, archivedOnce)},
	{"CheckThenCharge", scenario(inBubble, 2, franzWithTable(workers.CheckThenCharge), storedOnce)},
	{"MarkBeforeProduce", scenario(inBubble, 1, franzWithTable(workers.MarkBeforeProduce), atLeastOnce)},
	{"KafkaGoReadMessage", awaitOutput(with(inBubble, fakekafka.WaitLimit(30*time.Second)), kafkaGo(workers.KafkaGoReadMessage))},
	{"KafkaGoSkipOnError", scenario(inBubble, 1, kafkaGo(workers.KafkaGoSkipOnError), atLeastOnce)},
	{"SaramaMarkFirst", scenario(overTCP, 1, sarama(workers.SaramaConnect.MarkFirst), atLeastOnce)},
	{"SaramaDeferredMark", scenario(overTCP, 1, sarama(workers.SaramaConnect.DeferredMark), atLeastOnce)},
	{"SaramaConsumeOnce", scenario(with(overTCP, fakekafka.WaitLimit(4*time.Second)), 1, sarama(workers.SaramaConnect.ConsumeOnce), atLeastOnce)},
}

func TestBuggyWorkers(t *testing.T) {
	for i, w := range buggy {
		t.Run(w.name, func(t *testing.T) {
			if i > 0 { // the package comment tells readers to run the first one
				long.Only(t)
			}
			t.Parallel()
			requireFound(t, w.scenario)
		})
	}
}

// requireFound searches until the first confirmed failure.
func requireFound(t *testing.T, s explore.Scenario) explore.Failure {
	s.MaxFailures, s.MaxTime = 1, time.Hour
	report := explore.Search(t, s)
	t.Log(report)
	i := slices.IndexFunc(report.Failures, func(f explore.Failure) bool { return f.Confirmed && len(f.Schedule) > 0 })
	require.GreaterOrEqual(t, i, 0, "the search did not find the bug")
	return report.Failures[i]
}

func TestCorrectWorkers(t *testing.T) {
	threeBrokers := with(inBubble, fakekafka.Brokers(3))
	for name, s := range map[string]explore.Scenario{
		"ProduceThenCommit":         scenario(inBubble, 1, franz(workers.ProduceThenCommit), atLeastOnce),
		"ProduceThenCommitOverTCP":  promised(overTCP, 2, franz(workers.ProduceThenCommit)),
		"Transactional":             scenario(inBubble, 1, transactional, exactlyOnce),
		"TransactionalTwoInstances": scenario(threeBrokers, 2, transactional, exactlyOnce),
		"ChargeWithUniqueKey":       scenario(threeBrokers, 2, franzWithTable(workers.ChargeWithUniqueKey), storedOnce),
		"KafkaGoFetchThenCommit":    scenario(inBubble, 1, kafkaGo(workers.KafkaGoFetchThenCommit), atLeastOnce),
		"SaramaSendThenMark":        scenario(overTCP, 1, sarama(workers.SaramaConnect.SendThenMark), atLeastOnce),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s.Parallel = 4
			searchtest.RequireCorrect(t, s)
		})
	}
}

// These schedules leave a timeout behind that the search has to skip.
func TestLeftoversDoNotFailCorrectWorkers(t *testing.T) {
	opts := with(inBubble, fakekafka.WaitLimit(30*time.Second))
	t.Run("TransactionOpenAtStop", func(t *testing.T) {
		explore.Replay(t, scenario(with(opts, fakekafka.Brokers(3)), 2, transactional, exactlyOnce),
			"evict:worker-1/Fetch/in#1,delay:worker-1/TxnOffsetCommit/g#1")
	})
	t.Run("MemberReloadedFromTheLog", func(t *testing.T) {
		explore.Replay(t, scenario(opts, 2, franz(workers.ProduceThenCommit), atLeastOnce),
			"crash-after:worker-1/Fetch/in#1,move-coordinator:worker-2/SyncGroup/g#2")
	})
}

func TestLagOutlastsAnEmptyGroup(t *testing.T) {
	explore.Replay(t, scenario(inBubble, 2, franz(workers.ProduceThenCommit), atLeastOnce),
		"crash-after:worker-1/InitProducerId#1,restart-broker:worker-1/SyncGroup/g#2")
}

// A search finds this order of events only by chance. With franz-go's default balancer it causes
// duplicates, on Apache Kafka too.
func TestTransactionalSurvivesEvictionDuringRejoin(t *testing.T) {
	k := fakekafka.Start(t, overTCP...)
	g, in := k.Group("g"), k.Topic("in")
	transactional(k, "worker-1", nil)
	in.Produce(orders[0], orders[3])
	g.AwaitLag(t, 0)

	rejoin := k.On(fakekafka.JoinGroup).From("worker-1").Times(1).Hold()
	successor := transactional(k, "worker-2", nil)
	rejoin.Await(t)
	require.NoError(t, g.Member("worker-1").Evict())
	in.Produce(orders[1], orders[4])
	g.AwaitLag(t, 0)
	successor.Stop()

	rejoin.Release()
	in.Produce(orders[2], orders[5])
	g.AwaitLag(t, 0)
	exactlyOnce(t, k, nil)
}
