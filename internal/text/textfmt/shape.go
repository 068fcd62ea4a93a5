package textfmt

import (
	"strings"
	"unicode"
)

// Shape replaces each word that has a digit. Texts that differ only in numbers, times and IDs have
// the same shape.
func Shape(text string) string {
	endsWord := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' && r != '-' }
	var shape strings.Builder
	for text != "" {
		n := strings.IndexFunc(text, endsWord)
		if n < 0 {
			n = len(text)
		}
		word := text[:max(n, 1)]
		if text = text[len(word):]; strings.ContainsAny(word, "0123456789") {
			word = "0"
		}
		shape.WriteString(word)
	}
	return shape.String()
}
