package wait

import (
	"context"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/core"
)

// PollInterval is the pause between two checks of Poll.
const PollInterval = 20 * time.Millisecond

// Sample is the result of one check of Poll.
type Sample struct {
	Met bool
	// Progress restarts the limits whenever it changes.
	Progress int
	// Due selects the short limit, because nothing is known that could delay progress.
	Due bool
}

// Timeouts has the times without progress after which Poll gives up.
type Timeouts struct{ Short, Long time.Duration }

// Poll calls check until its condition is met, for as long as it reports progress. It returns the time
// since the latest progress. In a search, the time spent in a fault does not count against a limit.
func Poll(tb testing.TB, o *core.Options, p Timeouts, check func() Sample) (idle time.Duration, met bool) {
	var short, long countdown
	defer short.stop()
	defer long.stop()
	for progress, since := 0, time.Now(); ; time.Sleep(PollInterval) {
		// The limits are read first, so that a check always follows their end.
		expired := short.expired() || long.expired()
		s := check()
		switch {
		case s.Met:
			return 0, true
		case s.Progress != progress:
			progress, since = s.Progress, time.Now()
			short.stop()
			long.stop()
		case expired:
			return time.Since(since), false
		}
		long.start(o, beforeDeadline(tb, p.Long))
		if s.Due {
			short.start(o, p.Short)
		} else {
			short.stop()
		}
	}
}

// countdown is a limit that can be stopped and started again. Its zero value is stopped.
type countdown struct {
	ctx    context.Context
	cancel context.CancelFunc
}

// start does nothing if the countdown is running.
func (c *countdown) start(o *core.Options, d time.Duration) {
	if c.ctx == nil {
		c.ctx, c.cancel = o.Limit(d)
	}
}

func (c *countdown) stop() {
	if c.ctx != nil {
		c.cancel()
		c.ctx = nil
	}
}

func (c *countdown) expired() bool { return c.ctx != nil && c.ctx.Err() != nil }
