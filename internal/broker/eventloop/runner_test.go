package eventloop

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCallbackIsRecognizedAtAnyDepth(t *testing.T) {
	t.Parallel()
	var at func(depth int) bool
	at = func(depth int) bool {
		if depth == 0 {
			return InCallback()
		}
		return at(depth - 1)
	}
	var shallow, deep, other bool
	rn := NewEnv(Options{}).Runner
	require.True(t, rn.RunCallback("test", func() func() {
		shallow, deep = at(0), at(500)
		result := make(chan bool)
		go func() { result <- at(0) }()
		other = <-result
		return nil
	}))
	require.True(t, shallow)
	require.True(t, deep)
	require.False(t, other, "another goroutine is not in the callback")
}

func TestStoppedRunnerStartsNothing(t *testing.T) {
	t.Parallel()
	rn := NewEnv(Options{}).Runner
	finished := false
	require.True(t, rn.Go(func() { <-rn.Done(); finished = true }))
	require.True(t, rn.Stop())
	require.False(t, rn.Stop())
	require.False(t, rn.Go(func() { t.Error("started after Stop") }))
	rn.Wait()
	require.True(t, finished)
	require.ErrorIs(t, rn.CheckOpen(), ErrClosed)
}
