//go:build long

package main

import (
	"path"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// goldenScenarios reads the recordings once for all tests, which must not modify them.
var goldenScenarios = sync.OnceValues(func() ([]*Scenario, error) { return loadScenarios("../golden", "../golden") })

// Every recorded scenario must be readable, and have a response to compare wherever a step gets one.
func TestGoldenFilesAreWhole(t *testing.T) {
	scenarios, err := goldenScenarios()
	require.NoError(t, err)
	require.GreaterOrEqual(t, len(scenarios), 1199, "scenarios are added, not taken away")
	for _, sc := range scenarios {
		require.NotEmpty(t, sc.Steps, sc.id)
		require.Equal(t, path.Base(sc.id), sc.Name, "the name must be that of the file")
		for i, st := range sc.Steps {
			if answered := st.Await != "" || st.API != "" && st.Async == ""; answered && !st.Closed {
				require.NotEmpty(t, st.Expect, "%s: step %d has no expected response", sc.id, i+1)
			}
		}
	}
}

func TestFindingNoScenarioIsAnError(t *testing.T) {
	_, err := loadScenarios("../golden", t.TempDir())
	require.ErrorContains(t, err, "no scenarios in")
}
