package bubble

import (
	"context"
	"runtime/pprof"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

// A dump prints the profiler labels of a goroutine in its header.
func TestLabelsDoNotChangeAGoroutinesState(t *testing.T) {
	t.Parallel()
	labels := pprof.Labels("route", "[a], b\n\n"+strings.Repeat("c", 200))
	synctest.Test(t, func(t *testing.T) {
		id, started, done := Current(), make(chan goroutine), make(chan struct{})
		defer close(done)
		go pprof.Do(t.Context(), labels, func(context.Context) {
			started <- caller()
			<-done
		})
		labeled := <-started
		require.NotZero(t, id)
		require.Equal(t, id, labeled.bubble)
		synctest.Wait()
		states := map[uint64]string{}
		for _, g := range dump() {
			states[g.id] = g.state
		}
		require.Equal(t, "chan receive (durable)", states[labeled.id])
	})
}
