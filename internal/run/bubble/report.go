package bubble

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/goroutines"
)

const (
	maxGoroutines = 6 // per list
	maxFrames     = 8 // per goroutine
)

// frozenReport explains a stalled bubble. withholding names the test's pauses and holds.
func (s Snapshot) frozenReport(after time.Duration, withholding []string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "the bubble is frozen: for %s, these waits have kept its virtual time from advancing:\n", after)
	blockers := s.blockers()
	b.WriteString(describe(blockers))
	if holders := s.possibleHolders(); len(holders) > 0 {
		b.WriteString("\nThe lock may be held by:\n" + describe(holders))
	}
	if i := slices.IndexFunc(s.goroutines, goroutine.runsTest); i >= 0 && s.goroutines[i].wait() == durable && s.goroutines[i].frames() != nil {
		b.WriteString("\nThe test is at:\n" + describe(s.goroutines[i:i+1]))
	}
	b.WriteString("\nWhat to do:")
	if len(withholding) > 0 && s.Locked() {
		fmt.Fprintf(&b, "\n  - The lock's holder may wait for a response that the test withholds: %s. %s", strings.Join(withholding, "; "), withheldAdvice)
	}
	for _, text := range adviceFor(blockers) {
		b.WriteString("\n  - " + text)
	}
	return b.String()
}

// possibleHolders guesses which goroutines hold the locks, which the runtime does not record: those
// that are durably blocked in a method of the same type, or else in the same file, as a waiter.
func (s Snapshot) possibleHolders() []goroutine {
	var scopes []string
	for _, g := range s.waiting(lock) {
		if frames := g.frames(); len(frames) > 0 {
			scopes = append(scopes, frames[0].scope())
		}
	}
	return slices.DeleteFunc(s.waiting(durable), func(g goroutine) bool {
		return !slices.ContainsFunc(g.frames(), func(f frame) bool {
			return !strings.HasPrefix(f.function, createdBy) && slices.Contains(scopes, f.scope())
		})
	})
}

// scope returns the receiver type of a method, or the file of another function.
func (f frame) scope() string {
	if receiver, _, ok := strings.Cut(f.function, ")."); ok {
		return receiver
	}
	return f.site[:max(0, strings.LastIndexByte(f.site, ':'))]
}

// remaining describes the goroutines of a bubble that has deadlocked, except those of package testing.
func (s Snapshot) remaining() string {
	return describe(slices.DeleteFunc(slices.Clone(s.goroutines), func(g goroutine) bool {
		return strings.HasPrefix(g.stack, "testing/synctest.")
	}))
}

// describe lists goroutines, each after an empty line. Those with the same calls share an entry.
func describe(goroutines []goroutine) string {
	type entry struct {
		id   uint64
		text string
		more int
	}
	var entries []entry
	for _, g := range goroutines {
		text := g.activity() + ":\n"
		frames := g.frames()
		for i, f := range frames {
			// The innermost calls show the lock or socket, and the outermost show whose it is.
			switch {
			case i < maxFrames/2 || i >= len(frames)-maxFrames/2:
				text += fmt.Sprintf("    %s\n        %s\n", f.shortName(), f.site)
			case i == maxFrames/2:
				text += "    ...\n"
			}
		}
		if i := slices.IndexFunc(entries, func(e entry) bool { return e.text == text }); i >= 0 {
			entries[i].more++
		} else {
			entries = append(entries, entry{id: g.id, text: text})
		}
	}
	var b strings.Builder
	for i, e := range entries {
		if i == maxGoroutines {
			fmt.Fprintf(&b, "\n  ... and goroutines at %d more places\n", len(entries)-i)
			break
		}
		fmt.Fprintf(&b, "\n  goroutine %d ", e.id)
		if e.more > 0 {
			fmt.Fprintf(&b, "(and %d more) ", e.more)
		}
		b.WriteString(e.text)
	}
	return b.String()
}

// shortName omits the directories of the import path.
func (f frame) shortName() string {
	name, creator := strings.CutPrefix(f.function, createdBy)
	if !goroutines.IsStandard(name) {
		name = name[strings.LastIndexByte(name, '/')+1:]
	}
	if creator {
		return createdBy + name
	}
	return name
}

func (g goroutine) activity() string {
	switch g.wait() {
	case lock:
		return "waits for a lock (" + g.state + ")"
	case socket:
		if strings.Contains(g.stack, "\nos.(*File).") {
			return "waits for a pipe or file"
		}
		return "waits for a real socket"
	case systemCall:
		return "waits in a system call"
	case outside:
		return "waits for a channel or WaitGroup from outside the bubble (" + g.state + ")"
	case durable:
		return "is blocked (" + strings.TrimSuffix(g.state, " (durable)") + ")"
	}
	return "is busy (" + g.state + ")"
}
