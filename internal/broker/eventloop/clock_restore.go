package eventloop

import "time"

// Export returns how far FastForward has moved a real clock, or the Unix time of a manual clock.
// Both are in nanoseconds.
func (c *clock) Export() int64 { return c.ahead.Load() }

// Restore continues the time of an earlier cluster. Zero stands for a kind of clock that it never
// used. It must be called before any task is scheduled.
func (c *clock) Restore(skipped, manualTime int64) {
	if !c.manual {
		c.ahead.Store(skipped)
	}
	if manualTime != 0 {
		c.MoveTo(time.Unix(0, manualTime))
	}
}
