package diagnose

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// MaxCauses is the number of lines of causes that a failure shows.
const MaxCauses = 5

// Rank is how certainly a cause explains a failure. Lower ranks are shown first.
type Rank int

// The ranks.
const (
	// Certain is something that stops an application, such as a pause, a rejection or a skip.
	Certain Rank = iota
	// Possible is something that a passing test can also have, such as an open transaction.
	Possible
	// Secondary is a possible cause beside a certain one. It gets the first of the lines that are left.
	Secondary
	// Background describes what the clients did instead. It gets the lines that are left.
	Background
	// Fallback is a question about the setup. It is shown only if no cause is certain.
	Fallback
)

// Cause is one kind of reason for a failure, with a line for each client, topic or member that has it.
type Cause struct {
	rank  Rank
	lines []string
	noun  string // what the lines are about, in the plural
	total int    // exceeds len(lines) if some lines were too expensive to format
}

// Of returns a cause of this rank. Failures omit a cause without lines.
func (r Rank) Of(noun string, lines ...string) Cause { return Cause{r, lines, noun, len(lines)} }

// addPrefix puts prefix before each of the cause's lines.
func (c *Cause) addPrefix(prefix string) {
	for i, line := range c.lines {
		c.lines[i] = prefix + line
	}
}

// AnyCertain reports whether one of the causes is certain, so that a guess would only distract.
func AnyCertain(causes ...Cause) bool {
	return slices.ContainsFunc(causes, func(c Cause) bool { return c.rank == Certain && c.total > 0 })
}

// Lines selects the lines of a failure, the most certain first. Each cause gets one line before
// any gets a second, so that many silent members cannot hide one rejected client. The lines of ends,
// from [Ends], count too. They are returned separately, because they precede the observed state.
func Lines(ends Cause, causes []Cause) (first, rest []string) {
	all := append([]Cause{ends}, causes...)
	if AnyCertain(all...) {
		all = slices.DeleteFunc(all, func(c Cause) bool { return c.rank == Fallback })
	}
	sorted.Stable(all, func(a, b Cause) int { return int(a.rank - b.rank) })
	shown, room := make([]int, len(all)), MaxCauses
	for _, lowest := range []Rank{Possible, Fallback} {
		for range MaxCauses {
			for i, c := range all {
				if c.rank <= lowest && shown[i] < len(c.lines) && room > 0 {
					shown[i]++
					room--
				}
			}
		}
	}
	for i, c := range all {
		rest = append(rest, c.lines[:shown[i]]...)
		if more := c.total - shown[i]; more > 0 && shown[i] > 0 {
			rest[len(rest)-1] += fmt.Sprintf(" (… and %d more %s)", more, c.noun)
		}
	}
	return rest[:shown[0]], rest[shown[0]:]
}
