package workers_test

import (
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/examples/workers"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

var full = flag.Bool("full", false, "search every worker with every fault, which takes minutes")

// buggy lists each worker with the kinds of fault that its bug needs.
var buggy = []struct {
	name     string
	scenario explore.Scenario
	needs    []explore.Kind
}{
	{"CommitBeforeProduce", scenario(inBubble, 1, franz(workers.CommitBeforeProduce), atLeastOnce), kinds(explore.CrashAfter)},
	{"AutoCommitAsyncProduce", scenario(inBubble, 1, franz(workers.AutoCommitAsyncProduce), atLeastOnce), kinds(explore.Delay, explore.CrashAfter)},
	{"ExitOnCommitError", scenario(inBubble, 1, franz(workers.ExitOnCommitError), atLeastOnce), kinds(explore.Evict)},
	{"DeduplicateInMemory", scenario(inBubble, 1, franz(workers.DeduplicateInMemory), exactlyOnce), kinds(explore.CrashAfter)},
	{"NonIdempotentProducer", scenario(inBubble, 1, franz(workers.NonIdempotentProducer), atMostOnce), kinds(explore.LoseResponse)},
	{"OffsetsOutsideTransaction", scenario(inBubble, 1, franz(workers.OffsetsOutsideTransaction), exactlyOnce), kinds(explore.CrashAfter)},
	{"ReadUncommitted", scenario(inBubble, 1, transactional, archivedOnce), kinds(explore.CrashAfter)},
	{"CheckThenCharge", scenario(inBubble, 2, franzWithTable(workers.CheckThenCharge), storedOnce), kinds(explore.Zombie)},
	{"MarkBeforeProduce", scenario(inBubble, 1, franzWithTable(workers.MarkBeforeProduce), atLeastOnce), kinds(explore.CrashBefore)},
	{"KafkaGoReadMessage", awaitOutput(with(inBubble, fakekafka.WaitLimit(30*time.Second)), kafkaGo(workers.KafkaGoReadMessage)), kinds(explore.CrashAfter)},
	{"KafkaGoSkipOnError", scenario(inBubble, 1, kafkaGo(workers.KafkaGoSkipOnError), atLeastOnce), kinds(explore.RetriableError)},
	{"SaramaMarkFirst", scenario(overTCP, 1, sarama(workers.SaramaConnect.MarkFirst), atLeastOnce), kinds(explore.CrashAfter)},
	{"SaramaDeferredMark", scenario(overTCP, 1, sarama(workers.SaramaConnect.DeferredMark), atLeastOnce), kinds(explore.RetriableError)},
	{"SaramaConsumeOnce", scenario(with(overTCP, fakekafka.WaitLimit(4*time.Second)), 1, sarama(workers.SaramaConnect.ConsumeOnce), atLeastOnce), kinds(explore.Evict)},
}

func kinds(k ...explore.Kind) []explore.Kind { return k }

func TestBuggyWorkers(t *testing.T) {
	for _, w := range buggy {
		t.Run(w.name, func(t *testing.T) {
			t.Parallel()
			requireFound(t, w.scenario, w.needs...)
		})
	}
}

// requireFound searches until the first confirmed failure. With -full the search gets no hint.
// Otherwise it tries only the kinds that the bug needs, to save time.
func requireFound(t *testing.T, s explore.Scenario, needs ...explore.Kind) explore.Failure {
	s.MaxFailures, s.MaxTime = 1, time.Hour
	if !*full {
		s.Faults = needs
	}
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
		"ProduceThenCommitOverTCP":  scenario(overTCP, 2, franz(workers.ProduceThenCommit), atLeastOnce),
		"Transactional":             scenario(inBubble, 1, transactional, exactlyOnce),
		"TransactionalTwoInstances": scenario(threeBrokers, 2, transactional, exactlyOnce),
		"ChargeWithUniqueKey":       scenario(threeBrokers, 2, franzWithTable(workers.ChargeWithUniqueKey), storedOnce),
		"KafkaGoFetchThenCommit":    scenario(inBubble, 1, kafkaGo(workers.KafkaGoFetchThenCommit), atLeastOnce),
		"SaramaSendThenMark":        scenario(overTCP, 1, sarama(workers.SaramaConnect.SendThenMark), atLeastOnce),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			requireCorrect(t, s, 15)
		})
	}
}

func requireCorrect(t *testing.T, s explore.Scenario, quickRuns int) {
	s.MaxTime = time.Hour
	if !*full {
		s.MaxRuns = quickRuns
	}
	explore.Run(t, s)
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
