package servicetest

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file has the checks of commits that move an offset back.

func (s *Service) acceptsMovedBack() bool { return slices.Contains(s.Skip, cleanStopName) }

// checkMovedBack reports such a commit. It makes a restart repeat finished input, which a user accepts by
// skipping CleanStop. No failed write or call is a reason for it, so it ignores the rules of the run.
func (b *testbed) checkMovedBack(f verdict.Finding) {
	if b.service.acceptsMovedBack() || b.hasNoted(f.Kind) {
		return
	}
	p := b.evidence().Describe(f)
	adviseSkip(cleanStopName, p)
	b.report(p, nil)
}

// provokeStaleCommits shows whether a former owner that has committed an old offset keeps doing so. Its
// next commit may need more input, or a timer of up to this interval.
func (b *testbed) provokeStaleCommits(interval time.Duration) {
	for seen := 0; b.checker.StaleCommits() > seen && b.checker.StaleCommits() <= verdict.MaxStaleCommits; {
		seen = b.checker.StaleCommits()
		b.input.SendToAll(1)
		b.awaitResults()
		b.linger(interval, func() bool { return b.checker.StaleCommits() != seen })
	}
}

// hasFaultAtCommit reports whether the search disturbs a commit. Its rules hide that from the observer.
func (b *testbed) hasFaultAtCommit() bool {
	return slices.ContainsFunc(b.faults, func(f schedule.Fault) bool { return f.Step.API == fakekafka.OffsetCommit })
}
