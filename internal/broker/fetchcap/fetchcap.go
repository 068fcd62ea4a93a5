// Package fetchcap limits how long Fetch and ShareFetch wait for records. This is a shortcut that
// Kafka does not have: many clients finish their current fetch before they rebalance or close, so
// a shorter wait makes tests faster.
package fetchcap

import "time"

// idleAfter is the number of consecutive empty responses after which a client counts as idle.
const idleAfter = 40

// Limits holds the caps on a fetch's wait. The zero value caps nothing.
type Limits struct {
	Max  time.Duration // 0 for no cap
	Idle time.Duration // if longer, replaces Max for an idle client, to save CPU
}

// For returns the cap for a request with the given fetch.min.bytes, or 0 for none. A request for
// more than one byte is never capped, because its client wants the broker to collect a batch.
func (l Limits) For(minBytes int64, recent EmptyResponses) time.Duration {
	switch {
	case minBytes > 1:
		return 0
	case recent.count >= idleAfter:
		return max(l.Max, l.Idle)
	}
	return l.Max
}

// EmptyResponses counts the consecutive empty responses of a connection or a share session.
type EmptyResponses struct {
	count int
	ended <-chan struct{} // see Dormancy
}

// Observe counts a response. One with records resets the count.
func (e *EmptyResponses) Observe(hasRecords bool) {
	e.count = min(e.count+1, dormantAfter)
	if hasRecords {
		e.count = 0
	}
}
