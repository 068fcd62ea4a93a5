//go:build long

package wholeservice

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
	"github.com/fakekafka/fakekafka/servicetest"
)

// A letterFunc returns the dead letter for an input whose output the broker has rejected.
type letterFunc func(registry *schemaregistry.Registry, input, output []byte) ([]byte, error)

var encodedRuns = []run{
	{name: "parks an encoded output in a JSON envelope", only: "Faults",
		change: writesAvro(func(_ *schemaregistry.Registry, _, output []byte) ([]byte, error) {
			return json.Marshal(map[string][]byte{"payload": output})
		})},
	{name: "parks an input in an encoded envelope", only: "Faults",
		change: writesAvro(func(registry *schemaregistry.Registry, input, _ []byte) ([]byte, error) {
			return registry.Encode("dead-value", fmt.Sprintf(`{"payload":%q}`, input))
		})},
	{name: "parks an encoded envelope without its record", only: "Faults", fails: true, want: []string{anInput + `has no output`, `1 dead letter could not be matched`},
		change: writesAvro(func(registry *schemaregistry.Registry, _, _ []byte) ([]byte, error) {
			return registry.Encode("dead-value", `{"payload":"rejected"}`)
		})},
}

// writesAvro replaces the relay with one that encodes its output, and parks a rejected record.
func writesAvro(letterFor letterFunc) func(*testing.T, *servicetest.Service) {
	return func(_ *testing.T, s *servicetest.Service) {
		s.Setup = func(t testing.TB, k *fakekafka.Cluster, s *servicetest.Service) {
			registry := schemaregistry.Start(t, k)
			registry.Register("out-value", "AVRO", `{"type":"record","name":"Number","fields":[{"name":"n","type":"int"}]}`)
			registry.Register("dead-value", "AVRO", `{"type":"record","name":"Letter","fields":[{"name":"payload","type":"string"}]}`)
			s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
				return k.Go(name, avroRelay{registry, letterFor}.run)
			}
		}
	}
}

type avroRelay struct {
	registry  *schemaregistry.Registry
	letterFor letterFunc
}

func (r avroRelay) run(ctx context.Context, p *fakekafka.Process) error {
	cl, err := kgo.NewClient(relay{}.options(p, nil)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		records := cl.PollFetches(ctx).Records()
		for _, in := range records {
			if err := r.write(p.Context(), cl, in); err != nil {
				return err
			}
		}
		_ = cl.CommitRecords(p.Context(), records...) // a later commit covers them
	}
	return nil
}

func (r avroRelay) write(ctx context.Context, cl *kgo.Client, in *kgo.Record) error {
	output, err := r.registry.Encode("out-value", fmt.Sprintf(`{"n":%s}`, in.Value))
	if err != nil {
		return err
	}
	if cl.ProduceSync(ctx, &kgo.Record{Topic: "out", Key: in.Key, Value: output}).FirstErr() == nil {
		return nil
	}
	letter, err := r.letterFor(r.registry, in.Value, output)
	if err != nil {
		return err
	}
	return cl.ProduceSync(ctx, &kgo.Record{Topic: "dead", Key: in.Key, Value: letter}).FirstErr()
}
