package traffic

import (
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// An Observer reads the topics, the group and the store of a service. Its methods run on the
// goroutine of its test, and stop that test if they cannot read.
type Observer struct {
	*Requests
	t       testing.TB
	store   *store
	notes   []report.Note
	cursors map[string]match.Cursor // by topic
	news    func() []model.Event

	interruptions *interruptions

	hadRetries bool
}

// NewObserver returns the observer of a cluster on which no instance has started.
func NewObserver(t testing.TB, k *fakekafka.Cluster, group string, c verdict.Contract, source Source) *Observer {
	o := &Observer{Requests: watch(k, group, c), t: t, store: newStore(source), cursors: map[string]match.Cursor{}}
	o.news, o.interruptions = WatchGroup(k, group), watchInterruptions(k, group)
	for _, topic := range append([]string{c.In, c.Out}, c.DeadLetters...) {
		o.cursors[topic] = match.Cursor{}
		if len(o.readNew(topic)) > 0 {
			t.Fatalf("topic %s must be empty at the start", topic)
		}
	}
	return o
}

// View returns a topic as a consumer with read_committed sees it.
func View(k *fakekafka.Cluster, topic string) match.Topic {
	return core.Of(k).View(k.Topic(topic))
}

func (o *Observer) readNew(topic string) []*match.Record {
	records, err := View(o.k, topic).ReadNew(o.cursors[topic])
	if err != nil {
		o.t.Fatalf("cannot read topic %s: %v", topic, err)
	}
	return records
}

// Read returns what has happened since the last call, with the effects of some inputs. A query is
// expensive, so it omits the rest of a partition after an input that blocks and still lacks an
// effect. blocks has an element for each input, or is nil.
func (o *Observer) Read(inputs []*verdict.Input, blocks []bool) (seen verdict.Observation) {
	seen.Outputs = o.readNew(o.contract.Out)
	for _, topic := range o.contract.DeadLetters {
		seen.Letters = append(seen.Letters, o.readNew(topic)...)
	}
	seen.Stored = o.store.read(inputs, blocks, len(o.notes)-1)
	seen.HasRetries = o.hasRetries()
	seen.Events = o.news()
	seen.WasInterrupted = o.interruptions.take()
	seen.Group = o.k.Group(o.group).State()
	in := o.k.Topic(o.contract.In)
	for p := range int32(in.Partitions()) {
		seen.Ends = append(seen.Ends, in.EndOffset(p))
	}
	return seen
}

// OtherInput counts the records that were written to each topic that the group reads besides the input.
// It omits the empty ones.
func (o *Observer) OtherInput() map[string]int64 {
	s, counts := o.k.Group(o.group).State(), map[string]int64{}
	isRead := map[string]bool{}
	for _, offset := range s.Offsets {
		isRead[offset.Topic] = true
	}
	for _, topic := range o.k.Topics() {
		for _, p := range topic.Partitions {
			if isRead[topic.Name] && topic.Name != o.contract.In && p.EndOffset > 0 {
				counts[topic.Name] += p.EndOffset
			}
		}
	}
	return counts
}

// HasOpenTransaction reports whether one hides records in the output or in a dead-letter topic.
func (o *Observer) HasOpenTransaction() bool {
	hidesRecords := func(p fakekafka.PartitionInfo) bool { return p.LastStable < p.EndOffset }
	return slices.ContainsFunc(o.k.Topics(), func(t fakekafka.TopicInfo) bool {
		return o.isResultTopic(t.Name) && slices.ContainsFunc(t.Partitions, hidesRecords)
	})
}

// Note begins an event.
func (o *Observer) Note(n report.Note) { o.notes = append(o.notes, n) }

// Sent notes an input, which no earlier event can have affected.
func (o *Observer) Sent(number int) { o.store.earliest[number] = max(len(o.notes)-1, 0) }

// LatestNote returns the text of the current event.
func (o *Observer) LatestNote() string {
	if len(o.notes) == 0 {
		return ""
	}
	return o.notes[len(o.notes)-1].Text
}

// EndEvent looks for extra effects of some inputs, so that a report can name their event.
func (o *Observer) EndEvent(inputs []*verdict.Input) { o.store.sample(inputs, len(o.notes)-1) }

// Evidence returns what the cluster knows about the run so far.
func (o *Observer) Evidence() report.Evidence {
	c := core.Of(o.k)
	journal := c.Embedded().Journal
	e := report.Evidence{Contract: o.contract, Start: journal.StartedAt(), Events: journal.HistoryAround(o.group), Numbers: progress.Numbers(c.Backend)}
	e.Events = slices.DeleteFunc(e.Events, func(event model.Event) bool { // the test's own first offsets
		return event.Kind == model.EventCommitted && event.Offset == 0 && event.ClientID == ""
	})
	settings := o.Settings()
	e.IsKafkaGo, e.AsksForCommitted = settings.IsKafkaGo, settings.AsksForCommitted
	e.Notes, e.Extras = o.notes, o.store.extras
	e.Fetches, e.Writers = o.Requests.snapshot()
	e.Activity, e.OtherTopics = o.activity(), o.OtherTopics()
	e.RetryTopics, e.RetriesOf = o.retryTopics(), o.retriesOf
	return e
}

// OtherTopics returns those that have records, but are not in the contract.
func (o *Observer) OtherTopics() (names []string) {
	for _, topic := range o.k.Topics() {
		hasRecords := slices.ContainsFunc(topic.Partitions, func(p fakekafka.PartitionInfo) bool { return p.EndOffset > 0 })
		if hasRecords && o.cursors[topic.Name] == nil && !strings.HasPrefix(topic.Name, "_") {
			names = append(names, topic.Name)
		}
	}
	return names
}
