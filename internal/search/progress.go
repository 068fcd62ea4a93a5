package search

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/cputime"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const progressInterval = 5 * time.Second

// status shows a line of progress. Only the goroutine that calls the search may use it.
func (s *search) status(line string) {
	s.logged = faketime.RealNow()
	s.reporter.Progress(line)
}

// statusIfDue is status for a line that only shows that the search goes on.
func (s *search) statusIfDue(line string) {
	if faketime.RealSince(s.logged) >= progressInterval {
		s.status(line)
	}
}

func (s *search) progress(tier, done, total int) {
	s.suggestParallel(total - done)
	if tier == report.Long {
		tier = report.Core // they share a queue
	}
	line := fmt.Sprintf("%s: %d of %d started, %s so far", report.TierNames[tier], done+1, total, textfmt.Count(len(s.report.Failures), "failure"))
	if done == 0 {
		s.status(line)
	} else {
		s.statusIfDue(line)
	}
}

// suggestParallel says once that the search mostly waits, if enough schedules are left to gain from
// running them at once. The CPU time includes that of other tests, which can only suppress the notice.
func (s *search) suggestParallel(left int) {
	const minElapsed, minLeft = 10 * time.Second, 8
	serialByDefault := s.Parallel == 1 && !s.ownParallel && s.report.Serial == ""
	elapsed := faketime.RealSince(s.began)
	if s.suggestedParallel || s.bubble || faketime.Enabled || !serialByDefault || elapsed < minElapsed || left < minLeft {
		return
	}
	if cpu := cpuUsed(); cpu > 0 && cpu-s.cpuAtStart < elapsed/4 {
		s.suggestedParallel = true
		s.reporter.Notice(fmt.Sprintf("the search has spent most of its first %s waiting, with one run at a time; "+
			"if runs share no state, such as a database or a port, set %s, for example to %d",
			elapsed.Round(time.Second), s.setting("Scenario.Parallel"), maxAutomatic))
	}
}

// suggestParallelAtOnce is for a command that is serial by default, although its runs seem to keep apart.
func (s *search) suggestParallelAtOnce() {
	if !s.SeparatesRuns || s.ownParallel {
		return
	}
	if _, isolated := s.Command.Isolated(); !isolated {
		s.suggestedParallel = true
		s.reporter.Notice(fmt.Sprintf("the runs are serial; the command uses {dir} or {run}, so if runs share no state, set %s, for example to %d",
			s.setting("Scenario.Parallel"), maxAutomatic))
	}
}

// cpuUsed returns 0 if the system does not report the time.
func cpuUsed() time.Duration {
	self, children := cputime.Used()
	return self + children
}

// announce shows a failure as soon as it is found, because its replays may be minutes away. It
// leaves out one that fails in the same way as a confirmed or a waiting one.
func (s *search) announce(res result, waiting []finished) {
	sameWay := func(other finished) bool { return other.signature() == res.signature() }
	if s.isConfirmed(res) || slices.ContainsFunc(waiting, sameWay) {
		return
	}
	line := "unconfirmed failure: " + cmp.Or(res.story(), "no fault") + ": " + strings.TrimSuffix(firstLine(strings.TrimSpace(res.Failure.Text)), ":")
	if len(res.Fired) > 0 {
		line += " (" + res.Fired.String() + ")"
	}
	s.status(line)
}

// showWait says why the replays of failed schedules have not begun.
func (s *search) showWait(failed, running int) {
	s.statusIfDue(fmt.Sprintf("%s failed; waiting for %s to end, because the first replay runs alone",
		textfmt.Count(failed, "schedule"), textfmt.Count(running, "other run")))
}

// showVerdict shows how the replays of a failure have ended.
func (s *search) showVerdict(f report.Finding) {
	name := cmp.Or(f.Schedule.String(), "no fault")
	switch {
	case !f.Confirmed:
		s.status("not confirmed: " + name + ": " + f.Doubt())
	case f.Cause != "":
		s.status("confirmed: " + name + ": " + f.Diagnosis())
	default:
		s.status("confirmed: " + name)
	}
}

// setting returns the name by which the user knows a setting such as "Scenario.MaxTime".
func (s *search) setting(name string) string {
	if s.Command != nil {
		return s.Command.Setting(name)
	}
	return name
}
