package web

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestPageShowsAnOpenTransaction(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	producer := b.client(kgo.TransactionalID(markup), kgo.TransactionTimeout(15*time.Minute), kgo.DefaultProduceTopic("orders"))
	begin := func(key string) {
		require.NoError(t, producer.BeginTransaction())
		require.NoError(t, producer.ProduceSync(t.Context(), kgo.KeyStringRecord(key, "paid")).FirstErr())
	}
	begin("order-1")
	require.NoError(t, producer.EndTransaction(t.Context(), kgo.TryCommit))
	begin("order-2")
	b.produceOrders(3, 3)

	// Offset 1 is a commit marker.
	p := open(t, b.pageURL+"/#/topics")
	p.awaitText("orders\t1\t3\t")
	p.visit("topics?name=orders&search=order", "3 records", "open transaction at offset 2\t1\t0\t4\t3\t")
	p.awaitKeys("order-3", "order-2", "order-1")

	b.consume("billing", "worker-1", kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	b.awaitStable("billing", 1)
	b.post("groups/audit/offsets", `{"to":"earliest","topic":"orders"}`)
	b.post("clock/fast-forward", `{"duration":"6s"}`)
	const diagnosis = `client "worker-1" of group "billing" is blocked at offset 2 of orders-0`
	for _, view := range [][2]string{{"diagnoses", "diagnoses"}, {"group", "groups?name=billing"}, {"topic", "topics?name=orders"}} {
		p.visit(view[1], "open-transaction", diagnosis, "</script><u id=")
		p.requireOnlyText()
		p.screenshot("transaction-" + view[0])
	}
	p.visit("groups?name=audit", "Lag\n")
	require.NotContains(t, eval[string](p, "document.body.innerText"), diagnosis)
	p.visit("topics?name=orders&search=order", diagnosis, "in an open transaction")

	require.NoError(t, producer.EndTransaction(t.Context(), kgo.TryCommit))
	p.await(`!document.body.innerText.includes("transaction")`)
	p.awaitText("3 records", "0\t1\t0\t5\t3\t")
}
