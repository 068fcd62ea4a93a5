package logdigest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPeriodicLinesHideNoError(t *testing.T) {
	var d Digest
	d.Add("starting")
	d.Add("cannot decode order 17")
	d.Add("skipping it")
	for i := range 1000 {
		for _, name := range []string{"lag", "memory", "queue", "rate"} {
			d.Add(fmt.Sprintf("12:00:%02d %s=%d errors=0", i%60, name, i))
		}
	}
	require.Equal(t, []string{"cannot decode order 17", "skipping it", "12:00:39 rate=999 errors=0 (the last of 1000 such lines)"}, d.Lines(3))
}

func TestErrorOutlastsLinesThatAllDiffer(t *testing.T) {
	var d Digest
	d.Add("the write has failed")
	for i := range 200 {
		d.Add(strings.Repeat("x", i+1))
	}
	require.Len(t, d.entries, maxEntries)
	require.Equal(t, "the write has failed", d.Lines(2)[0])
}

func TestRepeatedErrorTakesOneLine(t *testing.T) {
	log := []string{"cannot decode 7", "attempt 1 failed after 1.5s", "attempt 2 failed after 20ms", "attempt 3 failed after 1m2s"}
	require.Equal(t, []string{"cannot decode 7", "attempt 3 failed after 1m2s (the last of 3 such lines)"}, Select(log, 2))
	require.Empty(t, Select(nil, 2))
}

func TestIsError(t *testing.T) {
	for _, line := range []string{
		`level=ERROR msg=commit`, `{"level":"warn"}`, `msg=write err="EOF"`, `java.io.IOException`, `ValueError: x`, `errors=3`, `errors=0 failed=1`,
	} {
		require.True(t, IsError(line), line)
	}
	for _, line := range []string{`handled 7`, `errors=0`, `err=<nil>`, `{"error":null,"failed":0}`, `12 handled, 0 failed`, `ended without errors`, `transferred`} {
		require.False(t, IsError(line), line)
	}
}
