package jsonl

import (
	"bytes"
	"encoding/hex"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

const unitEscapeSize = len(`\uXXXX`)

// AppendUnescaped appends text to out with its JSON escapes resolved. It keeps invalid escapes.
// No character is longer than its escape, so out may be text[:0].
//
// jsontext.AppendUnquote would replace the bytes of kcat's binary data that are not UTF-8.
func AppendUnescaped(out, text []byte) []byte {
	for {
		i := bytes.IndexByte(text, '\\')
		if i < 0 {
			return append(out, text...)
		}
		c, size := decodeEscape(text[i:])
		out = utf8.AppendRune(append(out, text[:i]...), c) // a lone surrogate becomes U+FFFD
		text = text[i+size:]
	}
}

// decodeEscape decodes the escape at the start of text, or only its backslash if it is invalid.
func decodeEscape(text []byte) (c rune, size int) {
	if unit, ok := escapedUnit(text); ok {
		if utf16.IsSurrogate(unit) {
			low, _ := escapedUnit(text[unitEscapeSize:])
			if pair := utf16.DecodeRune(unit, low); pair != utf8.RuneError {
				return pair, 2 * unitEscapeSize
			}
		}
		return unit, unitEscapeSize
	}
	if len(text) > 1 {
		if i := strings.IndexByte(`"\/bfnrt`, text[1]); i >= 0 {
			return rune("\"\\/\b\f\n\r\t"[i]), 2
		}
	}
	return '\\', 1
}

// escapedUnit returns the code unit of the \uXXXX at the start of text, if there is one.
func escapedUnit(text []byte) (rune, bool) {
	if len(text) < unitEscapeSize || !bytes.HasPrefix(text, []byte(`\u`)) {
		return 0, false
	}
	var unit [2]byte
	if _, err := hex.Decode(unit[:], text[2:unitEscapeSize]); err != nil {
		return 0, false
	}
	return rune(unit[0])<<8 | rune(unit[1]), true
}
