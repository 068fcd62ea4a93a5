// Package javatext reproduces the Java behavior that clients can observe in a broker: how it
// decodes bytes as text, how it formats doubles, and the iteration order of its hash maps.
package javatext

import (
	"strings"
	"unicode/utf8"
)

// Of decodes b as Kafka decodes a string, replacing invalid UTF-8 with U+FFFD. As in Java, one
// U+FFFD replaces the longest valid prefix of a malformed character, or a whole encoded surrogate.
// Go would replace each of those bytes separately.
func Of(b []byte) string {
	if utf8.Valid(b) {
		return string(b)
	}
	var s strings.Builder
	for len(b) > 0 {
		c, n := utf8.DecodeRune(b)
		if c == utf8.RuneError && n == 1 {
			n = malformed(b)
		}
		s.WriteRune(c)
		b = b[n:]
	}
	return s.String()
}

// malformed returns the number of bytes at the start of b that one U+FFFD replaces.
func malformed(b []byte) int {
	size, low, high := 1, byte(0x80), byte(0xbf) // low and high bound the second byte
	switch c := b[0]; {
	case c == 0xe0:
		size, low = 3, 0xa0
	case c >= 0xe1 && c <= 0xef: // includes 0xed, which starts the surrogates
		size = 3
	case c == 0xf0:
		size, low = 4, 0x90
	case c >= 0xf1 && c <= 0xf3:
		size = 4
	case c == 0xf4:
		size, high = 4, 0x8f
	}
	n := 1
	for n < min(size, len(b)) && low <= b[n] && b[n] <= high {
		n, low, high = n+1, 0x80, 0xbf
	}
	return n
}
