package search

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// finding describes a failed run.
func (s *search) finding(res result) report.Finding {
	f := report.Finding{
		Schedule: res.Fired, Site: res.Failure.Site, Message: res.Failure.Text, Timeline: res.Timeline, Log: res.Logs,
		Signature: res.signature(), Story: res.story(), Test: s.Name, Chart: res.Chart, TimedOut: res.TimedOut(),
		Symptom: res.Failure.Symptom, Focus: res.Focus, Later: res.Later,
	}
	if s.Command != nil {
		f.Command = s.Command.ReplayCommand(f.Schedule.String())
	}
	return f
}

// cleanFailure describes a run without faults that has failed.
func (s *search) cleanFailure(res result) string {
	text, logLabel := "the test fails without any fault:\n", "log:"
	if s.Command != nil {
		text, logLabel = "the run without faults failed: ", "the worker's output ends with:"
	}
	text += report.Located(res.Failure.Site, res.Failure.Text)
	if res.Timeline != "" {
		text += "\ntimeline:\n" + textfmt.Indent(res.Timeline)
	}
	if len(res.Logs) > 0 {
		text += "\n" + logLabel + textfmt.Lines(res.Logs)
	}
	return text
}

// story describes the faults of a run, with the crash in which a stall ended.
func (r result) story() string {
	return r.Fired.Join(func(f schedule.Fault) string {
		if slices.Contains(r.Overtook, f) {
			return f.Describe() + ", a commit overtook it, and " + textfmt.Printable(f.Step.Process) + " crashed"
		}
		return f.Describe()
	}, ", and ")
}

// signature is that of the run's failure, or "" if it did not fail.
func (r result) signature() string {
	if r.Failure == nil {
		return ""
	}
	return r.Failure.Signature()
}
