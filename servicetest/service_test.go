package servicetest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/capture"
)

func TestInvalidService(t *testing.T) {
	valid := Service{
		Start: func(testing.TB, *fakekafka.Cluster, string) *fakekafka.App { return nil },
		Group: "g", In: "in", Out: "out", DeadLetter: "dead, retry", Ordered: true,
		Input:   func(i int) fakekafka.Record { return fakekafka.KV("key", fmt.Sprint(i)) },
		Output:  func(i int) []fakekafka.Record { return []fakekafka.Record{fakekafka.V(fmt.Sprint(i))} },
		Options: []fakekafka.Option{fakekafka.Topic("in", 1)},
	}
	stored := func(testing.TB, *fakekafka.Cluster, int) (int, int) { return 0, 1 }
	for want, change := range map[string]func(*Service){
		"Start is nil":              func(s *Service) { s.Start = nil },
		"Group is empty":            func(s *Service) { s.Group = "" },
		"In is empty":               func(s *Service) { s.In = "" },
		"Input is nil":              func(s *Service) { s.Input = nil },
		"must be set together":      func(s *Service) { s.Output = nil },
		"nothing to check: set":     func(s *Service) { s.Out, s.Output = "", nil },
		"has an empty name":         func(s *Service) { s.DeadLetter = "dead," },
		"must be different topics":  func(s *Service) { s.DeadLetter = "dead, out" },
		"Ordered without":           func(s *Service) { s.Out, s.Output, s.Stored = "", nil, stored },
		"no key occurs twice":       func(s *Service) { s.Input = func(i int) fakekafka.Record { return fakekafka.KV(fmt.Sprint(i), "") } },
		"option 1 is nil":           func(s *Service) { s.Options = []fakekafka.Option{nil} },
		`add fakekafka.Topic("in",`: func(s *Service) { s.Options = nil },
		"no output and no effect":   func(s *Service) { s.Output = func(int) []fakekafka.Record { return nil } },
		"Output(0) is invalid": func(s *Service) {
			s.Output = func(int) []fakekafka.Record { return []fakekafka.Record{fakekafka.JSON("{")} }
		},
		"cannot be produced": func(s *Service) { s.Input = func(int) fakekafka.Record { return fakekafka.AnyRecord().WithKey("key") } },
		"topic in must be empty": func(s *Service) {
			s.Reset = func(_ testing.TB, k *fakekafka.Cluster) { k.Topic("in").Produce(fakekafka.V("old")) }
		},
		`unknown subtest "Outage"; the subtests are Backlog, Trickle,`: func(s *Service) { s.Skip = []string{"Acks", "Outage"} },
		"Setup has changed Service.Strict":                             inSetup(func(s *Service) { s.Strict = true }),
		"Start must return":                                            func(*Service) {},

		"DeadLetter names no topic": func(s *Service) { s.DeadLetter, s.DeadLetterOf = "", s.Output },
		"DeadLetterOf(0) is invalid": func(s *Service) {
			s.DeadLetterOf = func(int) []fakekafka.Record { return []fakekafka.Record{fakekafka.JSON("{")} }
		},
		"the dead letters of inputs 0 and 1 cannot be told apart": inSetup(func(s *Service) {
			s.DeadLetterOf = func(int) []fakekafka.Record { return []fakekafka.Record{fakekafka.AnyRecord()} }
		}),

		"after Service.Setup: Service.Start is nil": inSetup(func(s *Service) { s.Start = nil }),
		"after Service.Setup: Service.Out and":      inSetup(func(s *Service) { s.Output = nil }),
		"Setup has changed Service.Options":         inSetup(func(s *Service) { s.Options = valid.Options }),
		"Setup has changed Service.Reset":           inSetup(func(s *Service) { s.Reset = func(testing.TB, *fakekafka.Cluster) {} }),
		"Setup has changed Service.Setup":           inSetup(inSetup(func(*Service) {})),
		"Setup has changed Service.Group":           inSetup(func(s *Service) { s.Group = "other" }),
		"Setup has changed Service.Ordered":         inSetup(func(s *Service) { s.Ordered = false }),
		"Stored returns (1, 1) for input 0 before it is sent": inSetup(func(s *Service) {
			s.Stored = func(testing.TB, *fakekafka.Cluster, int) (int, int) { return 1, 1 }
		}),
	} {
		service := valid
		change(&service)
		require.Contains(t, firstFailure(t, service), want)
	}
}

