package fakekafka_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/core"
)

// The error codes are those of the scenarios min-isr-above-replicas, from Kafka 3.6.2 and 3.7.0.

const (
	topicMinISR       = "min.insync.replicas"
	transactionMinISR = "transaction.state.log.min.isr"
)

func produceWithAllAcks(t *testing.T, k *fk.Cluster) fk.ErrorCode {
	return producedCodes(dialRaw(t, k, "producer").Do(produceTo(t, "orders", 0)))[0]
}

func initTransactionalID(t *testing.T, k *fk.Cluster) fk.ErrorCode {
	client := dialRaw(t, k, "producer")
	find := versioned(kmsg.NewPtrFindCoordinatorRequest(), 3)
	find.CoordinatorKey, find.CoordinatorType = "shop", 1
	client.Do(find) // creates the transaction log
	req := versioned(kmsg.NewPtrInitProducerIDRequest(), 4)
	req.TransactionalID, req.TransactionTimeoutMillis = new("shop"), 60_000
	return fk.ErrorCode(client.Do(req).(*kmsg.InitProducerIDResponse).ErrorCode)
}

func TestMinISRAboveTheReplicas(t *testing.T) {
	t.Parallel()
	const rejects, accepts = "so it rejects", "fakekafka accepts"
	old, plain := fk.Version("3.6"), fk.Topic("orders", 1)
	strict, strictLog := fk.Topic("orders", 1, fk.With(topicMinISR, "2")), fk.Config(transactionMinISR, "2")
	oneReplica := fk.Config("transaction.state.log.replication.factor", "1")
	container := core.Set(func(o *core.Options) { o.Broker.Container = true })
	for name, c := range map[string]struct {
		opts          []fk.Option
		produce, init fk.ErrorCode
		warning       string
	}{
		"topic":             {opts: []fk.Option{old, strict}, produce: fk.NotEnoughReplicas, warning: rejects},
		"oldest release":    {opts: []fk.Option{fk.Version("2.8"), strict}, produce: fk.NotEnoughReplicas, warning: rejects},
		"transaction log":   {opts: []fk.Option{old, plain, strictLog}, init: fk.CoordinatorNotAvailable, warning: rejects},
		"3.7":               {opts: []fk.Option{fk.Version("3.7"), strict, strictLog}},
		"default release":   {opts: []fk.Option{strict, strictLog}},
		"no minimum":        {opts: []fk.Option{old, plain}},
		"inherited":         {opts: []fk.Option{old, plain, fk.Config(topicMinISR, "2")}, warning: accepts},
		"default of log":    {opts: []fk.Option{old, plain, oneReplica}, warning: accepts},
		"log that fits":     {opts: []fk.Option{old, plain, oneReplica, fk.Config(transactionMinISR, "1")}},
		"container's topic": {opts: []fk.Option{old, strict, container}, warning: accepts},
		"container's log":   {opts: []fk.Option{old, plain, strictLog, container}, warning: accepts},
	} {
		t.Run(name, func(t *testing.T) {
			var log brokertest.LogBuffer
			logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
			k := fk.Start(t, append([]fk.Option{fk.Logger(logger)}, c.opts...)...)
			require.Equal(t, c.produce, produceWithAllAcks(t, k))
			require.Equal(t, c.init, initTransactionalID(t, k))
			k.Close() // flushes the log
			if c.warning == "" {
				require.Empty(t, log.String())
			} else {
				require.Equal(t, 1, strings.Count(log.String(), c.warning), log.String())
			}
		})
	}
}

func TestSeedingIgnoresAMinISRAboveTheReplicas(t *testing.T) {
	t.Parallel()
	orders := fk.Start(t, fk.Version("3.6"), fk.Topic("orders", 1, fk.With(topicMinISR, "2"))).Topic("orders")
	require.NoError(t, orders.Produce(fk.V("a")))
	require.NoError(t, orders.Load(strings.NewReader(`{"value": "b"}`)))
	orders.RequireRecords(t, fk.InOrder(fk.V("a"), fk.V("b")))
}

func TestReassignmentBelowMinISR(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Version("3.6"), fk.Brokers(2), fk.Topic("orders", 1, fk.Replicas(2), fk.With(topicMinISR, "2")))
	require.Equal(t, fk.NoError, produceWithAllAcks(t, k))
	dialRaw(t, k, "admin").Do(versioned(brokertest.ReassignRequest("orders", 0, 1), 0))
	require.Equal(t, fk.NotEnoughReplicas, produceWithAllAcks(t, k))
}

func TestStoredMinISRFollowsTheRelease(t *testing.T) {
	t.Parallel()
	dir := fk.DataDir(t.TempDir())
	run := func(produce, init fk.ErrorCode, opts ...fk.Option) {
		k := fk.Start(t, append(opts, dir)...)
		defer k.Close()
		require.Equal(t, produce, produceWithAllAcks(t, k))
		require.Equal(t, init, initTransactionalID(t, k))
		require.NotEmpty(t, k.Topic("orders").Records())
	}
	run(fk.NoError, fk.NoError, fk.Topic("orders", 1, fk.With(topicMinISR, "2")), fk.Config(transactionMinISR, "2"))
	run(fk.NotEnoughReplicas, fk.CoordinatorNotAvailable, fk.Version("3.6"))
	run(fk.NoError, fk.NoError, fk.Version("3.7"))
}

func TestFailureNamesAMinISRAboveTheReplicas(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		orders := k.Topic("orders")
		require.Equal(t, fk.NotEnoughReplicas, produceWithAllAcks(t, k))
		f.timeout("topic", "exceeds the replication factor", topicHas(orders, fk.InOrder(fk.V("x"))))
		require.NoError(t, orders.SetConfig(topicMinISR, "1"))
		require.Equal(t, fk.NoError, produceWithAllAcks(t, k))

		require.Equal(t, fk.CoordinatorNotAvailable, initTransactionalID(t, k))
		f.timeout("transaction-log", transactionMinISR, topicHas(orders, fk.InOrder(fk.V("x"), fk.V("y"))))
	}, fk.Version("3.6"), fk.Topic("orders", 1, fk.With(topicMinISR, "2")), fk.Config(transactionMinISR, "2"))
}
