package search

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// freezes remembers what froze a bubble, so that similar schedules go straight to real time.
type freezes struct {
	always bool
	faults []schedule.Fault
}

// add blames the last fault that fired before a freeze.
func (z *freezes) add(fired schedule.Schedule) {
	if len(fired) == 0 {
		z.always = true
	} else {
		z.faults = append(z.faults, fired[len(fired)-1])
	}
}

func (z *freezes) expected(s schedule.Schedule) bool {
	return z.always || slices.ContainsFunc(s, func(f schedule.Fault) bool {
		return slices.ContainsFunc(z.faults, func(known schedule.Fault) bool { return known.Kind == f.Kind && known.Step.API == f.Step.API })
	})
}
