package bubble

import (
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

func TestCollectingIn(t *testing.T) {
	entry := func(id int, state string, creator int) goroutine {
		text := fmt.Sprintf("goroutine %d [%s]:\nmain.f()\n\t/f.go:1", id, state)
		if creator > 0 {
			text += fmt.Sprintf("\ncreated by main.g in goroutine %d\n\t/g.go:1", creator)
		}
		g, ok := parseGoroutine(text)
		require.True(t, ok)
		return g
	}
	others := []goroutine{
		entry(1, "runnable", 0), entry(2, "chan receive", 99),
		entry(3, "select (durable), synctest bubble 7", 2), entry(4, "select (durable), synctest bubble 8", 2),
	}
	for name, c := range map[string]struct {
		more []goroutine
		want origin
	}{
		"none":                {nil, elsewhere},
		"assisting":           {[]goroutine{entry(5, "GC assist wait", 3)}, inBubble},
		"preempted":           {[]goroutine{entry(5, "runnable", 3)}, inBubble},
		"of the caller":       {[]goroutine{entry(5, "runnable", 10)}, inBubble},
		"with its creator":    {[]goroutine{entry(5, "runnable", 6), entry(6, "GC assist marking", 3)}, inBubble},
		"of another bubble":   {[]goroutine{entry(5, "GC assist wait", 4)}, elsewhere},
		"of no bubble":        {[]goroutine{entry(5, "runnable", 1), entry(6, "runnable", 2)}, elsewhere},
		"its creator is gone": {[]goroutine{entry(5, "runnable", 99)}, unknownOrigin},
		"asleep":              {[]goroutine{entry(5, "sleep", 99)}, elsewhere},
	} {
		require.Equal(t, c.want, collectingIn(entry(10, "running, synctest bubble 7", 2), append(c.more, others...)), name)
	}
}

func TestYieldWaitsForAGoroutineThatAllocates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for range 20 {
			var isDone atomic.Bool
			go func() {
				for range 64 {
					runtime.KeepAlive(make([]*int, 1<<16))
				}
				isDone.Store(true)
			}()
			if Yield() { // a busy machine can reach its limit
				require.True(t, isDone.Load())
			}
			synctest.Wait()
		}
	})
}
