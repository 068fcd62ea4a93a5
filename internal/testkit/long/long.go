// Package long keeps "go test work" quick. Fault searches, matrices, repeats and tests that wait
// for a client's default timers run only with the build tag "long", which CI always sets.
package long

import "testing"

// Only skips the test without the build tag.
func Only(tb testing.TB) {
	tb.Helper()
	if !enabled {
		tb.Skip("takes long; run it with -tags long")
	}
}

// Count returns a number of seeds or rounds: full with the build tag, and quick without it.
func Count(quick, full int) int {
	if enabled {
		return full
	}
	return quick
}
