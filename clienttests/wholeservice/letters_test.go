//go:build long

package wholeservice

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

const (
	noLetterMatches = `servicetest: no dead letter matches an input, .*Service.DeadLetterOf\n`
	uncheckedRisk   = `risk: cannot check the dead letters`
)

var letterRuns = []run{
	{name: "parks annotated inputs", change: parker{}.replace, only: "Backlog|Faults", want: []string{`[1-9]\d+ parked`}, not: uncheckedRisk},
	{name: "loses an annotated input", change: parker{ignoresError: true}.replace, only: "Faults", fails: true,
		want: []string{anInput + `has no dead letter; instance "a" committed past it\n`}},
	{name: "parks an ID", change: parker{invalidByID: true, failedByID: true, isDescribed: true}.replace, only: "Backlog|Faults",
		want: []string{`[1-9]\d+ parked`}, not: uncheckedRisk},
	{name: "loses an ID", change: parker{invalidByID: true, isDescribed: true, ignoresError: true}.replace, only: "Faults", fails: true,
		want: []string{anInput + `has no dead letter; instance "a" committed past it\n`}},
	{name: "parks an ID without a matcher", change: parker{invalidByID: true}.replace, only: "none", fails: true,
		want: []string{`^=== RUN.*\n.*` + noLetterMatches, `the latest is "key-\d"=.*order`}},
	{name: "parks an ID with a wrong matcher", only: "none", fails: true, want: []string{noLetterMatches, `the closest matcher`},
		change: func(t *testing.T, s *servicetest.Service) {
			parker{invalidByID: true}.replace(t, s)
			s.DeadLetterOf = func(i int) []fakekafka.Record {
				return []fakekafka.Record{fakekafka.JSONSubset(fmt.Sprintf(`{"id":%d}`, i))}
			}
		}},
	{name: "parks only a failed input by its ID", change: parker{failedByID: true}.replace, only: "Faults", fails: true,
		want: []string{anInput + `has no output; .*Service.DeadLetterOf must describe\n`, `could not be matched with an input; the latest is`}},
	{name: "parks an ID only after a failure", change: parker{failedByID: true, hasNoInvalid: true}.replace, only: "Faults", fails: true,
		want: []string{noLetterMatches, `event: .*Produce`, `at that time, ` + anInput + `has no output`}},
	{name: "parks variants in an unknown form", change: parker{invalidByID: true, hasNoInvalid: true}.replace, only: "OddInput",
		want: []string{`PASS: TestWholeService/OddInput`}},
	{name: "parks variants that fit the matchers of other inputs", only: "OddInput", want: []string{`PASS: TestWholeService/OddInput`},
		change: func(t *testing.T, s *servicetest.Service) {
			parker{invalidByID: true, hasNoInvalid: true}.replace(t, s)
			s.DeadLetterOf = func(i int) []fakekafka.Record {
				return []fakekafka.Record{fakekafka.Where(fmt.Sprint("of input ", i), func(fakekafka.Record) bool { return true })}
			}
		}},
	{name: "filters, and parks only after a failure", change: parker{dropsInvalid: true}.replace, only: "Backlog|Faults", want: []string{uncheckedRisk}},
	{name: "drops what it must park", change: parker{dropsInvalid: true, isDescribed: true}.replace, only: "none", fails: true,
		want: []string{`input 2 .* has no dead letter`, `return none for an input that the service filters`}},
}

// A parker is a relay for JSON input. It parks an input that is invalid, or whose output is rejected. By
// default, the dead letter is the input with one more field.
type parker struct {
	invalidByID, failedByID bool // the letter has only the ID of its input
	isDescribed             bool // Setup sets DeadLetterOf
	hasNoInvalid            bool
	dropsInvalid            bool
	ignoresError            bool // of the dead letter of an invalid input
}

func (r parker) replace(t *testing.T, s *servicetest.Service) {
	withFunction(r.run)(t, s)
	isValid := func(i int) bool { return r.hasNoInvalid || i%5 != 2 }
	s.Input = func(i int) fakekafka.Record {
		return fakekafka.KV(fmt.Sprint("key-", i%6), fmt.Sprintf(`{"id":%d,"valid":%t}`, i, isValid(i)))
	}
	s.Output = func(i int) []fakekafka.Record {
		if !isValid(i) {
			return nil
		}
		return []fakekafka.Record{fakekafka.JSON(fmt.Sprintf(`{"n":%d}`, i))}
	}
	if r.isDescribed {
		s.Setup = func(_ testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			s.DeadLetterOf = func(i int) []fakekafka.Record {
				return []fakekafka.Record{fakekafka.JSONSubset(fmt.Sprintf(`{"order":%d}`, i))}
			}
		}
	}
}

func (r parker) run(ctx context.Context, p *fakekafka.Process) error {
	cl, err := kgo.NewClient(relay{}.options(p, nil)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		records := cl.PollFetches(ctx).Records()
		for _, in := range records {
			if err := r.handle(p.Context(), cl, in); err != nil {
				return err
			}
		}
		_ = cl.CommitRecords(p.Context(), records...) // a later commit covers them
	}
	return nil
}

func (r parker) handle(ctx context.Context, cl *kgo.Client, in *kgo.Record) error {
	write := func(topic string, fields map[string]any) error {
		value, _ := json.Marshal(fields)
		return cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Key: in.Key, Value: value}).FirstErr()
	}
	var fields map[string]any
	_ = json.Unmarshal(in.Value, &fields) // otherwise the input is invalid
	_, hasID := fields["id"].(float64)
	isValid := hasID && fields["valid"] == true
	byID := r.invalidByID || fields == nil
	if isValid {
		if write("out", map[string]any{"n": fields["id"]}) == nil {
			return nil
		}
		byID = r.failedByID
	} else if r.dropsInvalid {
		return nil
	}
	if byID {
		fields = map[string]any{"order": fields["id"]}
	}
	fields["reason"] = "failed"
	if err := write("dead", fields); isValid || !r.ignoresError {
		return err
	}
	return nil
}
