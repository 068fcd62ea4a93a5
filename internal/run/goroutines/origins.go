package goroutines

import (
	"cmp"
	"fmt"
	"path"
	"runtime"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Origin identifies the goroutines that were started in the same way.
type Origin struct {
	entry string // the function of the go statement
	// site is the first line of the user's function, if another one has called it, as in WaitGroup.Go.
	site string
}

// Compare gives origins a fixed order.
func (o Origin) Compare(other Origin) int {
	return cmp.Or(strings.Compare(o.entry, other.entry), strings.Compare(o.site, other.site))
}

// Origins counts the goroutines with the label, except those of fakekafka itself. It briefly stops the
// program.
func (l Label) Origins() map[Origin]int {
	counts := map[Origin]int{}
	for _, g := range profile()[l] {
		var entry, callee, users runtime.Frame
		for frames, more := runtime.CallersFrames(g.stack), true; more; {
			var f runtime.Frame
			f, more = frames.Next()
			if !strings.HasPrefix(f.Function, "runtime.") {
				entry, callee = f, entry
			}
			if isUsers(f) {
				users = f
			}
		}
		if users.Func == nil && strings.HasSuffix(entry.Function, "/sarama.withRecover") { // it begins each goroutine of sarama
			users = callee
		}
		o := Origin{entry: entry.Function}
		if users.Func != nil && !isUsers(entry) {
			file, line := users.Func.FileLine(users.Entry)
			o.site = fmt.Sprintf("%s:%d", path.Base(file), line)
		}
		if isOurs := strings.HasPrefix(o.entry, module) && !isUsers(entry); o.entry != "" && !isOurs {
			counts[o] += g.count
		}
	}
	return counts
}

// Describe names the function of some running goroutines, and the line that has started them.
func (o Origin) Describe() string {
	if o.site != "" {
		return fmt.Sprintf("the function at %s, started through %s", o.site, shortName(o.entry))
	}
	// A profile lacks the go statements, so they come from a dump of all goroutines.
	sites := map[string]int{}
	for _, text := range Dump() {
		stack, creator, _ := strings.Cut(text, "\ncreated by ")
		_, site, ok := strings.Cut(creator, "\t")
		if ok && strings.Contains(stack, "\n"+o.entry+"(") {
			site, _, _ = strings.Cut(strings.TrimSpace(site), " +0x")
			sites[path.Base(site)]++
		}
	}
	likeliest := sorted.KeysFunc(sites, func(a, b string) int { return cmp.Or(sites[b]-sites[a], strings.Compare(a, b)) })
	if len(likeliest) == 0 {
		return shortName(o.entry)
	}
	return shortName(o.entry) + ", started at " + strings.Join(likeliest[:min(len(likeliest), 3)], " or ")
}
