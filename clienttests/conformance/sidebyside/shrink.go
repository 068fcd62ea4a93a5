package main

import "slices"

// shrink simplifies a failing sequence for as long as run reports that it still fails. It removes
// steps, first many at a time and then single ones. It then turns off the mutations and random
// fields of the remaining steps. It calls run at most limit times.
func shrink(steps []step, limit int, run func([]step) bool) []step {
	try := func(with []step) bool {
		limit--
		if limit < 0 || !run(with) {
			return false
		}
		steps = with
		return true
	}
	for size := len(steps) / 2; size > 0 && limit > 0; size /= 2 {
		for i := len(steps) - 1 - size; i >= 0 && limit > 0; i -= size { // the last step has the difference
			try(slices.Delete(slices.Clone(steps), i, i+size))
		}
	}
	for i := range steps {
		for _, simplify := range []func(*step){func(s *step) { s.noMutations = true }, func(s *step) { s.noRandomFields = true }} {
			with := slices.Clone(steps)
			simplify(&with[i])
			try(with)
		}
	}
	return steps
}
