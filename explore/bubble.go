package explore

import (
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// Time in a bubble advances only while all of its goroutines are durably blocked, which a wait for
// a mutex is not. A client that holds a mutex across a delayed request, as kafka-go does, freezes
// its bubble. Only goroutine dumps show this. If their format changes, RunTimeout still applies.

var bubbleTag = regexp.MustCompile(`synctest bubble \d+`)

// currentBubble returns the tag of the caller's bubble in goroutine dumps, or "".
func currentBubble() string {
	buf := make([]byte, 128)
	return string(bubbleTag.Find(buf[:runtime.Stack(buf, false)]))
}

// activeGoroutines returns the stacks of the goroutines that keep a bubble's time from advancing,
// and reports whether all of them wait for a mutex.
func activeGoroutines(bubble string) (stacks string, frozen bool) {
	if bubble == "" {
		return "", false
	}
	buf := make([]byte, min(runtime.NumGoroutine()*(4<<10), 64<<20))
	n := runtime.Stack(buf, true)
	frozen = n < len(buf)
	var active []string
	for stack := range strings.SplitSeq(string(buf[:n]), "\n\n") {
		header, _, _ := strings.Cut(stack, "\n")
		if bubbleTag.FindString(header) == bubble && !strings.Contains(header, "(durable)") {
			active = append(active, stack)
			frozen = frozen && strings.Contains(header, "Mutex.")
		}
	}
	return strings.Clone(strings.Join(active, "\n")), frozen && len(active) > 0
}

// freezes remembers what froze a bubble, so that similar schedules go straight to real time.
type freezes struct {
	always bool
	faults []Fault
}

// add blames the last fault that fired before a freeze.
func (z *freezes) add(fired Schedule) {
	if len(fired) == 0 {
		z.always = true
	} else {
		z.faults = append(z.faults, fired[len(fired)-1])
	}
}

func (z *freezes) expected(s Schedule) bool {
	return z.always || slices.ContainsFunc(s, func(f Fault) bool {
		return slices.ContainsFunc(z.faults, func(known Fault) bool { return known.Kind == f.Kind && known.Step.API == f.Step.API })
	})
}
