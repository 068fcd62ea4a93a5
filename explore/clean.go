package explore

import (
	"strings"

	"github.com/fakekafka/fakekafka/explore/internal/plan"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
)

// learn runs the test without faults and returns its steps. It fails the test if that gives the
// search nothing to work with. If many is set, it also decides how many runs execute at once.
func (s *search) learn(many bool) []schedule.Visit {
	s.t.Helper()
	s.status("running without faults")
	res := s.cleanRun()
	if len(res.Visits) == 0 {
		s.t.Fatal("explore: no supervised process sent a request; start the application with k.Go or k.Exec, " +
			"connect it to p.Addrs(), and wait for its result before you stop it")
	}
	s.clean = res.evidence
	s.baseline, s.report.Truncated, s.slowest = res.Baseline, res.Truncated, res.Baseline.Took
	for _, v := range res.Visits {
		if v.Stable() {
			s.report.Steps = append(s.report.Steps, v.Step)
		}
	}
	s.require(s.judge.Learn(res.judged, s.report.Steps))
	if many && s.baseline.Exclusive && s.Parallel > 1 {
		s.Parallel = 1
		s.t.Log("explore: Scenario.Parallel is ignored, because sarama shares channels between bubbles")
	}
	if compared := many && s.trySimultaneous(); !compared && len(s.Promises) > 0 {
		s.status("running without faults again, to compare the output")
		s.require(s.judge.Compare(s.cleanRun().judged))
	}
	s.judge.Confirm()
	return res.Visits
}

func (s *search) cleanRun() result {
	s.t.Helper()
	res := s.run(nil, plan.Effort{})
	switch {
	case res.Failure != nil:
		s.t.Fatal("explore: " + s.cleanFailure(res))
	case res.Cut:
		s.t.Fatalf("explore: inconclusive: the run without faults did not end before %s", s.halted)
	case res.Skipped:
		s.t.Skip(strings.Join(res.Logs, "\n"))
	}
	return res
}

func (s *search) require(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("explore: %v", err)
	}
}
