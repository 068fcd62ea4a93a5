package schemaregistry_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

func TestAdviceOnEncodedRecords(t *testing.T) {
	t.Parallel()
	const order = `{"id":"a"}`
	const export = `{"topic":"orders","partition":0,"offset":0,"key":null,"value_schema_id":1,"payload":` + order + `}`
	encoded := fk.V(schema1 + "\x02a")
	run := func(line string, attach bool, want fk.Record) (errors, log string) {
		tb := faketb.New(t)
		tb.Stops(func() {
			k := fk.Start(tb, fk.Topic("orders", 1))
			registry, orders := schemaregistry.Start(tb, k), k.Topic("orders")
			mustRegister(t, registry, "orders-value", "AVRO", orderV1)
			if attach {
				orders = registry.Attach(orders)
			}
			require.NoError(t, orders.Load(strings.NewReader(line)))
			orders.RequireRecords(tb, fk.InOrder(want))
		})
		return tb.End(), strings.Join(tb.Logs(), "\n")
	}
	for advice, c := range map[string]struct {
		line          string
		attached      bool // in the broken run too
		broken, fixed fk.Record
	}{
		"write it with a serializer or Registry.Attach": {order, false, encoded, encoded},
		"register the topic's schema":                   {export, false, encoded, encoded},
		"JSON(...) compares its decoded form":           {order, true, fk.V(order), fk.JSON(order)},
	} {
		errors, log := run(c.line, c.attached, c.broken)
		require.Contains(t, errors+log, advice)
		errors, log = run(c.line, true, c.fixed)
		require.Empty(t, errors, advice)
		require.NotContains(t, log, advice)
	}
}
