package textfmt

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// ShellQuote returns s in single quotes, as one word of a POSIX shell.
func ShellQuote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// ShellWord is ShellQuote, but omits the quotes around a plain word.
func ShellWord(s string) string {
	if s != "" && !strings.ContainsFunc(s, needsQuotes) {
		return s
	}
	return ShellQuote(s)
}

// PrintableShellWord is ShellWord for text that a client has sent, whose control characters must
// not reach a terminal. It escapes them with $'...', which some POSIX shells lack.
func PrintableShellWord(s string) string {
	if utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return ShellWord(s)
	}
	// Quotes are escaped as numbers too, so that a shell without $'...' still reads one inert word.
	var b strings.Builder
	for _, c := range []byte(s) {
		if needsQuotes(rune(c)) {
			fmt.Fprintf(&b, `\%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}
	return "$'" + b.String() + "'"
}

func needsQuotes(r rune) bool {
	return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("._-:/", r))
}
