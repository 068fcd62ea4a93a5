package capture

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/logdigest"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// The lines that a log keeps.
const (
	logBefore     = 6  // before each mark, and at the end of a run with a fault
	logAfter      = 10 // after a fault
	logAfterOther = 3  // after another mark; those after a restart are rarely of interest
	logUnfaulty   = 20 // at the end of a run without a fault
	// Marks after a fault, such as restarts, have a limit of their own, so that a restart loop does
	// not displace a later fault.
	maxFaultMarks, maxOtherMarks = 32, 4
)

// runLog keeps the lines that a run logs around its faults and at its end.
type runLog struct {
	kept    []string // up to the last mark, and the lines that follow it
	due     int      // how many more lines go to kept
	recent  []string // the last lines after those
	omitted int      // lines between kept and recent
	partial []byte   // a line of write that has not ended

	faults, others int // marks
	firstFault     int // the index in kept of its mark
	written        bool

	digest logdigest.Digest // of all lines
}

func (l *runLog) write(p []byte) {
	for _, b := range p {
		if b == '\n' {
			l.add(string(l.partial))
			l.partial = l.partial[:0]
		} else if len(l.partial) < textfmt.MaxRawLine {
			l.partial = append(l.partial, b)
		}
	}
}

// add adds one or more whole lines.
func (l *runLog) add(text string) {
	for line := range strings.SplitSeq(text, "\n") {
		if line = textfmt.LogLine(line); line == "" {
			continue
		}
		line, l.written = strings.Clone(line), true // it may be part of a long text
		l.digest.Add(line)
		if l.due > 0 {
			l.kept, l.due = append(l.kept, line), l.due-1
			continue
		}
		if l.recent = append(l.recent, line); len(l.recent) > logUnfaulty {
			l.recent, l.omitted = l.recent[1:], l.omitted+1
		}
	}
}

// mark notes a fault, or another event of the timeline that follows a fault.
func (l *runLog) mark(text string, fault bool) {
	switch {
	case fault && l.faults < maxFaultMarks:
		l.faults, l.others, l.due = l.faults+1, 0, logAfter
		text = "FAULT: " + text
	case !fault && l.faults > 0 && l.others < maxOtherMarks:
		l.others, l.due = l.others+1, logAfterOther
	default:
		return
	}
	l.kept = append(append(l.kept, l.last(logBefore)...), "--- "+text+" ---")
	l.recent, l.omitted = nil, 0
	if fault && l.faults == 1 {
		l.firstFault = len(l.kept) - 1
	}
}

// focus returns the report.Focus of lines.
func (l *runLog) focus() int {
	if l.faults == 0 || !l.written {
		return len(l.lines())
	}
	return l.firstFault
}

// last returns up to n recent lines, after a line that counts the omitted ones.
func (l *runLog) last(n int) []string {
	from := max(0, len(l.recent)-n)
	if omitted := l.omitted + from; omitted > 1 || l.omitted > 0 {
		return append([]string{"… " + textfmt.Count(omitted, "line")}, l.recent[from:]...)
	}
	return l.recent
}

// lines returns a copy of the log. It is empty if there are only marks.
func (l runLog) lines() []string {
	l.kept, l.recent, l.digest = slices.Clone(l.kept), slices.Clone(l.recent), logdigest.Digest{}
	if l.add(string(l.partial)); !l.written {
		return nil
	}
	if l.faults == 0 {
		return l.last(logUnfaulty)
	}
	return append(l.kept, l.last(logBefore)...)
}
