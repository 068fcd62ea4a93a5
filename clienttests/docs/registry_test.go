package docs

import (
	"context"
	"time"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
)

const receiptSchema = `{"type": "record", "name": "Receipt", "fields": [
	{"name": "order", "type": "string"}, {"name": "status", "type": "string"}]}`

// consumeAvro writes an Avro receipt for each Avro order. It retries while the registry fails.
func (f *fixture) consumeAvro(ctx context.Context, url string, opts []kgo.Opt) error {
	registry, err := sr.NewClient(sr.URLs(url))
	if err != nil {
		return err
	}
	cl, err := kgo.NewClient(append(opts, kgo.ConsumeTopics("orders"))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		for order := range cl.PollFetches(ctx).RecordsAll() {
			for f.payAvro(ctx, cl, registry, order) != nil && f.bug != skipsOnError && ctx.Err() == nil {
				time.Sleep(10 * time.Millisecond)
			}
		}
	}
	return nil
}

func (f *fixture) payAvro(ctx context.Context, cl *kgo.Client, registry *sr.Client, r *kgo.Record) error {
	id, payload, err := new(sr.ConfluentHeader).DecodeID(r.Value)
	if err != nil {
		return err
	}
	text, err := registry.SchemaTextByID(ctx, id)
	if err != nil {
		return err
	}
	var order map[string]any
	if _, err := avro.MustParse(text).Decode(payload, &order); err != nil {
		return err
	}
	registered, err := registry.CreateSchema(ctx, "receipts-value", sr.Schema{Schema: receiptSchema})
	if err != nil {
		return err
	}
	result := map[string]any{"order": order["id"], "status": "PAID"}
	if f.bug == wrongStatus {
		result["status"] = "DECLINED"
	}
	value, err := avro.MustParse(receiptSchema).Encode(result)
	if err != nil {
		return err
	}
	return cl.ProduceSync(ctx, withSchemaID(registered.ID, &kgo.Record{Topic: "receipts", Value: value})).FirstErr()
}
