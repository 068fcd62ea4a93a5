//go:build long

package wholeservice

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
	"github.com/fakekafka/fakekafka/servicetest"
)

// A letterFunc returns the dead letter for an input whose output the broker has rejected.
type letterFunc func(registry *schemaregistry.Registry, in *kgo.Record, output []byte) (*kgo.Record, error)

func encodedLetter(registry *schemaregistry.Registry, format string, args ...any) (*kgo.Record, error) {
	value, err := registry.Encode("dead-value", fmt.Sprintf(format, args...))
	return &kgo.Record{Value: value}, err
}

func outputInEnvelope(registry *schemaregistry.Registry, _ *kgo.Record, output []byte) (*kgo.Record, error) {
	return encodedLetter(registry, `{"payload":%q}`, base64.StdEncoding.EncodeToString(output))
}

func inputInEnvelope(registry *schemaregistry.Registry, in *kgo.Record, _ []byte) (*kgo.Record, error) {
	return encodedLetter(registry, `{"payload":%q}`, in.Value)
}

var encodedRuns = []run{
	{name: "parks an encoded output", only: "Faults", // its version equals the value of another input
		change: writesAvro(func(_ *schemaregistry.Registry, _ *kgo.Record, output []byte) (*kgo.Record, error) {
			return &kgo.Record{Value: output}, nil
		})},
	{name: "parks an encoded output in a JSON envelope", only: "Faults",
		change: writesAvro(func(_ *schemaregistry.Registry, _ *kgo.Record, output []byte) (*kgo.Record, error) {
			value, err := json.Marshal(map[string][]byte{"payload": output})
			return &kgo.Record{Value: value}, err
		})},
	{name: "parks an output as JSON with a copied schema header", only: "Faults",
		change: writesAvro(func(_ *schemaregistry.Registry, in *kgo.Record, output []byte) (*kgo.Record, error) {
			header := kgo.RecordHeader{Key: "__value_schema_id", Value: output[:5]}
			return &kgo.Record{Value: fmt.Appendf(nil, `{"event":{"n":%s}}`, in.Value), Headers: []kgo.RecordHeader{header}}, nil
		})},
	{name: "parks an input in an encoded envelope", only: "Faults",
		change: writesAvro(inputInEnvelope)},
	{name: "parks an input's place in an encoded envelope", only: "Faults",
		change: writesAvro(func(registry *schemaregistry.Registry, in *kgo.Record, _ []byte) (*kgo.Record, error) {
			return encodedLetter(registry, `{"payload":"","topic":"in","partition":%d,"offset":%d}`, in.Partition, in.Offset)
		})},
	{name: "parks an input and reports it in an encoded envelope", relay: relay{hasInvalid: true}, only: "Backlog",
		change: writesAvro(inputInEnvelope)},
	{name: "parks equal invalid inputs only in encoded envelopes", relay: relay{hasInvalid: true}, only: "Backlog", not: uncheckedRisk,
		change: func(t *testing.T, s *servicetest.Service) {
			input := s.Input
			s.Input = func(i int) fakekafka.Record {
				if s.Output(i) == nil {
					i = 7
				}
				return input(i)
			}
			avroRelay{letterFor: inputInEnvelope, omitsCopy: true}.replace(t, s)
		}},
	{name: "loses the encoded envelope of an invalid input", relay: relay{hasInvalid: true}, only: "Faults", fails: true,
		change: avroRelay{letterFor: inputInEnvelope, omitsCopy: true, ignoresError: true}.replace, want: []string{anInput + `has no dead letter`}},
	{name: "parks an ID in an encoded letter", relay: relay{hasInvalid: true}, only: "Backlog", want: []string{`[1-9]\d+ parked`},
		change: func(t *testing.T, s *servicetest.Service) {
			avroRelay{omitsCopy: true, letterFor: func(registry *schemaregistry.Registry, in *kgo.Record, _ []byte) (*kgo.Record, error) {
				return encodedLetter(registry, `{"payload":"order %s"}`, in.Value)
			}}.replace(t, s)
			s.DeadLetterOf = func(i int) []fakekafka.Record {
				return []fakekafka.Record{fakekafka.JSONSubset(fmt.Sprintf(`{"payload":"order %d"}`, i))}
			}
		}},
	{name: "parks an output in an encoded envelope", only: "Faults", change: writesAvro(outputInEnvelope)},
	{name: "writes an output and reports it in an encoded envelope", only: "Backlog",
		change: avroRelay{letterFor: outputInEnvelope, reportsOutputs: true}.replace},
	{name: "writes an output and parks it in a JSON envelope", only: "Backlog", fails: true, want: []string{anInput + `was parked twice, or both parked and handled`},
		change: avroRelay{reportsOutputs: true, letterFor: func(_ *schemaregistry.Registry, in *kgo.Record, _ []byte) (*kgo.Record, error) {
			return &kgo.Record{Value: fmt.Appendf(nil, `{"event":{"n":%s}}`, in.Value)}, nil
		}}.replace},
	{name: "parks an encoded envelope without its record", only: "Faults", fails: true,
		want: []string{noLetterMatches, anInput + `has no output`},
		change: writesAvro(func(registry *schemaregistry.Registry, _ *kgo.Record, _ []byte) (*kgo.Record, error) {
			return encodedLetter(registry, `{"payload":"rejected"}`)
		})},
}

