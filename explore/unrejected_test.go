package explore_test

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
)

func TestReportNamesTheTopicsWithoutRejections(t *testing.T) {
	topics := regexp.MustCompile(`not covered: rejected writes to (.*), so an ignored error`)
	for name, c := range map[string]struct {
		change func(*explore.Scenario)
		want   string
	}{
		"no promise": {func(*explore.Scenario) {}, "audit, out"},
		"one promise": {func(s *explore.Scenario) {
			s.Promises = []explore.Promise{{Topic: "out", Guarantee: explore.AtLeastOnce}}
		}, "audit"},
		"two promises": {func(s *explore.Scenario) {
			s.Promises = []explore.Promise{{Topic: "out", Guarantee: explore.AtLeastOnce}, {Topic: "audit", Guarantee: explore.AtLeastOnce}}
		}, ""},
		"listed":       {func(s *explore.Scenario) { s.Faults = append(s.Faults, explore.RejectedWrite) }, ""},
		"other faults": {func(s *explore.Scenario) { s.Faults = []explore.Kind{explore.CrashAfter} }, ""},
		"filtered out": {func(s *explore.Scenario) {
			s.Filter = func(f explore.Fault) bool { return f.Kind != explore.PermanentError }
		}, ""},
	} {
		s := (&writer{acks: -1, requests: always("audit-0 out-0")}).scenario()
		s.Faults, s.MaxRuns = explore.DefaultFaults(), 1
		c.change(&s)
		got := ""
		if match := topics.FindStringSubmatch(explore.Search(t, s).String()); match != nil {
			got = match[1]
		}
		require.Equal(t, c.want, got, name)
	}
}
