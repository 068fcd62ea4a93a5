package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

const slowestShown = 10

// printSlowest lists the slowest tests, each once. The time of a test excludes its parallel
// subtests, so its slowest subtest stands for it if that took longer.
func (r *report) printSlowest() {
	slices.SortStableFunc(r.ended, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	shown := map[string]bool{}
	for _, ev := range r.ended {
		test, _, _ := strings.Cut(ev.Test, "/")
		if key := ev.Package + " " + test; !shown[key] && len(shown) < slowestShown {
			shown[key] = true
			fmt.Fprintf(r.w, "slowest %6.1fs %s %s\n", ev.Elapsed, ev.Package, ev.Test)
		}
	}
}
