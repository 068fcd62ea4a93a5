package explore

import "slices"

// freezes remembers what froze a bubble, so that similar schedules go straight to real time.
type freezes struct {
	always bool
	faults []Fault
}

// add blames the last fault that fired before a freeze.
func (z *freezes) add(fired Schedule) {
	if len(fired) == 0 {
		z.always = true
	} else {
		z.faults = append(z.faults, fired[len(fired)-1])
	}
}

func (z *freezes) expected(s Schedule) bool {
	return z.always || slices.ContainsFunc(s, func(f Fault) bool {
		return slices.ContainsFunc(z.faults, func(known Fault) bool { return known.Kind == f.Kind && known.Step.API == f.Step.API })
	})
}
