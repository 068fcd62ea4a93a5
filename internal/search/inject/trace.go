package inject

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// trace is the timeline of a run's steps and faults.
type trace struct {
	start time.Time
	lines []traceLine
	last  schedule.Step // of the last line, if it is a step without a fault
	polls int           // how often that step has been repeated

	mark func(text string, fault bool) // if set, it gets each line that is not a step
}

type traceLine struct {
	at            time.Duration
	process, text string
	fault         bool
}

// add returns the index of the new line, or -1 if the trace is full.
func (t *trace) add(process, text string, fault bool) int {
	if t.mark != nil && fault {
		t.mark(text, true)
	} else if t.mark != nil {
		t.mark(textfmt.Printable(process)+": "+text, false)
	}
	return t.addLine(process, text, fault)
}

func (t *trace) addLine(process, text string, fault bool) int {
	if len(t.lines) >= schedule.MaxSteps && !fault {
		return -1
	}
	if t.polls > 0 {
		t.annotate(len(t.lines)-1, fmt.Sprintf(", and %d more", t.polls))
	}
	t.last, t.polls = schedule.Step{}, 0
	t.lines = append(t.lines, traceLine{time.Since(t.start), process, text, fault})
	return len(t.lines) - 1
}

// addStep is like add. It counts a call that repeats the last line instead of adding it, so that a
// polling loop does not fill the timeline.
func (t *trace) addStep(s schedule.Step, detail string, hasFault bool) int {
	name := s
	name.Occurrence = 0
	if s.API == fakekafka.External && !hasFault && name == t.last {
		t.polls++
		return -1
	}
	line := t.addLine(s.Process, s.Phrase()+detail, false)
	if !hasFault {
		t.last = name
	}
	return line
}

func (t *trace) annotate(line int, text string) {
	if line >= 0 {
		t.lines[line].text += text
	}
}

// The lines shown around each fault and at the end.
const linesBefore, linesAfter, linesAtEnd = 6, 10, 3

// The lines shown of a run without a fault.
const cleanLinesAtStart, cleanLinesAtEnd = 10, 20

func (l traceLine) isFault() bool { return l.fault }

// format returns the timeline and its report.Focus.
func (t *trace) format() (text string, focus int) {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	hidden, atStart, atEnd := 0, 0, linesAtEnd
	step := 1 // what a line adds to focus
	if !slices.ContainsFunc(t.lines, traceLine.isFault) {
		atStart, atEnd = cleanLinesAtStart, cleanLinesAtEnd
	}
	for i, l := range t.lines {
		near := t.lines[max(0, i-linesAfter):min(len(t.lines), i+linesBefore+1)]
		if i >= atStart && i < len(t.lines)-atEnd && !slices.ContainsFunc(near, traceLine.isFault) {
			hidden++
			continue
		}
		if hidden > 0 {
			fmt.Fprintf(w, "\t\t… %s\n", textfmt.Count(hidden, "step"))
			hidden = 0
			focus += step
		}
		who := textfmt.Printable(l.process)
		if l.fault {
			who = "FAULT"
			step = 0
		}
		focus += step
		fmt.Fprintf(w, "%.3fs\t%s\t%s\n", l.at.Seconds(), who, l.text)
	}
	w.Flush()
	return strings.TrimSuffix(b.String(), "\n"), focus
}

// showInTrace leaves out lookups, which rarely explain a failure.
func showInTrace(api fakekafka.API) bool {
	return !schedule.IsLookup(api) && api != fakekafka.JoinGroup
}
