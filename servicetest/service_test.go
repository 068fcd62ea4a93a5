package servicetest

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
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
		"Start must return": func(*Service) {},
	} {
		s := valid
		change(&s)
		all, err := newSuite(s)
		if err == nil {
			err = all.probe(t)
		}
		require.ErrorContains(t, err, want)
	}
}
