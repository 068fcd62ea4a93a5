package fakekafka_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestTransactionControl(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		control func(*fk.TransactionHandle) error
		state   string
		commit  fk.ErrorCode
	}{
		{(*fk.TransactionHandle).Abort, "CompleteAbort", fk.ProducerFenced},
		{(*fk.TransactionHandle).Fence, "Empty", fk.ProducerFenced},
		{(*fk.TransactionHandle).Expire, "", fk.InvalidProducerIDMapping},
	} {
		k, err := fk.New(fk.Topic("o", 1), fk.WaitLimit(time.Millisecond))
		require.NoError(t, err)
		defer k.Close()
		txn := k.Transaction("x")
		require.ErrorContains(t, c.control(txn), "unknown")
		client := dialRaw(t, k, "c")
		producer := client.transaction("x")
		require.ErrorContains(t, txn.Abort(), "no transaction is open")
		require.Contains(t, fatalMessage(t, func(tb testing.TB) { txn.AwaitState(tb, "Ongoing") }), ": Empty")
		require.Contains(t, fatalMessage(t, func(tb testing.TB) { txn.AwaitState(tb, "Open") }), "unknown transaction state")
		producer.add("o", 0)
		producer.produce("o", 0, "lost")
		txn.AwaitState(t, "Ongoing")
		before := txn.State()
		require.Equal(t, map[string][]int32{"o": {0}}, before.Partitions)

		require.NoError(t, c.control(txn))
		commit := &kmsg.EndTxnRequest{Version: 3, TransactionalID: "x", ProducerID: before.ProducerID, ProducerEpoch: before.ProducerEpoch, Commit: true}
		require.Equal(t, c.commit, fk.ErrorCode(client.Do(commit).(*kmsg.EndTxnResponse).ErrorCode))
		require.NoError(t, k.Topic("o").Produce(fk.V("after")))
		k.Topic("o").ReadCommitted().AwaitRecords(t, fk.InOrder(fk.V("after")))
		require.NoError(t, k.Broker(1).Restart())
		require.Equal(t, c.state, txn.State().State)
	}
}
