package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// While markers are missing, Kafka responds to a new producer's InitProducerId with
// CONCURRENT_TRANSACTIONS, and the producer retries. The controls must end as that retry does.
func TestTransactionControlWaitsForMarkers(t *testing.T) {
	t.Parallel()
	type controls []func(*fk.TransactionHandle) error
	fence, expire := (*fk.TransactionHandle).Fence, (*fk.TransactionHandle).Expire
	for name, c := range map[string]struct {
		commits, reloads bool
		controls         controls
		state            string
		epochs           int16
	}{
		"Fence":                  {controls: controls{fence}, state: "Empty", epochs: 2},
		"Fence twice":            {controls: controls{fence, fence}, state: "Empty", epochs: 3},
		"Fence during a commit":  {commits: true, controls: controls{fence}, state: "Empty", epochs: 1},
		"Fence before a reload":  {reloads: true, controls: controls{fence}, state: "Empty", epochs: 2},
		"Expire":                 {controls: controls{expire}},
		"Expire after Fence":     {controls: controls{fence, expire}},
		"Expire during a commit": {commits: true, controls: controls{expire}},
		"Expire before a reload": {reloads: true, controls: controls{expire}},
	} {
		t.Run(name, func(t *testing.T) {
			inBubbleWithoutTB(t, func(t *testing.T, k *fk.Cluster) {
				orders, txn := k.Topic("orders"), k.Transaction("x")
				require.NoError(t, k.Broker(2).Stop()) // broker 1 becomes the coordinator
				old := beginRaw(t, k, "worker", "x")
				require.NoError(t, orders.MoveLeader(0, 1))
				old.produce("orders", 0, "written")
				require.NoError(t, k.Broker(2).Start())
				require.NoError(t, orders.MoveLeader(0, 2))
				require.NoError(t, k.Broker(2).Stop())
				waiting, visible := "PrepareAbort", 0
				if c.commits {
					old.end(true)
					waiting, visible = "PrepareCommit", 1
				}

				for _, control := range c.controls {
					require.NoError(t, control(txn))
				}
				if c.state == "" {
					require.ErrorContains(t, txn.Fence(), "expires")
				}
				if c.reloads {
					require.NoError(t, k.Broker(1).Restart())
				}
				require.Equal(t, waiting, txn.State().State)

				require.NoError(t, k.Broker(2).Start())
				require.Equal(t, c.state, txn.State().State)
				require.Len(t, orders.ReadCommitted().Records(), visible)
				client := dialBroker(t, k, "worker", k.Broker(1).Addr())
				if c.state != "" {
					require.Equal(t, old.epoch+c.epochs, txn.State().ProducerEpoch)
					recovery := &kmsg.InitProducerIDRequest{
						Version: 4, TransactionalID: &old.id, TransactionTimeoutMillis: 60_000, ProducerID: old.producer, ProducerEpoch: old.epoch,
					}
					require.EqualValues(t, fk.ProducerFenced, client.Do(recovery).(*kmsg.InitProducerIDResponse).ErrorCode)
				}

				next := client.transaction("x")
				next.add("orders", 0)
				next.end(true)
				require.Equal(t, "CompleteCommit", txn.State().State, "the control does not affect the next producer")
			}, fk.Brokers(2), fk.Config("transaction.state.log.replication.factor", "1"), fk.Config("transaction.state.log.min.isr", "1"),
				fk.Topic("orders", 1, fk.Replicas(1)))
		})
	}
}
