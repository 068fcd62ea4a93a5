package report

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// Evidence is what has happened on one cluster. It explains a problem, and never decides one.
type Evidence struct {
	Activity

	Contract verdict.Contract
	InputAt  func(verdict.Place) *verdict.Input // may return nil
	Owners   map[int32]string
	WhyOnce  string // why an undisturbed input must have no duplicate, if the workload has a reason of its own

	IsDatabase       bool // the calls of the service show that its store is one
	IsKafkaGo        bool // the library of its consumer
	AsksForCommitted bool // its fetches have the isolation level read_committed

	Start   time.Time
	Events  []model.Event // of the group and its processes
	Numbers display.Numbers
	Notes   []Note
	Extras  map[int]Span // by the number of each input that has too many effects

	Fetches     []Fetch
	Writers     map[verdict.Place]string // by the start of each batch of the output
	OtherTopics []string                 // that have records, but are not in the contract

	RetryTopics []string                     // those that the service reads, and that are not in the contract
	RetriesOf   func(*verdict.Input) []Retry // the latest in each of those topics
}

// A Note says what the test has done to the service.
type Note struct {
	At      time.Time
	Text    string
	Round   string // its number and a few words, if it is a round of Churn
	IsFinal bool   // it is the stop at the end
	Victim  string // the instance, if it is a crash between a commit and a result
}

// A Span has the indexes of the first and the last note after which something may have happened.
type Span struct{ First, Last int }

// A Fetch is a response with the offsets from First to Last of one partition of the input.
type Fetch struct {
	At          time.Time
	By          string
	Partition   int32
	First, Last int64
}

func (f Fetch) has(at verdict.Place) bool {
	return f.Partition == at.Partition && f.First <= at.Offset && at.Offset <= f.Last
}

func instance(name string) string {
	if name == "" {
		return "an instance"
	}
	return fmt.Sprintf("instance %q", display.Bounded(name))
}

func (e *Evidence) timeOf(at time.Time) string {
	return fmt.Sprintf("+%.3fs", at.Sub(e.Start).Seconds())
}

func (e *Evidence) name(in *verdict.Input) string {
	return fmt.Sprintf("input %d (%s-%d, offset %d)", in.Number, e.Contract.In, in.Record.Partition, in.Record.Offset)
}

// lastFetch returns the latest fetch that fits, or nil.
func (e *Evidence) lastFetch(fits func(Fetch) bool) *Fetch {
	for _, f := range slices.Backward(e.Fetches) {
		if fits(f) {
			return &f
		}
	}
	return nil
}

func (e *Evidence) isRedelivered(at verdict.Place) bool {
	has := func(f Fetch) bool { return f.has(at) }
	return slices.ContainsFunc(e.Fetches[slices.IndexFunc(e.Fetches, has)+1:], has)
}

// writer returns the instance that wrote the output at a place.
func (e *Evidence) writer(partition int32, offset int64) (writer string) {
	for start := offset; writer == "" && start >= 0; start-- {
		writer = e.Writers[verdict.Place{Partition: partition, Offset: start}]
	}
	return writer
}

func (e *Evidence) wrote(partition int32, offset int64) string {
	return fmt.Sprintf("%s wrote it to %s-%d, offset %d", instance(e.writer(partition, offset)), e.Contract.Out, partition, offset)
}

// Explain adds the event, the repeated joins and the timeline to a problem. about is the input that
// has failed, and may be nil.
func (e *Evidence) Explain(p *Problem, about *verdict.Input) {
	notes := e.Notes
	if about != nil && p.Kind == verdict.Lost && p.guilty != nil { // the workload may have gone on before it noticed the loss
		notes = slices.DeleteFunc(slices.Clone(notes), func(n Note) bool {
			isCrashOfCommitter := n.Victim != "" && n.Victim == p.guilty.by
			return n.At.After(p.guilty.at) && !isCrashOfCommitter
		})
	}
	if about != nil && p.isExtraEffect {
		notes = e.notesBeforeExtra(p, about)
	}
	event := Note{At: e.Start, Text: "the cluster had started"}
	if len(notes) > 0 {
		event, p.Earlier = notes[len(notes)-1], listRounds(notes[:len(notes)-1])
	}
	p.Event = event.Text
	if about != nil && p.Input == "" {
		p.Input = e.name(about)
	}
	if p.Kind == verdict.Other { // the error of an instance may follow from an earlier problem of its group
		p.Facts = append(e.expiry(event.At), p.Facts...)
	}
	if p.Kind == verdict.Stuck || p.Kind == verdict.Unstable || p.Kind == verdict.Uncommitted {
		p.Facts = append(p.Facts, e.repeatedJoins(event.At, about)...)
	}

	if p.Kind != verdict.Reordered { // the timeline has no writes
		e.addTimeline(p, event)
	}
}