func inSetup(change func(*Service)) func(*Service) {
	return func(s *Service) {
		s.Setup = func(_ testing.TB, _ *fakekafka.Cluster, s *Service) { change(s) }
	}
}

// firstFailure returns the error of a service that fails before its first result.
func firstFailure(t *testing.T, service Service) string {
	s, err := newSuite(t, service)
	if err != nil {
		return err.Error()
	}
	defer s.cancel()
	o := s.onCluster(s.ctx, t, subtest{play: new(profile).measureStart}, false)
	require.Len(t, o.problems, 1)
	return o.problems[0].Headline
}

// The race detector finds a change to the options of a running cluster.
func TestResetMayStartAProcess(t *testing.T) {
	service := Service{
		Options: []fakekafka.Option{fakekafka.Topic("in", 1)},
		Start:   func(testing.TB, *fakekafka.Cluster, string) *fakekafka.App { return nil },
		Group:   "g", In: "in", Input: func(int) fakekafka.Record { return fakekafka.V("") },
		Stored: func(testing.TB, *fakekafka.Cluster, int) (int, int) { return 0, 1 },
		Reset: func(_ testing.TB, k *fakekafka.Cluster) {
			k.Go("database", func(context.Context, *fakekafka.Process) error { return nil })
		},
	}
	require.Contains(t, firstFailure(t, service), "Start must return")
}

func TestDeadlineAsksForMoreTime(t *testing.T) {
	s := &suite{realStart: faketime.RealNow().Add(-time.Hour), runs: tally{done: 10, left: 30}, profile: profile{instances: 1}}
	require.Regexp(t, `^10 runs done and 30 left after 1h0m\d+s; try go test -timeout 3h.*\n.*may take about 4h`, s.explainDeadline())

	setShort(t, false)
	s.service.Reset = func(testing.TB, *fakekafka.Cluster) {}
	require.Regexp(t, `-timeout \w+, or -short .*Service.Setup\n`, s.explainDeadline())
	setShort(t, true)
	s.service.Reset = nil
	require.NotRegexp(t, `-short|Service.Setup`, s.explainDeadline())
}

func TestBacklogRepeatsTheInputThatStalledTheProbe(t *testing.T) {
	p := profile{perRecord: 90 * time.Millisecond, stalledAt: 32}
	require.GreaterOrEqual(t, p.backlog(), 32)
}

func TestInterruptionKeepsAnEarlierFailure(t *testing.T) {
	s, err := newSuite(t, Service{
		Options: []fakekafka.Option{fakekafka.Topic("in", 1)},
		Start:   func(testing.TB, *fakekafka.Cluster, string) *fakekafka.App { return nil },
		Group:   "g", In: "in", Input: func(int) fakekafka.Record { return fakekafka.V("") },
		Stored: func(testing.TB, *fakekafka.Cluster, int) (int, int) { return 0, 1 },
	})
	require.NoError(t, err)
	defer s.cancel()
	o := s.onCluster(s.ctx, t, subtest{play: func(b *testbed) {
		b.t.Error("boom")
		b.interrupt("the service has stalled")
	}}, false)
	require.Len(t, o.problems, 1)
	require.Contains(t, o.problems[0].Headline, "boom")
}

func TestLongPanicStaysInTheMessage(t *testing.T) {
	line := "panic: " + strings.Repeat("x", 500)
	m := capture.Message{Text: "exit status 2\nold line\n" + line + "\nmain.main()"}
	m.Symptom.Detail = &core.ProcessFailure{Name: "a", Summary: line[:400], Panic: line}
	require.Equal(t, []string{line, "main.main()"}, problemOf(&m, nil).Message)
}
