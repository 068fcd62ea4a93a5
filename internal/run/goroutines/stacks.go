package goroutines

import (
	"fmt"
	"runtime"
	"runtime/pprof"
	"strconv"
	"strings"
)

// A group is some goroutines that have the same stack.
type group struct {
	stack []uintptr
	count int
}

// profile returns the goroutines that have a label.
func profile() map[Label][]group {
	var text strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&text, 1) // a Builder returns no error
	all := map[Label][]group{}
	// Only a profile always shows labels. A line "COUNT @ PC PC ..." precedes the line with its labels.
	var previous string
	for line := range strings.Lines(text.String()) {
		_, value, hasLabel := strings.Cut(line, `"`+labelKey+`":"`)
		var label Label
		if hasLabel {
			_, _ = fmt.Sscanf(value, "%d", &label)
			all[label] = append(all[label], parseGroup(previous))
		}
		previous = line
	}
	return all
}

// IsIn reports whether a goroutine with the label is in a call of a function, which is given with its
// import path. It briefly stops the program.
func (l Label) IsIn(function string) bool {
	return anyCalls(profile()[l], func(name string) bool { return name == function })
}

// WithKafkaClient returns the labels that have a goroutine in the code of a Kafka client. It briefly
// stops the program.
func WithKafkaClient() map[Label]bool {
	labels := map[Label]bool{}
	for label, groups := range profile() {
		labels[label] = anyCalls(groups, isKafkaClient)
	}
	return labels
}

func anyCalls(groups []group, fits func(function string) bool) bool {
	for _, g := range groups {
		for frames, more := runtime.CallersFrames(g.stack), true; more; {
			var f runtime.Frame
			f, more = frames.Next()
			if fits(f.Function) {
				return true
			}
		}
	}
	return false
}

func parseGroup(line string) (g group) {
	count, addresses, _ := strings.Cut(line, " @ ")
	for address := range strings.FieldsSeq(addresses) {
		pc, _ := strconv.ParseUint(address, 0, 64)
		g.stack = append(g.stack, uintptr(pc))
	}
	g.count, _ = strconv.Atoi(count)
	return g
}

// maxDump limits the size of a dump of all goroutines.
const maxDump = 256 << 20

// Dump returns the stack of each other goroutine, or nil if there are too many. It stops the world.
func Dump() []string {
	for size := min(runtime.NumGoroutine()*(4<<10), maxDump); size <= maxDump; size *= 2 {
		buf := make([]byte, size)
		if n := runtime.Stack(buf, true); n < size {
			return strings.Split(string(buf[:n]), "\n\n")[1:]
		}
	}
	return nil
}
