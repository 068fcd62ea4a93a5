package cause

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/core"
)

type process struct{ core.Process }

func TestEndlessRunLeavesNoEvidence(t *testing.T) {
	w, p := NewWatcher(nil, nil), new(process)
	w.indexes[p], w.starts = 0, []start{{process: "w"}}
	calls := 0
	poll := func(n int) {
		for range n {
			_ = w.Step(p, "poll", func() error { calls++; return nil }, func(fn func() error) error { return fn() })
		}
	}
	poll(maxEvents)
	evidence, _ := w.snapshot()
	require.Equal(t, maxEvents, evidence.callsDone("poll", never))

	poll(maxEvents)
	evidence, _ = w.snapshot()
	require.Nil(t, evidence)
	require.Len(t, w.effects, maxEvents+1)
	require.Equal(t, 2*maxEvents, calls)
}
