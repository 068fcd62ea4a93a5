package plan

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// wholeCore returns the schedules of the core, with the optional ones.
func (s Singles) wholeCore() []schedule.Schedule {
	return slices.Concat(s.Core, s.Optional, s.AfterInput)
}

// AtCheckpoint returns the schedules of the core in which a restart could come before the
// application saves its position, and so hide a loss.
func (s Singles) AtCheckpoint() (all []schedule.Schedule) {
	stalled := map[schedule.Step]bool{}
	for _, faults := range s.wholeCore() {
		f := faults[0]
		stalled[f.Step] = stalled[f.Step] || f.Kind == schedule.Stall
		// A delayed crash also stalls its step, so the scenario must accept both.
		if f.Kind.RestartsIdle() || (f.Kind == schedule.CrashBefore && stalled[f.Step]) {
			all = append(all, faults.With(schedule.Checkpoint))
		}
	}
	return all
}

// WithLateInput returns the schedules of the core in which the commit of a later batch could pass
// over the failed or stalled one.
func (s Singles) WithLateInput() (all []schedule.Schedule) {
	stalled := false
	for _, faults := range s.wholeCore() {
		f := faults[0]
		failsCall := f.Kind == schedule.HTTPError || (f.Kind == schedule.DropConnection && f.Step.API == fakekafka.External)
		failsOnce := failsCall || f.Kind.RejectsOnce() || f.Kind == schedule.UnreadablePartition
		isFirst := f.Step.Occurrence == 1 || slices.ContainsFunc(s.afterInput, func(v schedule.Visit) bool { return v.Step == f.Step })
		if isFirst && (failsOnce || (f.Kind == schedule.Stall && !stalled)) {
			all, stalled = append(all, faults.With(schedule.LateInput)), stalled || f.Kind == schedule.Stall
		}
	}
	return all
}

// CheckpointWaits returns the times within which the search looks for a checkpoint, in order. The
// defaults exceed intervals of 10 and 30 seconds.
func (c *Timing) CheckpointWaits() []time.Duration {
	if c.OwnStall {
		return []time.Duration{c.StallLimit}
	}
	return []time.Duration{12 * time.Second, 33 * time.Second}
}
