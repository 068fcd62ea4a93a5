package plan

import (
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Survivor is a single fault that the application survived, and a sample of the faults that could
// have followed it in that run. Their steps need not exist in the clean run.
type Survivor struct {
	Fault schedule.Fault
	Next  []schedule.Fault
}

const sampledFaults = 32

// Sample draws faults at the steps that followed a run's first fault. It leaves out outages, each of
// which would cost as much as many other combinations.
func (c *Options) Sample(rng *rand.Rand, visits []schedule.Visit) (faults []schedule.Fault) {
	later := slices.DeleteFunc(slices.Clone(visits), func(v schedule.Visit) bool { return !v.Recovering || !v.Stable() })
	for i := 0; i < sampledFaults && len(later) > 0; i++ {
		if k, v := pick(rng, c.Faults), pick(rng, later); c.allows(k, v) && !k.IsOutage() {
			faults = append(faults, schedule.Fault{Kind: k, Step: v.Step})
		}
	}
	return faults
}

// Combine draws up to Combinations schedules of two to MaxFaults faults that accept takes.
// It ends early when draws keep being rejected, because few combinations exist.
func (c *Options) Combine(survivors []Survivor, accept func(schedule.Schedule) bool) iter.Seq[schedule.Schedule] {
	const maxMisses = 1000
	return func(yield func(schedule.Schedule) bool) {
		rng := rand.New(rand.NewPCG(c.Seed, 0))
		for n, misses := 0, 0; n < c.Combinations && misses < maxMisses && len(survivors) > 0; {
			first := pick(rng, survivors)
			faults := schedule.Schedule{first.Fault}
			for range 1 + rng.IntN(c.MaxFaults-1) {
				if f := pick(rng, first.Next); !faults.HasStep(f.Step) {
					faults = append(faults, f)
				}
			}
			if !accept(faults) {
				misses++
				continue
			}
			if n, misses = n+1, 0; !yield(faults) {
				return
			}
		}
	}
}

func pick[T any](rng *rand.Rand, from []T) T { return from[rng.IntN(len(from))] }
