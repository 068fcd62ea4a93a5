package instances

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/logdigest"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// entry is the state of one or more instances. Their errors may differ in time, count and detail.
type entry struct {
	names             []string
	requests, program []string
	errors            []journal.ClientError
}

// String returns the result of Lines, indented and each after a line break.
func (r Report) String() string { return textfmt.Lines(r.Lines()) }

// Lines describes the instances. It looks up the goroutines now, which is expensive, so call it only
// for a failure that is shown.
func (r Report) Lines() []string {
	var places map[goroutines.Label][]goroutines.Place
	if slices.ContainsFunc(r.instances, func(in *instance) bool { return in.Label != 0 }) {
		places = goroutines.Places()
	}
	var entries []*entry
	omitted := 0
	for _, in := range r.instances {
		e := r.entry(in, places[in.Label])
		switch i := slices.IndexFunc(entries, e.equal); {
		case len(e.requests)+len(e.errors)+len(e.program) == 0:
		case i >= 0:
			entries[i].merge(e)
		case len(entries) < maxEntries:
			entries = append(entries, e)
		default:
			omitted++
		}
	}
	lines := slices.Clone(r.repeats)
	for _, e := range entries {
		lines = append(lines, "state of "+list(e.names)+":")
		for _, line := range slices.Concat(e.requests, r.errorLines(e.errors), e.program) {
			lines = append(lines, "    "+display.OneLine(line))
		}
	}
	if omitted > 0 {
		lines = append(lines, "… and the state of "+textfmt.Count(omitted, "more instance"))
	}
	return lines
}

func (r Report) entry(in *instance, places []goroutines.Place) *entry {
	e := &entry{names: []string{in.name}, errors: slices.Clone(in.errors)}
	sorted.Func(in.delays, func(a, b transport.Delay) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Key, b.Key), strings.Compare(a.Name, b.Name), cmp.Compare(b.Bytes, a.Bytes))
	})
	for rest := in.delays; len(rest) > 0 && len(e.requests) < maxDelays; {
		first := rest[0]
		var apis []string
		for ; len(rest) > 0 && rest[0].Kind == first.Kind && rest[0].Name == first.Name; rest = rest[1:] {
			apis = append(apis, rest[0].Key.String())
		}
		e.requests = append(e.requests, delayText(first, list(slices.Compact(apis))))
	}
	if in.givenUp != nil {
		e.requests = slices.Insert(e.requests, 0, r.givenUpText(in.givenUp)) // a held request is usually its retry
	}
	if m := in.returned; m != nil {
		e.requests = append(e.requests, fmt.Sprintf("it returned to group %s as static member %s with another subscription, %s; no assignor has run since",
			display.Name(m.Group), display.Name(m.Instance), list(m.Topics)))
	}
	e.requests = append(e.requests, in.positions.lines()...)
	if in.Restarts > 0 {
		e.program = []string{"restarted " + textfmt.Times(in.Restarts)}
	}
	e.program = slices.Concat(e.program, placeLines(places), outputLines(in.Output))
	return e
}

func (e *entry) equal(other *entry) bool {
	return slices.Equal(e.requests, other.requests) && slices.Equal(e.program, other.program) &&
		slices.EqualFunc(e.errors, other.errors, func(a, b journal.ClientError) bool {
			return a.Key == b.Key && a.Code == b.Code && a.Resource == b.Resource && a.Group == b.Group && a.Passed == b.Passed
		})
}

func (e *entry) merge(other *entry) {
	e.names = append(e.names, other.names...)
	for i, added := range other.errors {
		count := e.errors[i].Count + added.Count
		if added.At.After(e.errors[i].At) {
			e.errors[i] = added
		}
		e.errors[i].Count = count
	}
}

func delayText(d transport.Delay, apis string) string {
	name, holds := display.Bounded(d.Name), "the broker holds its "+apis
	switch d.Kind {
	case transport.ByRule:
		return fmt.Sprintf("%s blocks the %s, and all later requests on that connection", name, apis)
	case transport.ByRebalance:
		return fmt.Sprintf("%s during a rebalance of group %s", holds, name)
	case transport.ByLockstep:
		return fmt.Sprintf("%s until the test admits it to group %s", holds, name)
	case transport.ByMinBytes:
		return fmt.Sprintf("%s for up to %s: it asks for a minimum of %d bytes, and %d are available", holds, d.Limit, d.MinBytes, d.Bytes)
	case transport.ByFollowers:
		return fmt.Sprintf("%s until all in-sync replicas of %s have the records", holds, name)
	}
	return fmt.Sprintf("a quota has muted its connection for %s after its %s", d.Limit.Round(time.Millisecond), apis)
}

