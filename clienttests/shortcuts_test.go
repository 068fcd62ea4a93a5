package clienttests

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// Each scenario uses one client in one way. It runs with the broker's shortcuts and under
// KafkaTimings. The test compares the results, and BenchmarkShortcuts compares the costs.
type scenario struct {
	name    string
	reauth  time.Duration // if positive, the broker requires SASL with this session lifetime
	latency time.Duration
	run     func(*trial)
}

const (
	saslUser, saslPassword = "alice", "secret"
	trialPartitions        = 4
)

func scenarios() []scenario {
	return slices.Concat(groupScenarios(), singleFetchScenarios(), librdkafkaScenarios())
}

// start starts the scenario's broker. The initial rebalance delay is left out of KafkaTimings,
// because it would hide the cost of a shortcut.
func (s scenario) start(tb testing.TB, kafkaTimings bool) string {
	options := []fakekafka.Option{fakekafka.Topic("orders", trialPartitions)}
	if kafkaTimings {
		options = append(options, fakekafka.KafkaTimings(), fakekafka.Config("group.initial.rebalance.delay.ms", "0"))
	}
	if s.reauth > 0 {
		options = append(options, fakekafka.User(saslUser, saslPassword),
			fakekafka.Config("connections.max.reauth.ms", fmt.Sprint(s.reauth.Milliseconds())))
	}
	k := fakekafka.Start(tb, options...)
	k.Broker(1).Latency(s.latency)
	return k.Bootstrap()
}

// play runs the scenario against a broker and returns its operations.
func (s scenario) play(tb testing.TB, addr string, j *jvm) []operation {
	opts := []kgo.Opt{kgo.SeedBrokers(addr), kgo.ClientID("producer"), kgo.DefaultProduceTopic("orders"),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0)}
	if s.reauth > 0 {
		opts = append(opts, franzLogin())
	}
	producer, err := kgo.NewClient(opts...)
	require.NoError(tb, err)
	defer producer.Close()
	tr := &trial{addr: addr, producer: producer, jvm: j}
	s.run(tr)
	return tr.ops
}

func franzLogin() kgo.Opt {
	return kgo.SASL(plain.Auth{User: saslUser, Pass: saslPassword}.AsMechanism())
}

// trial is one run of a scenario.
type trial struct {
	addr     string
	producer *kgo.Client
	jvm      *jvm // nil unless the client is Java's
	ops      []operation
}

// operation is what an application observes of one step, and what the step costs.
type operation struct {
	Name, Result string
	Failed       bool
	Took, CPU    time.Duration
}

// step records an operation that has no result besides its error.
func (tr *trial) step(name string, limit time.Duration, fn func(context.Context) error) bool {
	return tr.op(name, limit, func(ctx context.Context) (any, error) { return "ok", fn(ctx) })
}

// op records an operation and reports whether it succeeded. The limit also applies to a call that
// ignores its context.
func (tr *trial) op(name string, limit time.Duration, fn func(context.Context) (any, error)) bool {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	began, cpu := time.Now(), clientCPU(tr.jvm)
	done := make(chan operation, 1)
	go func() {
		result, err := fn(ctx)
		if err != nil {
			result = err
		}
		done <- operation{Result: fmt.Sprint(result), Failed: err != nil}
	}()
	op := operation{Result: fmt.Sprint("no result within ", limit), Failed: true}
	select {
	case op = <-done:
	case <-ctx.Done():
	}
	op.Name, op.Took, op.CPU = name, time.Since(began), clientCPU(tr.jvm)-cpu
	tr.ops = append(tr.ops, op)
	return !op.Failed
}

func (tr *trial) produce(ctx context.Context, partition int32, value string) error {
	return tr.producer.ProduceSync(ctx, &kgo.Record{Partition: partition, Value: []byte(value)}).FirstErr()
}

func TestShortcutsChangeNoResult(t *testing.T) {
	long.Only(t)
	compareResults(t, scenarios(), nil)
}

func TestShortcutsChangeNoResultInJava(t *testing.T) { compareResults(t, javaScenarios(), startJVM) }

// compareResults runs all trials at the same time, because they mostly wait for their clients' timers.
func compareResults(t *testing.T, all []scenario, startJVM func(testing.TB) *jvm) {
	if os.Getenv("FAKEKAFKA_BOOTSTRAP") != "" {
		t.Skip("a real broker has no shortcuts")
	}
	t.Parallel()
	var j *jvm
	if startJVM != nil {
		j = startJVM(t)
	}
	var running sync.WaitGroup
	for _, s := range all {
		running.Go(func() {
			t.Run(s.name, func(t *testing.T) {
				var want []operation
				var reference sync.WaitGroup
				addr := s.start(t, true)
				reference.Go(func() { want = s.play(t, addr, j) })
				got := s.play(t, s.start(t, false), j)
				reference.Wait()
				require.False(t, want[len(want)-1].Failed, "under KafkaTimings: %q", results(want))
				require.Equal(t, results(want), results(got))
			})
		})
	}
	running.Wait()
}

func results(ops []operation) (lines []string) {
	for _, op := range ops {
		lines = append(lines, op.Name+": "+op.Result)
	}
	return lines
}
