package display

import (
	"fmt"
	"unicode/utf16"
	"unicode/utf8"
)

// JSONLine returns a copy of compact JSON that has the same value and escapes the same characters
// as [OneLine]. JSON itself allows DEL, the C1 controls and the marks that reorder text.
func JSONLine(text []byte) []byte {
	out := make([]byte, 0, len(text)+1)
	for _, r := range string(text) {
		if !unprintable(r) {
			out = utf8.AppendRune(out, r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			out = fmt.Appendf(out, `\u%04x`, unit)
		}
	}
	return out
}
