package bubble

import (
	"regexp"
	"runtime"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
)

// ID identifies a bubble. It is zero outside of one.
type ID uint64

// Current returns the ID of the caller's bubble.
func Current() ID { return caller().bubble }

// caller returns the calling goroutine, with only the start of its stack.
func caller() goroutine {
	buf := make([]byte, 128)
	g, _ := parseGoroutine(string(buf[:runtime.Stack(buf, false)]))
	return g
}

// goroutine is an entry of a goroutine dump.
type goroutine struct {
	id     uint64
	state  string // such as "IO wait" or "select (durable)"
	bubble ID
	stack  string
}

var header = regexp.MustCompile(`^goroutine (\d+) [^\[]*\[([^,\]]+)(?:.*?, synctest bubble (\d+))?`)

// The garbage collector and the goroutineleak profile add these marks to an unchanged state.
var withoutRuntimeMarks = strings.NewReplacer(" (scan)", "", " (leaked)", "")

func parseGoroutine(text string) (g goroutine, ok bool) {
	first, stack, _ := strings.Cut(text, "\n")
	m := header.FindStringSubmatch(first)
	if m == nil {
		return g, false
	}
	id, _ := strconv.ParseUint(m[1], 10, 64)
	bubble, _ := strconv.ParseUint(m[3], 10, 64)
	return goroutine{id, withoutRuntimeMarks.Replace(m[2]), ID(bubble), stack}, true
}

// dump returns all other goroutines in order of ID, or nil if there are too many. It stops the world.
func dump() (all []goroutine) {
	for _, text := range goroutines.Dump() {
		if g, ok := parseGoroutine(text); ok {
			all = append(all, g)
		}
	}
	sorted.Func(all, func(a, b goroutine) int { return int(a.id - b.id) })
	return all
}

// wait classifies the state of a goroutine.
type wait int

const (
	busy    wait = iota // running, runnable, or waiting for the runtime
	durable             // does not keep time from advancing
	lock
	socket
	systemCall
	outside // a channel or WaitGroup that does not belong to the bubble
)

func (g goroutine) wait() wait {
	switch s := g.state; {
	case strings.Contains(s, "(durable)"), strings.Contains(s, "(nil chan)"), s == "select (no cases)":
		return durable
	case strings.Contains(s, "Mutex."):
		return lock
	case s == "IO wait":
		return socket
	case s == "syscall" && !strings.Contains(g.stack, "_Cfunc_") || strings.Contains(g.stack, "_Cfunc_getaddrinfo"):
		return systemCall // other C calls may be computing
	case s == "select", s == "chan receive", s == "chan send", s == "sync.WaitGroup.Wait":
		return outside
	}
	return busy
}

// The runner's own calls start with one of these, and are left out of reports.
const (
	runner = "github.com/fakekafka/fakekafka/internal/run/bubble.limits."
	facade = "github.com/fakekafka/fakekafka/fakekafka.Bubble."
)

// runsTest reports whether g runs the test's function and cleanups.
func (g goroutine) runsTest() bool { return strings.Contains(g.stack, "\ntesting.tRunner(") }

// drivesTest reports whether g runs the test or is the goroutine that advances the bubble's time.
func (g goroutine) drivesTest() bool {
	return g.runsTest() || strings.HasPrefix(g.state, "synctest.Run")
}

// frame is a call in a stack.
type frame struct {
	function string // with its import path, or "created by " and that
	site     string // FILE:LINE
}

const createdBy = "created by "

// frames returns the calls of the goroutine outside the standard library, innermost first. The go
// statement is last, and is included even if it is in the standard library when there is no other.
func (g goroutine) frames() []frame {
	var frames []frame
	lines := strings.Split(g.stack, "\n")
	for i := 1; i < len(lines); i++ {
		site, ok := strings.CutPrefix(lines[i], "\t")
		if !ok {
			continue
		}
		site, _, _ = strings.Cut(site, " +0x")
		function, creator := strings.CutPrefix(lines[i-1], createdBy)
		if creator {
			if function, _, _ = strings.Cut(function, " in goroutine "); !goroutines.IsStandard(function) || frames == nil && !g.runsTest() {
				frames = append(frames, frame{createdBy + function, site})
			}
			break
		}
		if args := strings.LastIndexByte(function, '('); args > 0 && !goroutines.IsStandard(function) &&
			!strings.HasPrefix(function, runner) && !strings.HasPrefix(function, facade) {
			frames = append(frames, frame{function[:args], site})
		}
	}
	return frames
}
