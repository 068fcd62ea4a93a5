package report

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/shell"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// ReplayVariable names the environment variable that makes a test run a single schedule.
const ReplayVariable = "FAKEKAFKA_REPLAY"

// Finding is one way in which the test fails. Package explore documents the fields that it exports.
type Finding struct {
	Schedule                schedule.Schedule
	Confirmed               bool
	Site, Message, Timeline string
	Log                     []string
	Similar                 []schedule.Schedule

	Cause, Remedy       string       // what the application did, and the fix; each is empty if it is unclear
	CauseKind           int          // equal for the causes that are one class of bug
	Others              []Finding    // one for each further cause among Similar
	Chart               []byte       // the document of page.WriteReport, for an HTML report
	Signature           string       // equal for the runs that fail in the same way
	Story               string       // the faults as they happened
	Test                string       // its name
	Command             []shell.Line // that replays it, if the search is the command's
	Symptom             symptom.Symptom
	Focus               Focus
	Later               []string // the errors and the log after the failure
	Flaky               bool     // it is in Report.Flaky
	TimedOut            bool
	Replays, Reproduced int
}

// Focus has the indexes of the lines of Timeline and Log that show the first fault. Without a fault,
// they are the numbers of lines.
type Focus struct{ Timeline, Log int }

// note is a labeled line, such as the replay command.
type note struct{ Label, Text string }

func (f Finding) label() string {
	if f.Flaky {
		return "FLAKY"
	}
	return "FAILURE"
}

func (f Finding) sentence() string {
	if f.Flaky {
		return fmt.Sprintf("the application stalled once by itself; %s of the same run passed", textfmt.Count(f.Replays, "replay"))
	}
	if len(f.Schedule) == 0 {
		return "the test failed without a fault, so it is flaky or keeps state between runs"
	}
	return cmp.Or(f.Story, f.Schedule.Describe())
}

// Diagnosis returns the cause and its remedy as one sentence, or "".
func (f Finding) Diagnosis() string {
	switch {
	case f.Cause == "" || f.Flaky:
		return ""
	case f.Remedy == "":
		return f.Cause
	}
	return f.Cause + "; " + f.Remedy
}

// Lacks reports whether another finding has a cause that f does not show.
func (f Finding) Lacks(other Finding) bool {
	shows := func(shown Finding) bool {
		return (other.Remedy != "" && other.Remedy == shown.Remedy) || (other.Remedy == "" && other.CauseKind == shown.CauseKind)
	}
	return other.Cause != "" && !shows(f) && !slices.ContainsFunc(f.Others, shows)
}

// AddCauses adds the causes that f lacks from a finding that fails in the same way.
func (f *Finding) AddCauses(from Finding) {
	for _, other := range append([]Finding{from}, from.Others...) {
		if f.Lacks(other) {
			f.Others = append(f.Others, other)
		}
	}
	slices.SortStableFunc(f.Others, func(a, b Finding) int { return a.Schedule.Rarity() - b.Schedule.Rarity() })
}

func (f Finding) notes() (notes []note) {
	if len(f.Schedule) == 0 {
		return nil
	}
	for _, other := range f.Others {
		notes = append(notes, note{"another cause", other.Diagnosis() + " (" + other.Schedule.String() + ")"})
	}
	if len(f.Similar) > 0 {
		notes = append(notes, note{"also fails with", summarize(f.Similar)})
	}
	if !f.Confirmed {
		notes = append(notes, note{"not confirmed", f.Doubt()})
	}
	for _, line := range f.Replay() {
		notes = append(notes, note{line.Label("replay"), line.Text})
	}
	if f.Command == nil {
		notes = append(notes, note{"pin", fmt.Sprintf("explore.Replay(t, scenario, %q)", f.Schedule)})
	}
	return notes
}

// Replay returns the command that replays the finding, for each of the system's shells.
func (f Finding) Replay() []shell.Line {
	if f.Command != nil {
		return f.Command
	}
	return TestCommand(f.Test, ReplayVariable, f.Schedule.String())
}

// TestCommand returns the call of go test that runs one test with an environment variable, for each
// of the system's shells.
func TestCommand(test, variable, value string) []shell.Line {
	return shell.Lines(func(sh shell.Shell) string { return testCommand(sh, test, variable, value) })
}

func testCommand(sh shell.Shell, test, variable, value string) string {
	quote := regexp.QuoteMeta
	if sh != shell.POSIX {
		quote = quoteAsNumbers
	}
	pattern := "^" + strings.ReplaceAll(quote(test), "/", "$/^") + "$"
	if faketime.Enabled { // the shell is a POSIX one
		return "CGO_ENABLED=0 " + sh.WithVariable(variable, value, "go", "test", "-tags", faketime.Tags(), "-run", pattern)
	}
	return sh.WithVariable(variable, value, "go", "test", "-run", pattern)
}

// quoteAsNumbers is like regexp.QuoteMeta, but leaves no character that a shell could interpret.
func quoteAsNumbers(text string) string {
	var b strings.Builder
	for _, r := range text {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("/_-=#", r) {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, `\x{%x}`, r)
		}
	}
	return b.String()
}

// Doubt says why a finding is not confirmed.
func (f Finding) Doubt() string {
	if f.Replays == 0 {
		return "the search ended before a replay"
	}
	return fmt.Sprintf("it failed again in %d of %d replays", f.Reproduced, f.Replays)
}

// summarize counts schedules by their kinds and APIs.
func summarize(schedules []schedule.Schedule) string {
	var shapes []string
	counts := map[string]int{}
	for _, s := range schedules {
		shape := s.Faults().Join(func(f schedule.Fault) string { return fmt.Sprintf("%s at %s", f.Kind, f.Step.API) }, " + ")
		if counts[shape]++; counts[shape] == 1 {
			shapes = append(shapes, shape)
		}
	}
	for i, shape := range shapes {
		shapes[i] = fmt.Sprintf("%s (%d)", shape, counts[shape])
	}
	return textfmt.JoinFirst(shapes, 6)
}
