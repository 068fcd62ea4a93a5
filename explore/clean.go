package explore

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/check/promise"
)

// learn runs the test without faults and returns its steps. It fails the test if that gives the
// search nothing to work with.
func (s *search) learn() []visit {
	s.t.Helper()
	s.status("running without faults")
	res := s.cleanRun()
	if len(res.visits) == 0 {
		s.t.Fatal("explore: no supervised process sent a request; start the application with k.Go or k.Exec, " +
			"connect it to p.Addrs(), and wait for its result before you stop it")
	}
	s.baseline, s.report.Truncated, s.slowest = res.baseline, res.truncated, res.took
	for _, v := range res.visits {
		if v.stable() {
			s.report.Steps = append(s.report.Steps, v.Step)
		}
	}
	if len(s.Promises) > 0 {
		s.learnOutput()
	}
	return res.visits
}

func (s *search) cleanRun() result {
	s.t.Helper()
	res := s.run(nil, effort{})
	switch {
	case res.failure != nil:
		lines := append(res.logs, located(res.failure.site, res.failure.text))
		if res.timeline != "" {
			lines = append(lines, "timeline:", indent(res.timeline))
		}
		s.t.Fatalf("explore: the test fails without any fault:\n%s", strings.Join(lines, "\n"))
	case res.cut:
		s.t.Fatalf("explore: inconclusive: the run without faults did not end before %s", s.halted)
	case res.skipped:
		s.t.Skip(strings.Join(res.logs, "\n"))
	}
	return res
}

// learnOutput makes the first run's output the reference, and checks it with a second run.
func (s *search) learnOutput() {
	s.t.Helper()
	var references []*promise.Reference
	for _, p := range s.Promises {
		ref, err := p.reference(s.baseline.output.records[p.Topic])
		if err != nil {
			s.t.Fatalf("explore: without any fault, topic %q cannot be checked for %s: %v%s", p.Topic, p.Guarantee, err, s.otherOutputs())
		}
		references = append(references, ref)
	}
	s.references = references
	s.status("running without faults again, to compare the output")
	second := s.cleanRun().output.records
	for i, p := range s.Promises {
		text, stable := references[i].Variation(second[p.Topic])
		if len(stable) > 0 {
			for i, id := range stable {
				stable[i] = printable(id)
			}
			text += "\nidentify the records by a field that does not vary: set " + s.setting("Promise.ID") + " to " + strings.Join(stable, " or ")
		}
		if text != "" {
			s.t.Fatalf("explore: two runs without faults wrote different records to topic %q: %s", p.Topic, text)
		}
		if text := p.violation(references[i], second[p.Topic]); text != "" {
			s.t.Fatalf("explore: a second run without any fault fails: %s", text)
		}
	}
	s.judge = true
}

// otherOutputs names the topics that the clean run produced to, if no promise is about them.
func (s *search) otherOutputs() string {
	var topics []string
	for _, step := range s.report.Steps {
		promised := slices.ContainsFunc(s.Promises, func(p Promise) bool { return p.Topic == step.Resource })
		if roleOf(step.API) == produces && step.Occurrence == 1 && !promised {
			topics = append(topics, printable(step.Resource))
		}
	}
	if len(topics) == 0 {
		return ""
	}
	slices.Sort(topics)
	return "\nthe application also wrote to " + firstFew(slices.Compact(topics), 6)
}
