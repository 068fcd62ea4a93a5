// Package soak marks the tests that only .ci/soak runs, so that every other run reports them as skipped.
package soak

import (
	"os"
	"testing"
)

// Only skips the test unless FAKEKAFKA_SOAK_TESTS is set.
func Only(tb testing.TB) {
	tb.Helper()
	if os.Getenv("FAKEKAFKA_SOAK_TESTS") == "" {
		tb.Skip("it runs in .ci/soak; set FAKEKAFKA_SOAK_TESTS=1 to run it")
	}
}
