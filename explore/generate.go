package explore

import (
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// singles returns every allowed fault at every stable step. Steps that move data come first, so
// that a small budget is spent on them.
func (c *config) singles(visits []visit) []Schedule {
	var data, setup []Schedule
	for _, spec := range kinds {
		for _, v := range visits {
			switch {
			case !v.stable() || !c.allows(spec.kind, v):
			case movesData(v.API):
				data = append(data, Schedule{{spec.kind, v.Step}})
			default:
				setup = append(setup, Schedule{{spec.kind, v.Step}})
			}
		}
	}
	return append(data, setup...)
}

func movesData(api fakekafka.API) bool {
	return isFetch(api) || isCommit(api) || api == fakekafka.Produce || api == fakekafka.TxnOffsetCommit
}

// maxOvertaking bounds the crashes that are tried while one request is delayed.
const maxOvertaking = 3

// followUps extends a fault that the application survived, given the steps of that run: the retry
// fails too, or the process crashes after a request that overtook the delayed one.
func (c *config) followUps(f Fault, visits []visit) (pairs []Schedule) {
	retry := f.Step
	retry.Occurrence++
	for _, v := range visits {
		switch {
		case f.Kind.spec().retried && v.Step == retry && c.allows(f.Kind, v):
			return []Schedule{{f, {f.Kind, retry}}}
		case v.overtaking && movesData(v.API) && len(pairs) < maxOvertaking && c.allows(CrashAfter, v):
			pairs = append(pairs, Schedule{f, {CrashAfter, v.Step}})
		}
	}
	return pairs
}

// survivor is a single fault that the application survived, and a sample of the faults that could
// have followed it in that run. Their steps need not exist in the clean run.
type survivor struct {
	fault Fault
	next  []Fault
}

const sampledFaults = 32

// sample draws faults at the steps that followed a run's first fault.
func (c *config) sample(rng *rand.Rand, visits []visit) (faults []Fault) {
	later := slices.DeleteFunc(slices.Clone(visits), func(v visit) bool { return !v.recovering || !v.stable() })
	for i := 0; i < sampledFaults && len(later) > 0; i++ {
		if k, v := pick(rng, c.Faults), pick(rng, later); c.allows(k, v) {
			faults = append(faults, Fault{k, v.Step})
		}
	}
	return faults
}

// combinations draws up to Combinations schedules of two to MaxFaults faults that accept takes.
// It ends early when draws keep being rejected, because few combinations exist.
func (c *config) combinations(survivors []survivor, accept func(Schedule) bool) iter.Seq[Schedule] {
	const maxMisses = 1000
	return func(yield func(Schedule) bool) {
		rng := rand.New(rand.NewPCG(c.Seed, 0))
		for n, misses := 0, 0; n < c.Combinations && misses < maxMisses && len(survivors) > 0; {
			first := pick(rng, survivors)
			schedule := Schedule{first.fault}
			for range 1 + rng.IntN(c.MaxFaults-1) {
				if f := pick(rng, first.next); !schedule.hasStep(f.Step) {
					schedule = append(schedule, f)
				}
			}
			if !accept(schedule) {
				misses++
				continue
			}
			if n, misses = n+1, 0; !yield(schedule) {
				return
			}
		}
	}
}

func pick[T any](rng *rand.Rand, from []T) T { return from[rng.IntN(len(from))] }
