package search

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// freezes remembers what froze a bubble, so that similar schedules go straight to real time.
// Two faults are similar if they have the same kind and API. sarama, kafka-go and franz-go can all
// wait for a mutex during a fault, as when sarama's heartbeat follows a held request.
type freezes struct {
	fired []schedule.Schedule // before each freeze
}

func (z *freezes) add(fired schedule.Schedule) { z.fired = append(z.fired, fired) }

// expected reports whether s has a similar fault for each one that fired before some freeze. Part of
// them is not enough, because one rare freeze would then slow down most of the combinations.
func (z *freezes) expected(s schedule.Schedule) bool {
	lacks := func(known schedule.Fault) bool {
		return !slices.ContainsFunc(s, func(f schedule.Fault) bool { return known.Kind == f.Kind && known.Step.API == f.Step.API })
	}
	return slices.ContainsFunc(z.fired, func(fired schedule.Schedule) bool { return !slices.ContainsFunc(fired, lacks) })
}
