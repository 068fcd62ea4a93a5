//go:build long

package search

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// rejectedBill is what a worker knows about a record that it has to park.
type rejectedBill struct {
	order, bill  []byte // in Avro
	billJSON     string
	letterPrefix []byte // of a record whose only field has the type bytes
}

// avroBiller turns each order into a bill. If that is rejected, it parks the result of letter.
func avroBiller(letter func(rejectedBill) []byte) explore.Scenario {
	s := relay(nil, fakekafka.InMemoryNetwork(), fakekafka.Topic("dlq", 1))
	s.Promises[0].DeadLetter = "dlq"
	s.Filter = func(f explore.Fault) bool { return f.String() == "permanent-error:worker/Produce/out#1" }
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		registry := schemaregistry.Start(t, k)
		registry.Register("in-value", "AVRO", `{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}`)
		registry.Register("out-value", "AVRO", `{"type":"record","name":"Bill","fields":[{"name":"order","type":"long"}]}`)
		registry.Register("dlq-value", "AVRO", `{"type":"record","name":"Letter","fields":[{"name":"payload","type":"bytes"}]}`)
		registry.Attach(k.Topic("in")).Produce(fakekafka.JSON(`{"id":100}`), fakekafka.JSON(`{"id":101}`))
		empty, err := registry.Encode("dlq-value", `{"payload":""}`)
		require.NoError(t, err)
		k.Go("worker", batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
			for _, r := range records {
				text := fmt.Sprintf(`{"order":%d}`, 100+r.Offset)
				bill, err := registry.Encode("out-value", text)
				if err == nil && forward(p, cl, &kgo.Record{Value: bill}) != nil {
					value := letter(rejectedBill{r.Value, bill, text, empty[:len(empty)-1]})
					err = cl.ProduceSync(p.Context(), &kgo.Record{Topic: "dlq", Value: value}).FirstErr()
				}
				if err != nil {
					return err
				}
			}
			return cl.CommitRecords(ctx, records...)
		}, kgo.DisableAutoCommit()))
	}
	return s
}

func TestEnvelopeParksAnEncodedRecord(t *testing.T) {
	t.Parallel()
	inJSON := func(payload any) []byte {
		value, _ := json.Marshal(map[string]any{"error": "rejected", "payload": payload})
		return value
	}
	for name, letter := range map[string]func(rejectedBill) []byte{
		"input in Base64":  func(r rejectedBill) []byte { return inJSON(r.order) },
		"output in Base64": func(r rejectedBill) []byte { return inJSON(r.bill) },
		"output as object": func(r rejectedBill) []byte { return inJSON(json.RawMessage(r.billJSON)) },
		"input in Avro": func(r rejectedBill) []byte {
			return slices.Concat(r.letterPrefix, binary.AppendVarint(nil, int64(len(r.order))), r.order)
		},
	} {
		r := explore.Search(t, avroBiller(letter))
		require.Empty(t, r.Failures, "%s: %s", name, r)
		require.Contains(t, r.String(), "in 1 run that passed, a fault sent records to a dead-letter topic", name)
	}

	alwaysTheFirst := func(r rejectedBill) []byte { return inJSON(binary.AppendVarint(slices.Clone(r.order[:5]), 100)) }
	r := explore.Search(t, avroBiller(alwaysTheFirst))
	require.Len(t, r.Failures, 1)
	require.Equal(t, "topic out breaks the promise at-least-once: records are missing:\n  - Bill {\"order\":101}", r.Failures[0].Message)
}
