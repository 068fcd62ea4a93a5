package explore

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Report is the result of a search. Each schedule counts in one of Passed, Failed, NotFired and Cut.
type Report struct {
	// Runs counts all calls of the test, including the clean run, shrinking and replays.
	Runs int
	// Steps are the steps of the clean run.
	Steps []Step
	// Failures has one entry per cause: per assertion that failed, panic or hang.
	Failures []Failure

	// Tiers has the coverage of each part of the plan, the core first. It is empty for a replay.
	Tiers []Tier
	// Equivalent counts the schedules that were left out because the application could not tell them
	// from another one.
	Equivalent int

	// Passed counts the schedules whose faults all fired and whose test passed.
	Passed int
	// Failed counts the schedules whose test failed.
	Failed int
	// NotFired lists the schedules with a fault that never fired, because its step did not occur or
	// it had no effect there, and those whose test skipped. They are not passes.
	NotFired []Schedule
	// Cut counts the planned schedules that did not run to their end. They are not passes.
	Cut int
	// Stopped names the limit that ended the search early, if any.
	Stopped string
	// Inconclusive reports that the test's deadline ended the search before its core was complete.
	Inconclusive bool
	// Inapplicable lists the selected kinds that apply to no step, such as MoveLeader on one broker.
	Inapplicable []Kind
	// Truncated reports that the clean run had more than 10,000 steps. Later ones were not searched.
	Truncated bool

	// RealTime counts the runs that had no bubble despite InMemoryNetwork, because the application
	// waits for a mutex in a way that stops a bubble's time.
	RealTime int
	// Leaked counts the runs that left goroutines in their bubble. Their memory is never freed.
	Leaked  int
	Elapsed time.Duration

	advice      string // for an inconclusive search
	shortFaults string
}

// Failure is one way in which the test fails.
type Failure struct {
	// Schedule is the smallest schedule found. It is empty if the test also fails without a fault.
	Schedule Schedule
	// Confirmed reports that three replays in a row failed in the same way.
	Confirmed bool
	// Site is the file and line of the failed assertion, if it is known.
	Site string
	// Message is the run's first failure.
	Message string
	// Timeline shows the steps around the faults.
	Timeline string
	// Log holds the last lines that the run logged before it failed.
	Log []string
	// Similar lists other schedules that fail in the same way. They are not shrunk or confirmed.
	Similar []Schedule

	chart               []byte // the document of web.WriteChart, if Scenario.HTMLReport is set
	cause               string
	story               string // the faults as they happened
	test                string
	command             string // that replays it, if the search is the command's
	timedOut            bool
	replays, reproduced int
}

// String returns the summary, what was not covered, and each failure.
func (r *Report) String() string {
	var b strings.Builder
	b.WriteString(r.summary())
	for _, f := range r.Failures {
		b.WriteString("\n\n" + f.String())
	}
	return b.String()
}

// groupTimeline matches the end of a failed group assertion. A report has its own timeline.
var groupTimeline = regexp.MustCompile(`\ngroup .* · (?s:.*)`)

// String returns the faults in a sentence, the failed assertion, the timeline and how to replay it.
func (f Failure) String() string {
	const messageLines, logLines = 20, 5
	message := indent(firstLines(located(f.Site, groupTimeline.ReplaceAllString(f.Message, "")), messageLines))
	if len(f.Schedule) == 0 {
		return "FAILURE: the test failed without a fault, so it is flaky or keeps state between runs\n" + message
	}
	var b strings.Builder
	fmt.Fprintf(&b, "FAILURE: %s\n%s\n", f.sentence(), message)
	if f.Timeline != "" {
		fmt.Fprintf(&b, "  timeline:\n%s\n", indent(f.Timeline))
	}
	if len(f.Log) > 0 {
		fmt.Fprintf(&b, "  log:\n%s\n", indent(firstLines(strings.Join(f.Log[max(0, len(f.Log)-logLines):], "\n"), messageLines)))
	}
	if len(f.Similar) > 0 {
		fmt.Fprintf(&b, "  also fails with: %s\n", summarize(f.Similar))
	}
	switch {
	case f.Confirmed:
	case f.replays == 0:
		b.WriteString("  not confirmed: the search ended before a replay\n")
	default:
		fmt.Fprintf(&b, "  not confirmed: it failed again in %d of %d replays\n", f.reproduced, f.replays)
	}
	if f.command != "" {
		return b.String() + "  replay: " + f.command
	}
	fmt.Fprintf(&b, "  replay: %s=%s go test -run %s\n", replayEnv, textfmt.ShellQuote(f.Schedule.String()), textfmt.ShellQuote(runPattern(f.test)))
	fmt.Fprintf(&b, "  pin:    explore.Replay(t, scenario, %q)", f.Schedule)
	return b.String()
}

func (f Failure) sentence() string { return cmp.Or(f.story, f.Schedule.Describe()) }

// summarize counts schedules by their kinds and APIs.
func summarize(schedules []Schedule) string {
	var shapes []string
	counts := map[string]int{}
	for _, s := range schedules {
		shape := s.join(func(f Fault) string { return fmt.Sprintf("%s at %s", f.Kind, f.Step.API) }, " + ")
		if counts[shape]++; counts[shape] == 1 {
			shapes = append(shapes, shape)
		}
	}
	for i, shape := range shapes {
		shapes[i] = fmt.Sprintf("%s (%d)", shape, counts[shape])
	}
	return firstFew(shapes, 6)
}

// runPattern returns the -run pattern that selects exactly one test.
func runPattern(name string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
}

func located(site, text string) string {
	if site == "" {
		return text
	}
	return site + ": " + text
}

func indent(text string) string { return "    " + strings.ReplaceAll(text, "\n", "\n    ") }

func firstLines(text string, n int) string {
	lines := strings.Split(text, "\n")
	if len(lines) <= n {
		return text
	}
	return strings.Join(lines[:n], "\n") + "\n… " + textfmt.Count(len(lines)-n, "more line")
}

func firstFew(parts []string, n int) string {
	if len(parts) <= n {
		return strings.Join(parts, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(parts[:n], ", "), len(parts)-n)
}
