// Package logdigest selects the few lines of a log that are likeliest to explain a failure.
package logdigest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// maxEntries bounds the memory of a log whose lines all differ.
const maxEntries = 64

// A Digest keeps the latest line of each shape; see textfmt.Shape. Its zero value is empty.
type Digest struct {
	entries []entry // in the order of their latest lines
}

type entry struct {
	shape, line string
	count       int
	isError     bool // the first line of the shape decides it, because IsError is slow
}

// rank is lower for an entry that is likelier to explain a failure.
func (e entry) rank() int {
	const periodic = 3 // lines
	switch {
	case e.isError:
		return 0
	case e.count < periodic:
		return 1
	}
	return 2
}

// Add adds a line.
func (d *Digest) Add(line string) {
	added := entry{shape: textfmt.Shape(line), line: line, count: 1}
	i := slices.IndexFunc(d.entries, func(e entry) bool { return e.shape == added.shape })
	if i >= 0 {
		added.count, added.isError = d.entries[i].count+1, d.entries[i].isError
	} else if added.isError = IsError(line); len(d.entries) == maxEntries {
		// The oldest entry goes, but an error only if all are errors.
		i = max(0, slices.IndexFunc(d.entries, func(e entry) bool { return !e.isError }))
	}
	if i >= 0 {
		d.entries = slices.Delete(d.entries, i, i+1)
	}
	d.entries = append(d.entries, added)
}

// Lines returns up to n lines, in their order. It always has the last line. Of the others, it prefers
// errors, then rare lines, and then later ones.
func (d *Digest) Lines(n int) (lines []string) {
	var chosen []int
	for i := range slices.Backward(d.entries) {
		chosen = append(chosen, i)
	}
	if len(chosen) > n {
		slices.SortStableFunc(chosen[1:], func(a, b int) int { return cmp.Compare(d.entries[a].rank(), d.entries[b].rank()) })
		chosen = chosen[:n]
	}
	slices.Sort(chosen)
	for _, i := range chosen {
		e := d.entries[i]
		if e.count > 1 {
			e.line += fmt.Sprintf(" (the last of %d such lines)", e.count)
		}
		lines = append(lines, e.line)
	}
	return lines
}

// Select returns the Lines of a whole log.
func Select(log []string, n int) []string {
	var d Digest
	for _, line := range log {
		d.Add(line)
	}
	return d.Lines(n)
}

var (
	errorWord = regexp.MustCompile(`(?i)error|exception|\b(err\b|fail|warn|fatal|panic|cannot|can't|could not|unable|invalid|refused|timed out)`)
	// noError matches a counter or a field that shows the absence of an error.
	noError = regexp.MustCompile(`(?i)\w*(err|fail|warn|invalid)\w*"?[=:] ?(0|<nil>|nil|null|none|false|"")([\s,;})]|$)|\b(0|no|without) (err|fail|warn|invalid)\w*`)
)

// IsError reports whether a line has the words of an error or a warning.
func IsError(line string) bool {
	return errorWord.MatchString(line) && errorWord.MatchString(noError.ReplaceAllString(line, " "))
}
