package textfmt

import (
	"fmt"
	"strconv"
	"strings"
)

// Printable quotes a name if it could disturb the layout of a report.
func Printable(name string) string {
	if quoted := strconv.Quote(name); quoted[1:len(quoted)-1] != name {
		return quoted
	}
	return name
}

// Indent indents each line by four spaces.
func Indent(text string) string { return "    " + strings.ReplaceAll(text, "\n", "\n    ") }

// JoinFirst joins the first n parts with commas, and counts the others.
func JoinFirst(parts []string, n int) string {
	if len(parts) <= n {
		return strings.Join(parts, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(parts[:n], ", "), len(parts)-n)
}
