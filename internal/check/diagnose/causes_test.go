package diagnose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLinesShowEachCauseBeforeASecondLine(t *testing.T) {
	first, rest := Lines(Certain.Of("processes", "p1", "p2"), []Cause{
		Background.Of("", "background"),
		Possible.Of("faults", "f1"),
		Certain.Of("members", "m1", "m2", "m3", "m4", "m5", "m6"),
		Certain.Of("clients", "c1"),
	})
	require.Equal(t, []string{"p1", "p2"}, first)
	require.Equal(t, []string{"m1 (… and 5 more members)", "c1", "f1"}, rest)
}

func TestLinesOmitTheFallbackBesideACertainCause(t *testing.T) {
	causes := []Cause{Fallback.Of("", "question"), Background.Of("", "background"), Possible.Of("", "possible"), Certain.Of("")}
	_, rest := Lines(Cause{}, causes)
	require.Equal(t, []string{"possible", "background", "question"}, rest)
	_, rest = Lines(Cause{}, append(causes, Certain.Of("", "certain")))
	require.Equal(t, []string{"certain", "possible", "background"}, rest)
}
