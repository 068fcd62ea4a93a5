package faketb

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRunEndsLikeARealTest(t *testing.T) {
	require.Equal(t, "a 1\nb\ncontext canceled\nnested\nfirst", Run(t, func(tb testing.TB) {
		tb.Cleanup(func() { tb.Error("first") })
		tb.Cleanup(func() {
			tb.Error(tb.Context().Err())
			tb.Cleanup(func() { tb.Error("nested") })
		})
		tb.Error("a", 1)
		tb.Fatalf("%s", "b")
		tb.Error("unreachable")
	}))
}

func TestUnexpectedFailuresReachTheParent(t *testing.T) {
	require.Equal(t, "outside Stops", Run(t, func(parent testing.TB) { New(parent).Fatal("outside Stops") }))
	require.Contains(t, Run(t, func(parent testing.TB) {
		FatalMessage(parent, func(tb testing.TB) { tb.Error("continues") })
	}), "did not stop the test: continues")
}