const (
	numberSchema = `{"type":"record","name":"Number","fields":[{"name":"n","type":"int"},{"name":"version","type":"string","default":"1"}]}`
	letterSchema = `{"type":"record","name":"Letter","fields":[{"name":"payload","type":"string"},{"name":"topic","type":"string","default":""},
		{"name":"partition","type":"int","default":0},{"name":"offset","type":"long","default":0}]}`
)

// writesAvro replaces the relay with one that encodes its output, and parks a rejected record. It
// parks an input without an output twice: unchanged, and as letterFor returns it.
func writesAvro(letterFor letterFunc) func(*testing.T, *servicetest.Service) {
	return avroRelay{letterFor: letterFor}.replace
}

type avroRelay struct {
	letterFor      letterFunc
	reportsOutputs bool // it also writes a letter for each output that the broker accepts
	omitsCopy      bool // it does not park an invalid input unchanged
	ignoresError   bool // of the letter of an invalid input

	registry  *schemaregistry.Registry
	isInvalid func(*kgo.Record) bool
}

func (r avroRelay) replace(_ *testing.T, s *servicetest.Service) {
	r.isInvalid = func(in *kgo.Record) bool {
		i, _ := strconv.Atoi(string(in.Value))
		return s.Output(i) == nil
	}
	s.Setup = func(t testing.TB, k *fakekafka.Cluster, s *servicetest.Service) {
		own := r
		own.registry = schemaregistry.Start(t, k)
		own.registry.Register("out-value", "AVRO", numberSchema)
		own.registry.Register("dead-value", "AVRO", letterSchema)
		s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App { return k.Go(name, own.run) }
	}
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
	var letters []*kgo.Record
	if r.isInvalid(in) {
		if !r.omitsCopy {
			letters = append(letters, &kgo.Record{Topic: "dead", Key: in.Key, Value: in.Value})
		}
	} else if cl.ProduceSync(ctx, &kgo.Record{Topic: "out", Key: in.Key, Value: output}).FirstErr() == nil && !r.reportsOutputs {
		return nil
	}
	letter, err := r.letterFor(r.registry, in, output)
	if err != nil {
		return err
	}
	letter.Topic, letter.Key = "dead", in.Key
	err = cl.ProduceSync(ctx, append(letters, letter)...).FirstErr()
	if r.ignoresError && r.isInvalid(in) {
		return nil
	}
	return err
}
