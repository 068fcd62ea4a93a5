package faketime

import (
	"syscall"
	"time"
)

// This file has the rules for dates, which the tag and bubbles share.

// InBubble reports whether the calling goroutine is in a testing/synctest bubble.
func InBubble() bool {
	now := time.Now()
	return now == now.Round(0) // only a bubble's clock has no monotonic reading
}

// IsVirtual reports whether time.Now returns a date in the past: from 2000 on in a bubble, and from
// 2009 on with the tag.
func IsVirtual() bool { return Enabled || InBubble() }

// RealNow returns the wall-clock time, also if the caller's clock is virtual.
func RealNow() time.Time {
	var tv syscall.Timeval
	if !IsVirtual() || syscall.Gettimeofday(&tv) != nil {
		return time.Now()
	}
	return time.Unix(0, tv.Nano())
}

// RealSince returns the time since a result of RealNow.
func RealSince(t time.Time) time.Duration { return RealNow().Sub(t) }
