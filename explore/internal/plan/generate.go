package plan

import (
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/fakekafka/fakekafka/explore/internal/schedule"
)

// maxOvertaking bounds the crashes that are tried while one effect is unfinished.
const maxOvertaking = 3

// FollowUps extends a fault that the application survived, given the steps of that run.
//
// If a step overtook the effect that the fault held or failed, a crash after that step may lose
// the effect. The first such schedule is urgent; a commit takes precedence over other steps. The
// others, and the failure of the retry, are not.
func (c *Options) FollowUps(fired schedule.Schedule, visits []schedule.Visit) (urgent, others []schedule.Schedule) {
	if len(fired) != 1 {
		return nil, nil
	}
	f := fired[0]
	var overtaking []schedule.Visit
	retry := f.Step
	retry.Occurrence++
	for _, v := range visits {
		sameName := func(o schedule.Visit) bool { return o.API == v.API && o.Resource == v.Resource }
		switch {
		case f.Kind.Spec().Retried && v.Step == retry && c.allows(f.Kind, v):
			others = append(others, schedule.Schedule{f, {Kind: f.Kind, Step: retry}})
		case v.Overtakes != f.Step || !v.Advances && !schedule.IsEffect(v.API) || !c.allows(schedule.CrashAfter, v):
		case slices.ContainsFunc(overtaking, sameName):
		case v.Advances:
			overtaking = slices.Insert(overtaking, 0, v)
		case len(overtaking) < maxOvertaking:
			overtaking = append(overtaking, v)
		}
	}
	for i, v := range overtaking {
		pair := schedule.Schedule{f, {Kind: schedule.CrashAfter, Step: v.Step}}
		// After an error, an application moves on to other calls in the normal course.
		if i == 0 && (v.Advances || f.Kind == schedule.Stall || f.Kind == schedule.Delay) {
			urgent = append(urgent, pair)
		} else {
			others = append(others, pair)
		}
	}
	return urgent, others
}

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
