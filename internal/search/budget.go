package search

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/report"
)

// noteHalt records the end of the search's context. The caller holds mu.
func (s *search) noteHalt() {
	switch err := s.ctx.Err(); {
	case err == nil || s.halted != "":
	case !errors.Is(err, context.DeadlineExceeded):
		s.halted = "an interrupt"
	default:
		s.halted = "the test's deadline"
	}
}

// stopped reports whether the budget forbids another schedule of a tier. The default time limit
// does not apply to the core and its long faults.
func (s *search) stopped(tier int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	r, inCore := &s.report, tier == report.Core || tier == report.Long
	switch s.noteHalt(); {
	case s.halted != "" || r.Stopped != "" || s.pace.startOver:
	case s.enoughFailures():
		r.Stopped = s.setting("Scenario.MaxFailures")
	case s.MaxRuns > 0 && r.Runs+s.starting-s.uncounted >= s.MaxRuns:
		r.Stopped = s.setting("Scenario.MaxRuns")
	case !inCore && s.CoreOnly:
		r.Stopped = s.setting("Scenario.CoreOnly")
	case (!inCore || s.ownTime) && faketime.RealSince(s.began) >= s.MaxTime:
		r.Stopped = s.setting("Scenario.MaxTime")
	default:
		return false
	}
	return true
}

func (s *search) enoughFailures() bool { return s.MaxFailures > 0 && s.confirmed >= s.MaxFailures }

// inconclusive reports whether the core was cut against the user's will. The command has no test
// deadline, and its exit code tells a pass from a cut core for whatever reason.
func (s *search) inconclusive() bool {
	if s.report.Tiers[report.Core].Cut+s.report.Tiers[report.Long].Cut == s.optionalCut {
		return false
	}
	if s.Command != nil {
		return len(s.report.Failures) == 0
	}
	return s.report.Stopped == "" && s.ctx.Err() != nil
}

// advice says what would let the core finish before the deadline.
func (s *search) advice() string {
	if errors.Is(s.ctx.Err(), context.Canceled) {
		return ""
	}
	var options []string
	if s.report.Stopped != "" {
		options = append(options, "raise or remove "+s.report.Stopped)
	}
	waitsForTimers := s.Command == nil && !s.bubble && !faketime.Enabled
	if waitsForTimers && !s.baseline.ShortTimers {
		options = append(options, "connect the clients through the adapters, which shorten their timers (docs/clients.md)")
	}
	switch {
	case faketime.Enabled: // all runs share one processor
	case s.Parallel == 1:
		options = append(options, fmt.Sprintf("set %s, if runs share no state", s.setting("Scenario.Parallel")))
	case !s.pace.automatic:
		options = append(options, "raise "+s.setting("Scenario.Parallel"))
	}
	if s.report.Tiers[report.Long].Cut > 0 {
		options = append(options, "set a shorter "+s.setting("Scenario.OutageLimit"))
	}
	if waitsForTimers {
		options = append(options, "add fakekafka.InMemoryNetwork(), which runs the test in a synctest bubble, if the application needs no sockets")
	}
	if core := s.report.Tiers[report.Core]; s.Command == nil {
		text := "raise go test -timeout"
		if ran := core.Planned - core.Cut; ran > 0 && core.Cut > 0 {
			text += fmt.Sprintf("; the core needs about %s without its long faults", (core.Elapsed * time.Duration(core.Planned) / time.Duration(ran)).Round(time.Second))
		}
		options = append(options, text)
	}
	return "\n  - " + strings.Join(options, "\n  - ")
}
