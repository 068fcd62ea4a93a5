package inject

import (
	"context"
	"time"
)

// limit returns the context of a wait for the application. The wait leaves out the time in faults,
// and allows for one more round of the application's commit timer after each of them. If it expires,
// the run counts as timed out, so it is not for polls and quiet periods.
func (r *Run) limit(d time.Duration) (context.Context, context.CancelFunc) {
	if r.Limits.Wait > 0 {
		d = min(d, r.Limits.Wait)
	}
	var hopeless func() bool
	if !r.Bubble && len(r.Schedule) > 0 {
		// Little can change once every application has finished by itself.
		var since time.Time
		hopeless = func() bool {
			if !r.rec.allFinished() {
				since = time.Time{}
			} else if since.IsZero() {
				since = time.Now()
			}
			return !since.IsZero() && time.Since(since) >= 2*max(r.Recovery, r.Baseline.Took)
		}
	}
	ctx, cancel := r.clock.withTimeout(d+r.slack(), hopeless, func() { r.timedOut.Store(true) })
	return ctx, func() {
		cancel()
		r.clock.noteObservable()
	}
}

func (p *Config) slack() time.Duration {
	return time.Duration(len(p.Schedule)) * p.Baseline.CommitWait
}

// noteBehind notes whether the applications of a failed run have work left. Without that, a wait that
// has expired was for a record or an effect that they have lost.
func (r *Run) noteBehind() {
	if !r.t.Failed() || !r.timedOut.Load() {
		return
	}
	groups := r.Observed().Groups
	behind := len(groups) == 0 && (len(r.rec.running()) > 0 || len(r.Baseline.Groups) > 0)
	for _, id := range groups {
		behind = behind || r.k.Group(id).Lag() > 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.judged {
		r.behind = behind
	}
}
