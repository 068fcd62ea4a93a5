package groups

import "time"

// MetadataRequested only advances the shard's time.
//
// Deprecated: Heartbeats are not long-polled.
func (s *Shard) MetadataRequested(now time.Time, _ Client, _ map[string]bool) Effects {
	return s.emptyStep(now)
}

// FetchingStopped only advances the shard's time.
//
// Deprecated: Heartbeats are not long-polled.
func (s *Shard) FetchingStopped(now time.Time, _ Client) Effects {
	return s.emptyStep(now)
}

// Unpark only advances the shard's time.
//
// Deprecated: Heartbeats are not long-polled.
func (s *Shard) Unpark(now time.Time, _ Ticket) Effects { return s.emptyStep(now) }

// GaveUp only advances the shard's time.
//
// Deprecated: Heartbeats are not long-polled.
func (s *Shard) GaveUp(now time.Time, _ Ticket, _ time.Duration) Effects { return s.emptyStep(now) }

// ClosesUnheard returns false.
//
// Deprecated: Heartbeats are not long-polled.
func (s *Shard) ClosesUnheard(_, _ string, _ Client) bool { return false }

// WaitLeft returns 0 and false.
//
// Deprecated: No shortcut delays a response.
func (s *Shard) WaitLeft(time.Time, string, Ticket) (left time.Duration, ok bool) { return 0, false }

// EndWait only advances the shard's time.
//
// Deprecated: No shortcut delays a response.
func (s *Shard) EndWait(now time.Time, _ string, _ Ticket) Effects { return s.emptyStep(now) }

func (s *Shard) emptyStep(now time.Time) Effects {
	s.ctx.BeginStep(now)
	return s.endStep()
}
