package fakekafka_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// InOrder reads partition by partition, so a later record on partition 0 precedes those on
// partition 1.
func TestInOrderWaitsForEarlierPartitions(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	orders := k.Topic("orders")
	require.NoError(t, orders.Produce(fakekafka.V("b").On(1)))
	go func() { _ = orders.Produce(fakekafka.V("a").On(0)) }()
	orders.AwaitRecords(t, fakekafka.InOrder(fakekafka.V("a"), fakekafka.V("b")))
}

func TestInOrderFailsEarlyOnFirstPartition(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	orders := k.Topic("orders")
	require.NoError(t, orders.Produce(fakekafka.V("x").On(0), fakekafka.V("b").On(1)))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	require.ErrorContains(t, orders.Has(ctx, fakekafka.InOrder(fakekafka.V("a"), fakekafka.V("b"))), `- null="a"`)
	require.NoError(t, ctx.Err())
}

func TestPerKeyFailsEarlyOnFirstPartition(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	orders := k.Topic("orders")
	require.NoError(t, orders.Produce(fakekafka.KV("ada", "1").On(0), fakekafka.KV("ada", "3").On(0), fakekafka.KV("bob", "2").On(1)))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	require.ErrorContains(t, orders.Has(ctx, fakekafka.PerKey(fakekafka.KV("ada", "1"), fakekafka.KV("ada", "2"))), `- "ada"="2"   (not received yet)`)
	require.NoError(t, ctx.Err())

	go func() { _ = orders.Produce(fakekafka.KV("bob", "1").On(0)) }()
	orders.AwaitRecords(t, fakekafka.PerKey(fakekafka.KV("bob", "1").On(0), fakekafka.KV("bob", "2").On(1))) // partition 0 comes first
}
