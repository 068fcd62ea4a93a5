package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"
)

// runner runs the sequences of one area.
type runner struct {
	*options
	area   *area
	served versions
	report *report
}

// run runs one sequence after another. It continues after a difference.
func (r *runner) run(ctx context.Context) error {
	for i := 0; (r.n == 0 || i < r.n) && ctx.Err() == nil; i++ {
		if err := r.sequence(r.seed + uint64(i)); err != nil {
			return fmt.Errorf("%s, seed %d: %w", r.area.name, r.seed+uint64(i), err)
		}
	}
	return nil
}

// confirmations returns how often a difference must repeat. The brokers choose new member IDs in
// each run. The leader and the assignment depend on their order, so in a group of four they differ
// by chance in three runs of four.
func confirmations(d *difference) int {
	for _, field := range []string{"LeaderID", "MemberID", "Assignment"} {
		if strings.Contains(d.key(), field) {
			return 48
		}
	}
	return 8
}

// sequence runs the sequence of a seed and reports its difference. If that difference was reported
// before, it only counts it.
func (r *runner) sequence(seed uint64) error {
	steps := stepsOf(r.area.name, seed, r.steps)
	var trace func(string)
	if r.verbose {
		trace = func(line string) { r.report.line(r.area.name + " " + line) }
	}
	var first []string // a difference that does not recur can only be explained from this run
	d, err := r.runOnce(seed, steps, func(line string) {
		first = append(first, line)
		if trace != nil {
			trace(line)
		}
	})
	if err != nil || d == nil || r.report.seen(d.key()) {
		return err
	}
	var last *difference
	fails := func(steps []step) bool {
		again, err := r.runOnce(seed, steps, trace)
		if err != nil || again == nil || again.key() != d.key() {
			return false
		}
		last = again
		return true
	}
	steps = steps[:d.step+1]
	for range confirmations(d) {
		if !fails(steps) {
			r.report.unconfirmedDifference(r.area, seed, d, first)
			return nil
		}
	}
	steps = shrink(steps, 60, fails)
	var lines []string
	if again, err := r.runOnce(seed, steps, func(line string) { lines = append(lines, line) }); err == nil && again != nil && again.key() == d.key() {
		last = again
	}
	r.report.difference(r.area, seed, last, lines)
	return nil
}

// runOnce runs the steps with names that no earlier run has used.
func (r *runner) runOnce(seed uint64, steps []step, trace func(string)) (*difference, error) {
	prefix := newPrefix(seed)
	kafka, err := newSide(r.kafka, prefix)
	if err != nil {
		return nil, err
	}
	defer kafka.close()
	ours, err := newSide(r.ours, prefix)
	if err != nil {
		return nil, err
	}
	defer ours.close()
	kafka.state.minSession, ours.state.minSession = r.minSession, r.minSession
	s := &session{area: r.area, served: r.served, kafka: kafka, ours: ours, trace: trace, known: map[string]int{}}
	d, err := s.run(steps)
	s.cleanUp()
	r.report.count(r.area, s)
	return d, err
}

// runs counts the runs of sequences. start keeps their names apart from those of other processes.
var (
	runs  atomic.Int64
	start = time.Now().UnixMilli()
)

// newPrefix returns a prefix that no earlier run has used. All prefixes have the same length, so
// that a mutation hits the same field in every run.
func newPrefix(seed uint64) string {
	return fmt.Sprintf("s%03d-%08d-", seed%1000, (start+runs.Add(1))%1e8)
}

// stepsOf returns the n steps of an area's sequence for a seed.
func stepsOf(area string, seed uint64, n int) []step {
	mix := uint64(0)
	for _, c := range area {
		mix = mix*31 + uint64(c)
	}
	r := rand.New(rand.NewPCG(seed, mix))
	steps := make([]step, n)
	for i := range steps {
		steps[i].seed = r.Uint64()
	}
	return steps
}
