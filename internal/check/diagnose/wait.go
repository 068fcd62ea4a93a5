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

// Subject is what a failed call was waiting for. It selects the causes that Explain looks for.
type Subject int

// The subjects.
const (
	General       Subject = iota // such as a request, or an assertion about the past
	Members                      // a group's members, assignment or fetches
	Commits                      // the lag, commits or acknowledgements of one group or of all
	Records                      // the records of a topic
	ProcessesOnly                // only a process that has ended can be a cause
)

// Wait describes a failed wait or assertion.
type Wait struct {
	// These fields say what the call is about.
	For         Subject
	Group       string // "" if the call is not about one group
	Process     string // the full name of the only process that the call is about, or ""
	Topic       string // for Records and Mismatch
	AcceptsOnly bool   // for Commits: Group.Only can limit the call to some topics

	// These fields say which members the call needs.
	Size      int      // their number
	ExactSize bool     // the call needs exactly Size members, and admits them in lockstep
	Named     []string // their names

	// These fields say what the call has found itself.
	Hints    []string // reasons for the failure
	Mismatch bool     // Topic has records that the call does not expect

	// These fields say how the call has ended. VirtualTimeout and RealTimers exclude each other.
	Unfinished     bool   // the call is a wait whose context has ended
	VirtualTimeout bool   // the wait has expired in a synctest bubble
	RealTimers     string // the result of faketime.Mark.RealTimers, if the wait has expired on that clock
}

// Explain returns the lines of a failed wait's causes, and the state of its instances. It is the only
// place that chooses and ranks causes. The first lines name the processes that have ended.
func (c Cluster) Explain(w Wait) (first, rest []string, state instances.Report) {
	hints := Possible.Of("reasons", w.Hints...)
	if w.Group != "" {
		hints.rank = Certain
	}
	all := []Cause{hints, Possible.Of("processes", c.FatalStops(w.Process)...), Certain.Of("scripted members", c.StoppedMembers...)}
	registry := Certain.Of("faults of the schema registry", c.RegistryFaults...)
	var events []groups.Event
	canInspectBroker, isAboutRecords := !c.Closed && !c.Real, w.Mismatch || w.For == Records
	if canInspectBroker && (w.For != ProcessesOnly || isAboutRecords) {
		events = c.Broker.Journal.HistoryVisibleTo(c.Scope)
	}
	switch {
	case c.Closed: // the broker can no longer be inspected
	case w.For == ProcessesOnly:
		state = c.state(w, nil)
	case !c.Real:
		all = slices.Concat(all, []Cause{registry}, c.brokerCauses(w, events))
		state = c.state(w, events)
	case w.AcceptsOnly:
		all = slices.Concat(all, []Cause{registry}, c.Lag(w.Group).Causes())
	default:
		all = append(all, registry)
	}
	ends := Ends(c.Processes)
	// A search causes such events itself, and has its own rules to explain a failure.
	if canInspectBroker && !c.Searching {
		if isAboutRecords {
			all = append(all, c.earlierEvents(w)...)
		}
		if isAboutRecords || w.For == Commits || (w.For == General && w.Unfinished) {
			all = append(all, c.discards(w, events, AnyCertain(ends) || AnyCertain(all...))...)
		}
	}
	if w.VirtualTimeout {
		isExplained := AnyCertain(ends) || AnyCertain(all...) || state.HasPersistentError()
		all = append(all, virtualTimeout(isExplained))
	}
	if w.RealTimers != "" && canInspectBroker {
		all = append(all, c.realTimers(w))
	}
	first, rest = Lines(ends, all)
	return first, rest, state
}

// realTimers returns the hint about the timers of outside servers, if a process may have called one.
func (c Cluster) realTimers(w Wait) Cause {
	var lines []string
	for _, name := range c.Broker.Processes.Callers(c.Scope) {
		line := fmt.Sprintf("process %q has called another system; %s", display.Bounded(name), w.RealTimers)
		lines = append(lines, line)
	}
	cause := Background.Of("processes", lines...)
	cause.lines = lines[:min(len(lines), 1)] // the others would repeat the hint
	return cause
}

func (c Cluster) state(w Wait, events []groups.Event) instances.Report {
	isAboutThePast := (w.For == General || w.For == ProcessesOnly) && !w.Unfinished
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
	text := "the wait ran in a synctest bubble, so its time was virtual " +
		"and passed as soon as all goroutines were blocked"
	if !isExplained {
		text += "; if the application sleeps or backs off for longer, " +
			"raise WaitLimit, or the timeout of the context that you passed"
	}
	return Background.Of("", text)
}

// brokerCauses returns the causes that only an embedded broker can show.
func (c Cluster) brokerCauses(w Wait, events []groups.Event) []Cause {
	all := c.obstacles(w, events)
	if w.For == General {
		return append(all, Possible.Of("races", c.Group(w.Group).Races()...))
	}
	all = append(all, c.hiddenTopics(w.Topic))
	if w.Unfinished && w.For != Members {
		all = append(all, c.slowWriters())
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
	all := []Cause{
		g.malformedSubscriptions(),
		g.rejectedJoins(w),
		g.silentMembers(w),
		g.badSubscriptions(),
		g.duplicateInstances(),
		g.abandonedOffsetFetches(),
		g.piledUpCommits(),
	}
	switch {
	case w.For != Members:
		all = append(all, g.unreadInput(w)...)
	case g.lacksMembers(w): // no order of joins would supply a missing member
		all = append(all, Background.Of("races", g.Races()...))
	default:
		all = append(all, Possible.Of("races", g.Races()...))
	}
	if w.Group == "" { // the failure names no group, so each line names its own
		prefix := "group " + display.Name(g.id) + ": "
		for i := range all {
			all[i].addPrefix(prefix)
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
		seen[e.Group] = true
		g := c.Group(e.Group).facts(events)
		// If all processes are its members, none is left to write the topic. Its names may be swapped.
		isOutside := func(p Process) bool { return !HasMember(g.state, p.Name) }
		hasWriter := len(c.Processes) == 0 || slices.ContainsFunc(c.Processes, isOutside)
		isDownstream := len(g.topics) == 1 && g.topics[w.Topic] && hasWriter
		if !isDownstream && g.isInUse() {
			all = append(all, g)
		}
		if len(seen) == textfmt.MaxItems {
			break
		}
	}
	return all
}
