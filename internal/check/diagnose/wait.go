package diagnose

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/check/instances"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Subject is what a failed call was waiting for.
type Subject int

// The subjects.
const (
	Other   Subject = iota // such as a request, or an assertion about the past
	Members                // a group's members, assignment or fetches
	Commits                // the lag, commits or acknowledgements of one group or of all
	Records                // the records of a topic
	Nothing                // only a process that has ended can be a cause
)

// Wait describes a failed wait or assertion.
type Wait struct {
	For     Subject
	Group   string   // "" if it is not about one group
	Process string   // the full name of the only process that it is about, or ""
	Topic   string   // for Records
	Size    int      // the number of members that it needs
	Named   []string // the members that it needs
	Hints   []string // the reasons that the call has found itself
	// RealTimers is the result of faketime.Mark.RealTimers, if the wait has expired on that clock.
	RealTimers string

	Mismatch       bool // Topic has records that the call does not expect
	Unfinished     bool // it is a wait whose context has ended
	VirtualTimeout bool // it has expired in a synctest bubble
	ExactSize      bool // it needs exactly Size members, and admits them in lockstep
	AcceptsOnly    bool // Group.Only can limit it
}

// Explain returns the lines of a failed wait's causes, and the state of its instances. It is the only
// place that chooses and ranks causes. The first lines name the processes that have ended.
func (c Cluster) Explain(w Wait) (first, rest []string, state instances.Report) {
	hints := Possible.Of("reasons", w.Hints...)
	if w.Group != "" {
		hints.rank = Certain
	}
	all := []Cause{hints, Certain.Of("scripted members", c.StoppedMembers...)}
	registry := Certain.Of("faults of the schema registry", c.RegistryFaults...)
	switch {
	case c.Closed:
	case w.For == Nothing:
		state = c.state(w, nil)
	case !c.Real:
		events := c.Broker.Journal.HistoryVisibleTo(c.Scope)
		all, state = slices.Concat(all, []Cause{registry}, c.brokerCauses(w, events)), c.state(w, events)
	case w.AcceptsOnly:
		all = slices.Concat(all, []Cause{registry}, c.Lag(w.Group).Causes())
	default:
		all = append(all, registry)
	}
	// A search causes such events itself, and has its own rules to explain a failure.
	if (w.Mismatch || w.For == Records) && !c.Closed && !c.Real && !c.Searching {
		all = append(all, c.earlierEvents(w)...)
	}
	ends := Ends(c.Processes)
	if w.VirtualTimeout {
		all = append(all, virtualTimeout(AnyCertain(ends) || AnyCertain(all...) || state.HasPersistentError()))
	}
	if w.RealTimers != "" && !c.Closed && !c.Real {
		all = append(all, c.realTimers(w))
	}
	first, rest = Lines(ends, all)
	return first, rest, state
}

// realTimers returns the hint about the timers of outside servers, if a process may have called one.
func (c Cluster) realTimers(w Wait) Cause {
	var lines []string
	for _, name := range c.Broker.Processes.Callers(c.Scope) {
		lines = append(lines, fmt.Sprintf("process %q has called another system; %s", display.Bounded(name), w.RealTimers))
	}
	cause := Background.Of("processes", lines...)
	cause.lines = lines[:min(len(lines), 1)] // the others would repeat the hint
	return cause
}

func (c Cluster) state(w Wait, events []groups.Event) instances.Report {
	isAboutThePast := (w.For == Other || w.For == Nothing) && !w.Unfinished
	if c.Real || isAboutThePast {
		return instances.Report{}
	}
	s := instances.Source{
		Journal: c.Broker.Journal, Servers: c.Broker.Servers, Scope: c.Scope, Events: events,
		Group: w.Group, Topic: w.Topic, Only: w.Process, Returned: c.returnedMembers(w.Group, events),
	}
	for _, p := range c.Processes {
		s.Processes = append(s.Processes, p.State)
	}
	return s.Report()
}

func virtualTimeout(isExplained bool) Cause {
	text := "the wait ran in a synctest bubble, so its time was virtual and passed as soon as all goroutines were blocked"
	if !isExplained {
		text += "; if the application sleeps or backs off for longer, raise WaitLimit, or the timeout of the context that you passed"
	}
	return Background.Of("", text)
}

// brokerCauses returns the causes that only an embedded broker can show.
func (c Cluster) brokerCauses(w Wait, events []groups.Event) []Cause {
	all := c.obstacles(w, events)
	if w.For == Other {
		return append(all, Possible.Of("races", c.Group(w.Group).Races()...))
	}
	traces := c.Broker.ClientTraces(c.Scope)
	needsClient := w.Group == "" // any process may be the one that has work to do
	inputs := map[string]bool{}
	for _, g := range c.groupsOf(w, events) {
		all = append(all, g.causes(w, traces)...)
		needsClient = needsClient || g.lacksMembers(w)
		maps.Copy(inputs, g.topics)
	}
	if needsClient {
		all = append(all, c.absentProcesses()...)
	}
	switch {
	case w.For == Records:
		all = slices.Concat(all, []Cause{c.unknownTopics(traces, inputs)}, c.missingRecords(w.Topic, inputs))
	case w.For == Commits && len(inputs) > 0: // a member that cannot write its output does not commit
		all = append(all, c.unknownTopics(traces, inputs))
	}
	return all
}

// causes returns the group's part of brokerCauses.
func (g groupFacts) causes(w Wait, traces []*broker.ClientTrace) []Cause {
	all := []Cause{g.malformedSubscriptions(), g.rejectedJoins(w), g.silentMembers(w), g.badSubscriptions(), g.duplicateInstances()}
	switch {
	case w.For != Members:
		all = append(all, g.unreadInput(w)...)
	case g.lacksMembers(w): // no order of joins would supply a missing member
		all = append(all, Background.Of("races", g.Races()...))
	default:
		all = append(all, Possible.Of("races", g.Races()...))
	}
	if w.Group == "" {
		for _, cause := range all {
			for i, line := range cause.lines {
				cause.lines[i] = "group " + display.Name(g.id) + ": " + line
			}
		}
		return all
	}
	return append(all, g.nonMembers(w, traces)...)
}

// groupsOf returns the wait's group. Without one, it returns the scope's groups that changed last,
// except those that an earlier test has left behind and those that only read the awaited topic.
func (c Cluster) groupsOf(w Wait, events []groups.Event) (all []groupFacts) {
	if w.Group != "" {
		return []groupFacts{c.Group(w.Group).facts(events)}
	}
	seen := map[string]bool{}
	for _, e := range slices.Backward(events) {
		if e.Group == "" || seen[e.Group] || !strings.HasPrefix(e.Group, c.Scope) {
			continue
		}
		g := c.Group(e.Group).facts(events)
		isDownstream := len(g.topics) == 1 && g.topics[w.Topic]
		if !isDownstream && g.isInUse() {
			all = append(all, g)
		}
		if seen[e.Group] = true; len(seen) == textfmt.MaxItems {
			break
		}
	}
	return all
}
