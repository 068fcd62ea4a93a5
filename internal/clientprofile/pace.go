package clientprofile

import "time"

// unmeasuredHold bounds a hold until the interval can be measured, as after a coordinator move.
const unmeasuredHold = 300 * time.Millisecond

// Pace measures a classic member's heartbeat interval, which no request states.
// The zero value is ready to use.
type Pace struct {
	responded time.Time     // of the last response; zero while a heartbeat is in flight
	synced    bool          // the last response was to SyncGroup
	lastGap   time.Duration // from a Heartbeat response to the next heartbeat
	interval  time.Duration
	measured  bool
}

// Synced records a SyncGroup response.
func (p *Pace) Synced(now time.Time) { p.responded, p.synced = now, true }

// Responded records a Heartbeat response.
func (p *Pace) Responded(now time.Time) { p.responded, p.synced = now, false }

// Heartbeat records the arrival of a heartbeat. The interval is the shorter of the last two gaps,
// so that one pause of the client does not lengthen a hold.
func (p *Pace) Heartbeat(now time.Time) {
	if p.responded.IsZero() {
		return
	}
	gap := now.Sub(p.responded)
	p.responded, p.measured = time.Time{}, true
	if gap <= 0 {
		return
	}
	p.interval = gap
	if p.lastGap > 0 {
		p.interval = min(gap, p.lastGap)
	}
	if !p.synced { // a cooperative franz-go member sends its first heartbeat early
		p.lastGap = gap
	}
}

// bound limits a hold to the interval.
func (p *Pace) bound(hold time.Duration) time.Duration {
	switch {
	case !p.measured:
		return min(hold, unmeasuredHold)
	case p.interval == 0: // the clock has not moved
		return hold
	}
	return min(hold, p.interval)
}
