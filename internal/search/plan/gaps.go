package plan

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Gap is a time without steps that led up to a side effect. An application that collects records and
// sends them on a timer holds a buffer then, and has emptied it by the time of the step.
type Gap struct {
	Before schedule.Step
	Length time.Duration
}

// The limits are no round numbers, so that they do not coincide with an application's timers.
const (
	// MinGap exceeds the default linger of clients.
	MinGap = 24 * time.Millisecond
	// minRealGap is long enough to be hit in real time.
	minRealGap = 160 * time.Millisecond
	// bubbleLead is how long before its step a restart comes in a bubble. It also exceeds that linger.
	bubbleLead = 15*time.Millisecond + time.Microsecond
)

func (g Gap) usable(bubble bool) bool { return bubble || g.Length >= minRealGap }

// RestartDelay returns for how long a process must have made no step when a RestartBefore at this step
// fires. It reports false if no gap preceded the step, or a later one with its name.
//
// The later the restart, the more the buffer holds. Real time needs a margin for a busy machine.
func (b *Baseline) RestartDelay(step schedule.Step, bubble bool) (time.Duration, bool) {
	for _, g := range b.Gaps {
		switch {
		case !g.Before.Reaches(step) || !g.usable(bubble):
		case bubble:
			return g.Length - bubbleLead, true
		default:
			return g.Length * 3 / 4, true
		}
	}
	return 0, false
}

// afterGaps returns the writes that follow a gap and allow a Restart. first has one of each name,
// but none of a consumer, whose core has restarts at its fetches and commits.
func (c *Options) afterGaps(visits []schedule.Visit, base *Baseline) (first, all []schedule.Visit) {
	hasGap, consumes := map[schedule.Step]bool{}, map[string]bool{}
	for _, g := range base.Gaps {
		hasGap[g.Before] = g.usable(c.Bubble)
	}
	for _, v := range visits {
		consumes[v.Process] = consumes[v.Process] || schedule.IsFetch(v.API)
		if hasGap[v.Step] && !isRead(v) && c.allows(schedule.Restart, v) {
			all = append(all, v)
		}
	}
	// The gap before a first write includes the start of the application, which may not have accepted
	// anything yet. So a gap between two writes replaces it.
	for _, v := range all {
		switch i := slices.IndexFunc(first, func(f schedule.Visit) bool { return f.Name() == v.Name() }); {
		case consumes[v.Process]:
		case i < 0:
			first = append(first, v)
		case first[i].Occurrence == 1:
			first[i] = v
		}
	}
	return first, all
}
