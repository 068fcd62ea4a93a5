// Package searchtest runs the searches of the examples that have buggy and correct versions.
package searchtest

import (
	"flag"
	"fmt"
	"hash/crc32"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var seeds = flag.Int("seeds", 0, "search the correct versions beyond the core, with seeds 1 to `N`")

// RequireBug requires that a search confirms a failure whose message contains symptom.
func RequireBug(t *testing.T, s explore.Scenario, symptom string) {
	t.Helper()
	s.MaxFailures, s.MaxTime = 1, time.Hour
	s.Parallel = 1 // the bug appears early, so runs beside it would be wasted
	report := explore.Search(t, s)
	t.Log(report)
	for _, f := range report.Failures {
		if f.Confirmed {
			require.NotEmpty(t, f.Schedule, "the test fails without a fault")
			require.Contains(t, f.Message, symptom)
			return
		}
	}
	t.Fatal("the search did not find the bug")
}

// RequireCorrect requires that the core of a search finds nothing. With -seeds, the first seed runs
// the whole search. Each other seed runs its own sample of the faults, and their combinations.
func RequireCorrect(t *testing.T, s explore.Scenario) {
	t.Helper()
	long.Only(t)
	if *seeds <= 0 {
		s.CoreOnly = true
		explore.Run(t, s)
		return
	}
	s.MaxTime = time.Hour
	for seed := range uint64(*seeds) {
		t.Run(fmt.Sprint("seed", seed+1), func(t *testing.T) {
			t.Parallel() // long faults leave the CPU idle
			s := s
			if s.Seed = seed + 1; seed > 0 {
				s.Filter = sample(s.Seed)
			}
			explore.Run(t, s)
		})
	}
}

// sample selects about one fault in seven. Single faults do not depend on the seed, so repeating all
// of them would take most of the time and add little.
func sample(seed uint64) func(explore.Fault) bool {
	return func(f explore.Fault) bool { return crc32.ChecksumIEEE(fmt.Append(nil, seed, f))%7 == 0 }
}