func (r Report) givenUpText(g *transport.GivenUp) string {
	when, waited, what := "at", g.Waited.Round(time.Millisecond).String(), g.Name
	if g.AtMost {
		when, waited = "by", "at most "+waited
	}
	switch g.Kind {
	case transport.ByRebalance:
		what = "a rebalance of group " + g.Name
	case transport.ByLockstep:
		what = "its admission to group " + g.Name
	case transport.ByMinBytes:
		what = fmt.Sprintf("a minimum of %d bytes", g.MinBytes)
	case transport.ByFollowers:
		what = "the in-sync replicas of " + g.Name
	}
	return fmt.Sprintf("it closed a connection %s +%.3fs, when its %s had waited %s for %s",
		when, g.At.Sub(r.started).Seconds(), g.Key, waited, what)
}

func (r Report) errorLines(errors []journal.ClientError) (lines []string) {
	for _, e := range errors {
		text := fmt.Sprintf("%s failed %s with %s,", e.Key, textfmt.Times(e.Count), e.Code)
		if e.Count > 1 {
			text += " most recently"
		}
		text += fmt.Sprintf(" at +%.3fs", e.At.Sub(r.started).Seconds())
		switch {
		case e.Resource == "":
		case e.Partition >= 0:
			text += fmt.Sprintf(" for %s-%d", e.Resource, e.Partition)
		default:
			text += fmt.Sprintf(" for %q", e.Resource)
		}
		if e.Group != "" && e.Group != e.Resource {
			text += " in group " + e.Group
		}
		if e.Detail != "" {
			text += ": " + strings.TrimSuffix(e.Detail, ".")
		}
		if e.Passed {
			text += fmt.Sprintf("; a later %s had no error", e.Key)
		}
		lines = append(lines, text)
	}
	return lines
}

func placeLines(places []goroutines.Place) (lines []string) {
	var others []string
	for _, p := range places {
		if p.Unread != "" { // these come first, and there are at most maxPlaces
			lines = append(lines, "its client is blocked until the application reads the channel of "+p.Unread)
			continue
		}
		if len(lines) == maxPlaces {
			others = append(others, p.Site)
			continue
		}
		who, what := "a goroutine is", "running"
		if p.Count > 1 {
			who = fmt.Sprintf("%d goroutines are", p.Count)
		}
		if p.Call != "" {
			what = "in " + p.Call
		}
		lines = append(lines, fmt.Sprintf("%s %s at %s (%s)", who, what, p.Site, p.Function))
	}
	if len(others) > 0 {
		lines[maxPlaces-1] += "; others are at " + list(others)
	}
	return lines
}

// outputLines returns the last lines of a child's output. Equal lines in a row count as one. If none
// of them is an error, the latest error takes the place of the first.
func outputLines(output string) (lines []string) {
	var previous string
	for raw := range strings.SplitSeq(output, "\n") {
		switch line := textfmt.LogLine(raw); line {
		case "":
		case previous: // only the end of the output is kept, so the count is unknown
			lines[len(lines)-1] = "printed repeatedly: " + line
		default:
			previous, lines = line, append(lines, "printed: "+line)
		}
	}
	from := max(0, len(lines)-maxOutput)
	for i, line := range slices.Backward(lines) {
		if logdigest.IsError(line) {
			lines[max(i, from)] = line
			break
		}
	}
	return lines[from:]
}

// list returns "a", "a and b" or "a, b and c", and counts the names beyond the first few.
func list(names []string) string {
	var shown []string
	for _, name := range names[:min(len(names), textfmt.MaxItems)] {
		if name == "" {
			shown = append(shown, "the client without an ID")
		} else {
			shown = append(shown, display.Name(name))
		}
	}
	if more := len(names) - len(shown); more > 0 {
		shown = append(shown, fmt.Sprint(more, " more"))
	}
	last := len(shown) - 1
	if last <= 0 {
		return cmp.Or(strings.Join(shown, ""), "nothing")
	}
	return strings.Join(shown[:last], ", ") + " and " + shown[last]
}
