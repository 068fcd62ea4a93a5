//go:build faketime && linux && !nonlinux

package watchdog

import "slices"

// This package cannot import strings; see its documentation.

func hasPrefix(text string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return len(text) >= len(p) && text[:len(p)] == p })
}

func contains(text, part string) bool {
	for i := range len(text) {
		if hasPrefix(text[i:], part) {
			return true
		}
	}
	return false
}

// withoutHeaders removes the runtime's headers. It writes each at once, so no read splits one.
func withoutHeaders(raw string) (output []byte) {
	const magic, headerSize = "\x00\x00PB", 16
	for raw != "" {
		if len(raw) >= headerSize && hasPrefix(raw, magic) {
			raw = raw[headerSize:]
		} else {
			output, raw = append(output, raw[0]), raw[1:]
		}
	}
	return output
}
