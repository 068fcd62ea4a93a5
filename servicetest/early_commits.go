package servicetest

import (
	"slices"

	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file notes when an input is committed before it has its result.

// maxSightings bounds the rounds that the aimed crash repeats for one subtest.
const maxSightings = 3

// earlyCommits has the first rounds of a run that have shown an early commit.
type earlyCommits struct {
	isWatched bool
	current   plan.Round // zero in a workload without rounds
	sightings []plan.Round
}

// watchCommits notes an early commit, or crashes its instance.
func (b *testbed) watchCommits() {
	e := &b.early
	isNew := e.isWatched && len(e.sightings) < maxSightings && !slices.Contains(e.sightings, e.current)
	if !isNew && !b.aim.isArmed {
		return
	}
	switch in := b.committedEarly(); {
	case in == nil:
	case b.aim.isArmed:
		b.crashCommitter(in)
	default:
		e.sightings = append(e.sightings, e.current)
	}
}

// committedEarly returns an input that is certainly committed and without its result, or nil.
func (b *testbed) committedEarly() *verdict.Input {
	canReadStore := !b.calls.isStalling() // a slow call delays this single query only briefly
	in := b.checker.CommittedEarly(canReadStore)
	// An open transaction of any instance hides the outputs that follow it.
	if in == nil || (b.profile.transactional && b.observer.HasOpenTransaction()) {
		return nil
	}
	var inputs []*verdict.Input
	if canReadStore {
		inputs = append(inputs, in)
	}
	b.observe(inputs, nil) // the step has read the results before the commits
	if b.checker.CommittedEarly(canReadStore) != in {
		return nil
	}
	return in
}
