package inject

// A wait for a group gives each new process a second to join. This file spares later runs that second
// if it was futile in the run without faults.

// neverJoins returns plan.Baseline.NeverJoins. The caller holds mu.
func (rec *recorder) neverJoins() map[string][]string {
	byName := map[string][]*incarnation{}
	for p, inc := range rec.incarnations {
		byName[p.Name()] = append(byName[p.Name()], inc)
	}
	groups := map[string][]string{}
	for name, all := range byName {
		firsts := 0 // several applications can have one name
		missed, joined := map[string]int{}, map[string]bool{}
		for _, inc := range all {
			isFirst := inc.process.Incarnation() == 1
			if isFirst {
				firsts++
			}
			for group, hasJoined := range inc.JoinOutcomes() {
				if hasJoined {
					joined[group] = true
				} else if isFirst {
					missed[group]++
				}
			}
		}
		for group, n := range missed {
			if n == firsts && !joined[group] {
				groups[name] = append(groups[name], group)
			}
		}
	}
	return groups
}

// skipFutileWaits is called before an incarnation runs. A restarted process may behave differently.
func (in *injector) skipFutileWaits(inc *incarnation) {
	if groups := in.baseline.NeverJoins[inc.process.Name()]; len(groups) > 0 && inc.process.Incarnation() == 1 {
		inc.ExpectNoJoin(groups)
	}
}
