package textfmt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// MaxItems is how many clients, members or faults a message lists.
const MaxItems = 10

// Few returns the first MaxItems items, and a line that counts the rest.
func Few(items []string, noun string) []string { return FewOf(items, len(items), noun) }

// FewOf is Few for n items of which only the first have been formatted.
func FewOf(items []string, n int, noun string) []string {
	if more := n - MaxItems; more > 0 {
		return append(slices.Clip(items[:min(len(items), MaxItems)]), fmt.Sprintf("… and %d more %s", more, noun))
	}
	return items
}

// Ranges formats partition numbers as "0-2 5".
func Ranges(ps []int32) string {
	ps = sorted.Copy(ps)
	var out []string
	for i := 0; i < len(ps); {
		j := i
		for j+1 < len(ps) && ps[j+1] == ps[j]+1 {
			j++
		}
		switch {
		case j == i:
			out = append(out, fmt.Sprint(ps[i]))
		case j == i+1:
			out = append(out, fmt.Sprint(ps[i]), fmt.Sprint(ps[j]))
		default:
			out = append(out, fmt.Sprintf("%d-%d", ps[i], ps[j]))
		}
		i = j + 1
	}
	return strings.Join(out, " ")
}

// SplitTrimmed is strings.Split without the white space around each part.
func SplitTrimmed(s, separator string) []string {
	parts := strings.Split(s, separator)
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return parts
}
