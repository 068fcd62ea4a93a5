package report

import (
	"fmt"
	"slices"
	"strings"
)

// listRounds returns a few lines with the latest rounds among some notes.
func listRounds(notes []Note) (lines []string) {
	const perLine, maxLines = 4, 4
	var rounds []string
	for _, n := range notes {
		if n.Round != "" {
			rounds = append(rounds, n.Round)
		}
	}
	if extra := len(rounds) - perLine*maxLines; extra > 0 {
		rounds = slices.Replace(rounds, 0, extra+1, "…")
	}
	for line := range slices.Chunk(rounds, perLine) {
		lines = append(lines, strings.Join(line, "; "))
	}
	return lines
}

// Rounds returns a line for each round of Churn.
func (e *Evidence) Rounds() string {
	var text strings.Builder
	for _, n := range e.Notes {
		if n.Round != "" {
			fmt.Fprintln(&text, e.timeOf(n.At), n.Text)
		}
	}
	return text.String()
}
