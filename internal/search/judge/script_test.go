package judge

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// TestScripts runs the scripts in testdata. Each line of a "run" block is one run, described by the
// facts in which it differs from newStory. The arguments of "run" apply to all of its lines. The facts
// stay as they are while time passes, and the output says when and how the run ends, under go test and
// under the command. Run the test with -rewrite to regenerate the output, and review the diff.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var out strings.Builder
			for line := range strings.Lines(d.Input) {
				line, _, _ = strings.Cut(line, "#")
				fmt.Fprintln(&out, strings.TrimSpace(line))
				for _, driver := range []string{"go test", "command"} {
					s := newStory(driver == "command")
					for _, arg := range d.CmdArgs {
						s.set(t, arg.String())
					}
					for word := range strings.FieldsSeq(line) {
						s.set(t, word)
					}
					hasCheck := s.result == failing || s.result == failed
					if possible := (s.command && !s.inMemory) || (!s.command && !hasCheck); possible {
						fmt.Fprintf(&out, "    %s: %s\n", driver, s.play(t))
					}
				}
			}
			return out.String()
		})
	})
}

// story is a run without a cluster.
type story struct {
	facts
	result  result
	notIdle bool // a wait for an idle cluster fails
	busy    bool // each poll sees activity
}

// newStory returns a run over TCP in which one fault has fired. Its only consumer has received and
// committed all input, and the result is complete. WaitLimit is 50 s, and the command's -settle is 5 s.
func newStory(command bool) *story {
	s := &story{result: complete, facts: facts{
		command: command, faults: 1, waitLimit: 50 * time.Second, settle: 10 * time.Second,
		pace:     pace{groups: 1, consumers: map[string]bool{"worker": true}, fetchedAll: true},
		usage:    usage{groups: []string{"g"}, fetched: true, received: true},
		assigned: true, fetchedAll: true,
	}}
	if command {
		s.settle = 5 * time.Second
	}
	return s
}

// set applies FACT, !FACT or FACT=VALUE. The prefix "first." marks what the first run has shown.
func (s *story) set(t *testing.T, word string) {
	word, negated := strings.CutPrefix(word, "!")
	name, value, _ := strings.Cut(word, "=")
	flags := map[string]*bool{
		"exited": &s.exited, "starting": &s.starting, "assigned": &s.assigned, "busy": &s.busy,
		"received": &s.usage.received, "fetched-all": &s.fetchedAll, "adapters": &s.observed.ShortTimers,
		"calls-out": &s.callsOut, "called-while-idle": &s.calledWhileIdle, "not-idle": &s.notIdle,
		"first.late": &s.pace.late, "first.by-result": &s.pace.byResult, "first.fetched-all": &s.pace.fetchedAll,
	}
	durations := map[string]*time.Duration{
		"short-wait": &s.shortWait, "startup": &s.observed.Startup, "commit-wait": &s.observed.CommitWait,
		"first.commit-wait": &s.baseline.CommitWait, "first.write-after": &s.baseline.WriteAfter,
		"first.gap": &s.pace.gap, "first.took": &s.pace.took,
	}
	counts := map[string]*int{"faults": &s.faults, "first.groups": &s.pace.groups}
	results := map[string]result{"complete": complete, "incomplete": incomplete, "failing": failing, "failed": failed}
	var err error
	switch {
	case flags[name] != nil:
		*flags[name] = !negated
	case durations[name] != nil:
		*durations[name], err = time.ParseDuration(value)
	case counts[name] != nil:
		*counts[name], err = strconv.Atoi(value)
	case results[name] != unknown:
		s.result = results[name]
	case name == "first-run":
		s.firstRun, s.faults = true, 0
	case name == "bubble":
		s.bubble, s.inMemory = true, true
	case name == "promise":
		s.guarantees = append(s.guarantees, Guarantee(value))
	case name == "first.uncommitted":
		s.pace.uncommitted = []string{value}
	case name == "lag": // lag[=never-committed]
		s.notIdle, s.lags = true, []lag{{topicCommits: value == ""}}
	case name == "due" || name == "due-late": // due=D: a fault awaits a step that came after D of idle time
		when := timing{late: name == "due-late"}
		when.idle, err = time.ParseDuration(value)
		s.pending, s.pace.steps = schedule.Schedule{{}}, map[schedule.Step]timing{{}: when}
	default:
		t.Fatalf("unknown fact %q", word)
	}
	require.NoError(t, err)
}

// play polls until the run ends.
func (s *story) play(t *testing.T) string {
	if s.notIdle {
		s.behind = errors.New("not idle")
	}
	s.behind = s.stillBehind(s.behind, false)
	for r := unknown; ; s.now += pollInterval {
		require.Less(t, s.now, time.Hour, "the run does not end")
		if s.busy {
			s.active, r = s.now, unknown
		}
		end := s.decide(unknown)
		if end == needsResult {
			r = s.result
			end = s.decide(r)
		}
		if end == notYet {
			continue
		}
		names := map[decision]string{caughtUp: "caught up", byResult: "by result", stalled: "stalled"}
		text := fmt.Sprintf("%s after %s", names[end], s.now)
		if s.timedOut(end, r) {
			text += ", timed out"
		}
		if r == unknown {
			text += ", result not needed"
		}
		return text
	}
}
