package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/match"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file words the failures. A search groups them by their first line, without its numbers.

func (l *Ledger) fail(s symptom.Symptom, format string, args ...any) {
	l.t.Fatal(symptom.Attach(fmt.Errorf("servicetest: "+format, args...), s))
}

func (l *Ledger) name(in *input) string {
	return fmt.Sprintf("input %d (%s-%d, offset %d)", in.number, l.In, in.record.Partition, in.record.Offset)
}

func (l *Ledger) failAmbiguous(a, b *output, record string) {
	l.fail(symptom.Symptom{}, "the outputs of inputs %d and %d cannot be told apart; make each matcher of Service.Output unique, "+
		"for example with an ID from its input\n    both match %s", a.of.number, b.of.number, record)
}

func (l *Ledger) failUnexpected(r *match.Record) {
	lines := []string{fmt.Sprintf("%s: %s", r, l.wrote(place{r.Partition, r.Offset}))}
	if p, differences := l.catalog.Closest(r); p != nil {
		lines = append(lines, fmt.Sprintf("the closest expected output is that of %s: %s", l.name(l.outputs[p].of), p))
		lines = append(lines, differences...)
	}
	l.fail(symptom.Symptom{}, "topic %s has a record that is the output of no input%s", l.Out, textfmt.Lines(lines))
}

// FailUnfinished stops the test with the first input that is lost, or else the first that is unfinished.
// why says why the wait has ended.
func (l *Ledger) FailUnfinished(why string) {
	in := l.open[max(0, slices.IndexFunc(l.open, l.isCommitted))]
	lines := []string{"input: " + in.record.String()}
	problem, s := "is not committed", symptom.Symptom{Missing: l.missing(in) > 0}
	switch i := slices.IndexFunc(in.outputs, l.isMissing); {
	case !s.Missing:
	case in.got < in.want:
		problem = "has no effect in the database"
		lines = append(lines, fmt.Sprintf("Service.Stored got %d and wants %d", in.got, in.want))
	case i >= 0:
		problem, s.Topic = "has no output", l.Out
		lines = append(lines, fmt.Sprintf("wanted in %s: %s", l.Out, in.outputs[i]))
	default:
		problem, s.Topic = "has no dead letter", l.DeadLetters[0]
		lines = append(lines, "the service parks this input when nothing is disturbed")
	}
	if s.Missing {
		lines = append(lines, l.elsewhere(in)...)
	}
	lines = append(lines, fmt.Sprintf("unfinished inputs: %d of %d; %s", len(l.open), len(l.inputs), why))
	err := fmt.Errorf("%s %s; %s%s", l.name(in), problem, l.fate(in), textfmt.Lines(lines))
	l.core.FailCommits(l.t, symptom.Attach(err, s), l.Group, l.In)
}

// elsewhere lists the places that may have the missing result of an input.
func (l *Ledger) elsewhere(in *input) (lines []string) {
	if in.letters > 0 {
		lines = append(lines, "it was parked, although nothing disturbed its handling")
	}
	if l.strayLetters > 0 {
		lines = append(lines, textfmt.Count(l.strayLetters, "dead letter")+" could not be matched with an input or an output")
	}
	for _, topic := range l.k.Topics() {
		hasRecords := slices.ContainsFunc(topic.Partitions, func(p fakekafka.PartitionInfo) bool { return p.EndOffset > 0 })
		if hasRecords && l.cursors[topic.Name] == nil && !strings.HasPrefix(topic.Name, "_") {
			lines = append(lines, "topic "+topic.Name+" has records, and is not in Service.Out or Service.DeadLetter")
		}
	}
	return textfmt.Few(lines, "topics")
}

// fate says what the instances have done with an input.
func (l *Ledger) fate(in *input) string {
	p, sentTo := in.record.Partition, int64(0)
	l.core.Backend.Look(func() {
		g, _ := l.core.Embedded().Groups.Ledger().Group(l.Group)
		sentTo = g.SentTo(ledger.TopicPartition{Topic: l.In, Partition: p})
	})
	switch owner := l.owner(p); {
	case l.isCommitted(in):
		return l.committer(p, in.record.Offset) + " committed past it"
	case owner == "":
		return "no instance owns its partition"
	case sentTo > in.record.Offset:
		return "it was fetched, and " + owner + " owns its partition"
	default:
		return owner + " owns its partition, but has not fetched it"
	}
}

// committer returns the instance that first committed past an offset.
func (l *Ledger) committer(partition int32, offset int64) string {
	pending := "" // the event of a transaction's commit names no client
	for _, e := range l.k.Group(l.Group).History() {
		switch {
		case e.Offset <= offset || !slices.Contains(e.Partitions[l.In], partition):
		case e.Kind == groups.EventOffsetsPending:
			pending = e.ClientID
		case e.Kind == groups.EventCommitted:
			return cmp.Or(e.ClientID, pending, "an instance")
		}
	}
	return "an instance"
}

// Risks returns what can go wrong in production although the test has passed.
func (l *Ledger) Risks() (risks []string) {
	l.writes.mu.Lock()
	defer l.writes.mu.Unlock()
	if acks := l.writes.weakAcks; acks != nil {
		risks = append(risks, fmt.Sprintf("the service writes to %s with acks=%d, so the failure of a leader can lose output", l.Out, *acks))
	}
	if l.Ordered && !l.comparedKeys {
		risks = append(risks, "cannot check Service.Ordered, because no two inputs with one key had outputs with one key")
	}
	if len(l.DeadLetters) > 0 && !slices.ContainsFunc(l.inputs, func(in *input) bool { return in.letters > 0 }) {
		risks = append(risks, "cannot check the dead letters, because none of them names or contains an input")
	}
	return risks
}

// writes records who has written to the output topic, and how.
type writes struct {
	mu       sync.Mutex
	authors  map[place]string // by the start of each batch
	weakAcks *int16
}

func (w *writes) watch(k *fakekafka.Cluster, topic string) {
	w.authors = map[place]string{}
	k.On(fakekafka.Produce).Topic(topic).Optional().Observe(func(c *fakekafka.Call) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if acks := c.Request.(*kmsg.ProduceRequest).Acks; acks >= 0 {
			w.weakAcks = &acks
		}
		if resp, ok := c.Response.(*kmsg.ProduceResponse); ok {
			for _, t := range resp.Topics {
				for _, p := range t.Partitions {
					if t.Topic == topic && p.ErrorCode == 0 {
						w.authors[place{p.Partition, p.BaseOffset}] = c.Client
					}
				}
			}
		}
	})
}

// wrote says who wrote the output at a place.
func (l *Ledger) wrote(at place) string {
	l.writes.mu.Lock()
	defer l.writes.mu.Unlock()
	author := ""
	for start := at; author == "" && start.offset >= 0; start.offset-- {
		author = l.writes.authors[start]
	}
	return fmt.Sprintf("%s wrote it to %s-%d, offset %d", cmp.Or(author, "an instance"), l.Out, at.partition, at.offset)
}
