package search

import (
	"errors"
	"fmt"

	"github.com/fakekafka/fakekafka/internal/search/inject"
)

// learn runs the test without faults and keeps its steps. It returns an error if that gives the
// search nothing to work with. If many is set, it also decides how many runs execute at once.
func (s *search) learn(many bool) error {
	s.status("running without faults")
	res, err := s.cleanRun()
	if err != nil {
		return err
	}
	if len(res.Visits) == 0 {
		advice := "connect it to p.Addrs(), and wait for its result before you stop it"
		if res.Processes == 0 {
			advice = "start the application with k.Go or k.Exec, " + advice
		}
		return errors.New("no supervised process sent a request; " + advice)
	}
	s.clean, s.baseline, s.visits = res.evidence, res.Baseline, res.Visits
	s.slowest = res.Baseline.Took
	s.report.Truncated = res.Truncated
	for _, v := range res.Visits {
		if v.Stable() {
			s.report.Steps = append(s.report.Steps, v.Step)
		}
	}
	if err := s.judge.Learn(res.judged, s.report.Steps); err != nil {
		return err
	}
	if many && s.baseline.Exclusive && s.Parallel > 1 {
		s.Parallel = 1
		s.reporter.Notice("Scenario.Parallel is ignored, because sarama shares channels between bubbles")
	}
	if compared := many && s.trySimultaneous(); !compared && len(s.Promises) > 0 {
		s.status("running without faults again, to compare the output")
		second, err := s.cleanRun()
		if err != nil {
			return err
		}
		if err := s.judge.Compare(second.judged); err != nil {
			return err
		}
	}
	s.judge.Confirm()
	return nil
}

func (s *search) cleanRun() (result, error) {
	res := s.try(attempt{exact: true})
	switch {
	case res.Failure != nil:
		text := s.cleanFailure(res)
		if hint := s.mark.Unpaced(); hint != "" {
			text += "\nnote: " + hint
		}
		return res, &CleanError{text, s.finding(res)}
	case res.Ending == inject.Cut:
		return res, fmt.Errorf("inconclusive: the run without faults did not end before %s", s.halted)
	case res.Ending == inject.Skipped:
		return res, &SkipError{res.Logs}
	}
	return res, nil
}
