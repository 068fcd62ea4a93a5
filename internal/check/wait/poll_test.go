package wait

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/core"
)

func TestPoll(t *testing.T) {
	for name, c := range map[string]struct {
		at      func(second int) Sample
		seconds float64
		met     bool
	}{
		"progress extends it":    {func(s int) Sample { return Sample{Met: s == 60, Progress: s, Due: true} }, 60, true},
		"progress stops":         {func(s int) Sample { return Sample{Progress: min(s, 20), Due: true} }, 22, false},
		"nothing is due":         {func(int) Sample { return Sample{} }, 10, false},
		"it becomes due":         {func(s int) Sample { return Sample{Due: s >= 5} }, 7, false},
		"it is due now and then": {func(s int) Sample { return Sample{Due: s%2 == 0} }, 10, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			_, met := Poll(t, new(core.Options), Timeouts{2 * time.Second, 10 * time.Second}, func() Sample {
				return c.at(int(time.Since(began).Seconds()))
			})
			require.Equal(t, c.met, met, name)
			require.InDelta(t, c.seconds, time.Since(began).Seconds(), 0.1, name)
		})
	}
}
