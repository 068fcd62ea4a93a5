package supervisor

import (
	"bytes"
	"errors"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file recognizes a data race in a child. It fails the test even after a crash, and a restart
// does not excuse it.

const (
	raceVariable = "GORACE="
	raceOptions  = " log_path=stderr halt_on_error=1 exitcode=66"
	raceStatus   = 66

	// A report begins with these two lines, and ends with the first. The detector writes it in parts, so
	// the program's own lines can come between them.
	raceBorder  = "=================="
	raceHeading = "WARNING: DATA RACE"
	maxRace     = 8 << 10 // bytes
)

// ExitAtRace makes a program that has the race detector report its first race and exit.
func ExitAtRace(cmd *exec.Cmd) {
	env, own := cmd.Environ(), ""
	for _, v := range env {
		if value, ok := strings.CutPrefix(v, raceVariable); ok {
			own = " " + value
		}
	}
	// By default, the detector delays each exit by a second. Later options override earlier ones.
	cmd.Env = append(env, raceVariable+"atexit_sleep_ms=0"+own+raceOptions)
}

// raceReport collects the first report in the lines of a child.
type raceReport struct {
	sawBorder, hasEnded bool
	text                []byte
}

func (r *raceReport) addLine(line []byte) {
	isBorder := bytes.HasSuffix(line, []byte(raceBorder)) // the child may not have ended its own line
	switch {
	case r.hasEnded:
	case r.text != nil && (isBorder || len(r.text) > maxRace):
		r.hasEnded = true
	case r.text != nil:
		r.text = append(append(r.text, line...), '\n')
	case r.sawBorder && bytes.HasPrefix(line, []byte(raceHeading)):
		r.text = []byte(raceHeading + "\n")
	}
	r.sawBorder = r.sawBorder || isBorder
}

// raceError is the result of a child that has had a data race.
type raceError struct {
	report string
	then   error // another failure that has ended the child; may be nil
}

func (e *raceError) Error() string {
	text := e.summary()
	if e.report != "" {
		text += ":\n" + e.report
	}
	if e.then != nil {
		text += "\nthe child then failed: " + Summary(e.then)
	}
	return text
}

// raceFrame matches a function and its position in a stack of the report.
var raceFrame = regexp.MustCompile(`(?m)^  (\S+)\n +(.+:\d+)`)

// summary names the two accesses, which are the first two paragraphs of the report.
func (e *raceError) summary() string {
	const found = "the race detector has found a data race"
	if e.report == "" {
		return found + "; its report went to the command's Stderr"
	}
	var places []string
	for paragraph := range strings.SplitSeq(e.report, "\n\n") {
		frames := raceFrame.FindAllStringSubmatch(paragraph, -1)
		isOutsideRuntime := func(frame []string) bool {
			return !strings.HasPrefix(frame[1], "runtime.") && !strings.HasPrefix(frame[1], "internal/")
		}
		if i := slices.IndexFunc(frames, isOutsideRuntime); i >= 0 {
			places = append(places, textfmt.LogLine(path.Base(frames[i][2])))
		}
		if len(places) == 2 && places[0] == places[1] {
			return found + " at " + places[0]
		} else if len(places) == 2 {
			return found + " between " + places[0] + " and " + places[1]
		}
	}
	return found
}

func isRace(err error) bool { return errors.As(err, new(*raceError)) }

// race returns the error for a command that has ended after a data race, or nil. It relies on the exit
// status only without the standard error, because a program can have that status for its own reasons.
func (t *tail) race(cmd *exec.Cmd, hasStderr bool) *raceError {
	t.mu.Lock()
	defer t.mu.Unlock()
	exitsAtRace := slices.ContainsFunc(cmd.Env, func(v string) bool {
		return strings.HasPrefix(v, raceVariable) && strings.HasSuffix(v, raceOptions)
	})
	if t.report.text != nil || (exitsAtRace && !hasStderr && cmd.ProcessState.ExitCode() == raceStatus) {
		return &raceError{report: strings.TrimSpace(string(t.report.text))}
	}
	return nil
}
