package textfmt

import "strings"

// The limits of a failure's text, in bytes. Lists have their own limits, so few failures reach these.
const (
	maxTextBytes = 30 << 10
	maxLineBytes = 2 << 10
	minLineBytes = 256 // a line of this length is never cut
)

// Shorten omits the middle of the longest lines until the text is within its limit. Whole lines are omitted
// last, because any of them may have the cause.
func Shorten(text string) string {
	if len(text) <= maxLineBytes {
		return text
	}
	lines := strings.Split(text, "\n")
	for limit := maxLineBytes; limit >= minLineBytes; limit /= 2 {
		for i, line := range lines {
			lines[i] = omitMiddle(line, limit, " ")
		}
		if text = strings.Join(lines, "\n"); len(text) <= maxTextBytes {
			break
		}
	}
	return omitMiddle(text, maxTextBytes, "\n")
}

// omitMiddle returns at most limit bytes. It cuts at a separator if there is one.
func omitMiddle(text string, limit int, separator string) string {
	if len(text) <= limit {
		return text
	}
	const note = "… (text omitted) …"
	head, tail := text[:limit*2/3-len(note)-2*len(separator)], text[len(text)-limit/3:]
	if at := strings.LastIndex(head, separator); at > len(head)/2 {
		head = head[:at]
	}
	if before, after, ok := strings.Cut(tail, separator); ok && len(before) < len(after) {
		tail = after
	}
	return strings.ToValidUTF8(head, "") + separator + note + separator + strings.ToValidUTF8(tail, "")
}