// addTimeline shows the event among the group's own, and the guilty commit or else the latest events.
func (e *Evidence) addTimeline(p *Problem, event Note) {
	at := slices.IndexFunc(e.Events, func(other model.Event) bool { return other.At.After(event.At) })
	if at < 0 {
		at = len(e.Events)
	}
	events := slices.Insert(slices.Clone(e.Events), at, model.Event{At: event.At, Kind: "EVENT", Cause: event.Text})
	focus := len(events) - 1
	// The problem may come from earlier evidence, in which the commit had another index.
	if c := e.firstCommit(p.guilty.equals); c != nil {
		if focus = c.event; focus >= at {
			focus++
		}
		p.commitRow = fmt.Sprintf("the commit: %s committed offset %d of %s-%d at %s", instance(c.by), c.Offset, e.Contract.In, c.Partition, e.timeOf(c.at))
	}
	p.Timeline = timeline.Excerpt(events, e.Numbers, e.Start, []int{focus, at}, TimelineRows)
}

// notesBeforeExtra returns the notes up to the one after which an input got an extra effect. If the
// store was not read at each of them, it chooses the likeliest and adds that doubt to the problem.
func (e *Evidence) notesBeforeExtra(p *Problem, in *verdict.Input) []Note {
	span, ok := e.Extras[in.Number]
	if !ok {
		return e.Notes
	}
	if span.First >= span.Last {
		return e.Notes[:span.Last+1]
	}
	p.Facts = append(p.Facts, "the event is not certain; the effect has appeared at some time since "+e.timeOf(e.Notes[span.First].At))
	fetch := e.lastFetch(func(f Fetch) bool { return f.has(in.Place()) })
	isRedelivered := e.isRedelivered(in.Place())
	i := span.Last
	for i > span.First && (e.Notes[i].IsFinal || (isRedelivered && e.Notes[i].At.After(fetch.At))) {
		i--
	}
	return e.Notes[:i+1]
}

// expiry describes the first member that has expired since a time, if any.
func (e *Evidence) expiry(since time.Time) []string {
	for _, event := range e.Events {
		if event.Kind == model.EventExpired && !event.At.Before(since) {
			return []string{fmt.Sprintf("at %s, a member of %s had expired: %s", e.timeOf(event.At), instance(event.ClientID), display.OneLine(event.Cause))}
		}
	}
	return nil
}

// repeatedJoins shows what the instance that keeps joining had fetched each time. If that is always
// the same input, its handling probably ends the instance's session.
func (e *Evidence) repeatedJoins(since time.Time, about *verdict.Input) (lines []string) {
	const minJoins, maxShown = 5, 3 // two instances need up to four joins each to settle
	joins, rejoiner := map[string][]time.Time{}, ""
	for _, event := range e.Events {
		isJoin := event.Kind == model.EventJoined || event.Kind == model.EventRejoined || event.Kind == model.EventReplaced
		if isJoin && !event.At.Before(since) {
			joins[event.ClientID] = append(joins[event.ClientID], event.At)
		}
	}
	for _, name := range sorted.Keys(joins) {
		if e.joinsAfterFetches(name, joins[name]) > e.joinsAfterFetches(rejoiner, joins[rejoiner]) {
			rejoiner = name
		}
	}
	if len(joins[rejoiner]) < minJoins {
		return nil
	}
	lines = []string{fmt.Sprintf("%s has joined %d times since the event; the last input that it had fetched before its latest joins:",
		instance(rejoiner), len(joins[rejoiner]))}
	for _, join := range joins[rejoiner][len(joins[rejoiner])-maxShown:] {
		f := e.lastFetch(func(f Fetch) bool {
			return f.By == rejoiner && !f.At.After(join) && (about == nil || f.Partition == about.Record.Partition)
		})
		lines = append(lines, "  "+e.timeOf(join)+": "+e.fetched(f))
	}
	return lines
}

// joinsAfterFetches counts the joins, and once more each that follows a fetch of new or repeated
// input. The other members of a group rejoin just as often as the one that causes the rebalances.
func (e *Evidence) joinsAfterFetches(name string, joins []time.Time) int {
	n, next := len(joins), 0
	for _, f := range e.Fetches {
		if f.By != name || next == len(joins) || (next > 0 && !f.At.After(joins[next-1])) {
			continue
		}
		for next < len(joins) && joins[next].Before(f.At) {
			next++
		}
		if next < len(joins) {
			n, next = n+1, next+1
		}
	}
	return n
}

// fetched names the inputs of a fetch, which may be nil.
func (e *Evidence) fetched(f *Fetch) string {
	if f == nil {
		return "none"
	}
	var inputs []*verdict.Input
	for offset := f.First; offset <= f.Last; offset++ {
		if in := e.InputAt(verdict.Place{Partition: f.Partition, Offset: offset}); in != nil {
			inputs = append(inputs, in)
		}
	}
	switch len(inputs) {
	case 0:
		return "none"
	case 1:
		return e.name(inputs[0])
	}
	return fmt.Sprintf("%s, in a fetch that began with %s", e.name(inputs[len(inputs)-1]), e.name(inputs[0]))
}
