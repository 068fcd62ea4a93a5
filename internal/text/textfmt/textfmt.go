// Package textfmt builds the messages that users read. It formats counts, lists and partition sets,
// chooses the wording for an audience, hides secrets, and marks errors and warnings for the command.
package textfmt

import (
	"fmt"
	"strings"
)

// Count returns "1 record" or "2 records".
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Times returns "once" or "2 times".
func Times(n int) string {
	if n == 1 {
		return "once"
	}
	return Count(n, "time")
}

// Lines puts each text on a new, indented line.
func Lines(texts []string) string {
	if len(texts) == 0 {
		return ""
	}
	return "\n    " + strings.Join(texts, "\n    ")
}

// Truncate returns text, or its first limit bytes and "…". It does not split a character.
func Truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}
