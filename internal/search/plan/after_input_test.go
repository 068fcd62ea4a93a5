package plan

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// callVisits reads a script: F is a fetch, P a Produce, and any other word an HTTP call with that name.
// The prefix "other:" selects another process.
func callVisits(script string) (visits []schedule.Visit) {
	counts := map[schedule.Step]int{}
	for word := range strings.FieldsSeq(script) {
		step := schedule.Step{Process: "w", API: fakekafka.External, Resource: word}
		if name, ok := strings.CutPrefix(word, "other:"); ok {
			step.Process, step.Resource = "other", name
		}
		switch step.Resource {
		case "F":
			step.API = fakekafka.Fetch
		case "P":
			step.API = fakekafka.Produce
		}
		counts[step]++
		step.Occurrence = counts[step]
		visits = append(visits, schedule.Visit{Step: step, HTTP: step.API == fakekafka.External})
	}
	return visits
}

func TestCoreAddsTheFirstEffectAfterTheInput(t *testing.T) {
	for script, want := range map[string]string{
		"F x x":                 "[]",
		"x x":                   "[]",
		"x F y y":               "[]",
		"x other:F x":           "[]",
		"other:x F x x":         "[]",
		"x x F y x F x":         "[crash-after:w/External/x#3]",
		"P GET F GET P GET P F": "[crash-after:w/External/GET#2 crash-after:w/Produce/P#2]",
	} {
		p := planOf(Options{Faults: []schedule.Kind{schedule.CrashAfter}}, false, callVisits(script))
		require.Equal(t, want, fmt.Sprint(p.AfterInput), script)
		for _, faults := range p.Core {
			require.Equal(t, 1, faults[0].Step.Occurrence, script)
		}
		for _, faults := range p.AfterInput {
			require.NotContains(t, p.Repeats, faults, script)
		}
	}
}

func TestCallAfterTheInputGetsHTTPErrorAndLateInput(t *testing.T) {
	p := planOf(Options{Faults: []schedule.Kind{schedule.DropConnection, schedule.HTTPError}}, false, callVisits("x F x x"))
	require.Equal(t, "[http-error:w/External/x#1]", fmt.Sprint(p.Optional))
	require.Equal(t, "[drop-connection:w/External/x#2 http-error:w/External/x#2]", fmt.Sprint(p.AfterInput))
	require.Contains(t, fmt.Sprint(p.WithLateInput()), "drop-connection:w/External/x#2,late-input")
	require.Len(t, p.WithLateInput(), 4)
}
