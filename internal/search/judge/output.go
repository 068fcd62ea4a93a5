package judge

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

// output is what a run has left in its topics.
type output struct {
	records promise.Topics // committed
	inputs  promise.Topics // the topics that have no promise and that no process or share group has written to
	// payloads has the result of promise.DecodePayloads for the records of the dead-letter topics.
	payloads map[place][][]byte
	pace     pace
}

// place is an index into the records of a topic.
type place struct {
	topic string
	index int
}

// letters returns the records of some dead-letter topics.
func (o output) letters(topics []string) (all []promise.Letter) {
	for _, topic := range topics {
		for i, r := range o.records[topic] {
			all = append(all, promise.Letter{Record: promise.WithSource(r, o.records), Decoded: o.payloads[place{topic, i}]})
		}
	}
	return all
}

// readOutput reads the topics of the promises. It reads the others if all is set, or if dead letters
// may refer to them.
func (r *Run) readOutput(all bool) output {
	out, k := output{records: promise.Topics{}, inputs: promise.Topics{}, payloads: map[place][][]byte{}}, r.in.Cluster()
	registry := core.Of(k).Registry()
	all = all || NamesDeadLetters(r.promises)
	for _, topic := range k.Topics() {
		name, promised := topic.Name, slices.Contains(r.topics, topic.Name)
		if !promised && (!all || len(r.promises) == 0 || topic.Internal || name == schemas.Topic) {
			continue
		}
		out.records[name] = promise.Decoded(registry, k.Topic(name).Records())
		if slices.ContainsFunc(r.promises, func(p Promise) bool { return slices.Contains(p.deadLetters(), name) }) {
			for i, letter := range out.records[name] {
				out.payloads[place{name, i}] = promise.DecodePayloads(registry, letter)
			}
		}
		if !promised && !r.in.Used(fakekafka.Produce, name) && !slices.ContainsFunc(out.records[name], promise.IsShareLetter) {
			out.inputs[name] = out.records[name]
		}
	}
	return out
}

// outputComplete reports whether the output has all that the first run wrote. In that run, it reports
// whether each topic has a record.
func (r *Run) outputComplete() bool {
	out := r.readOutput(false)
	for i, p := range r.promises {
		switch {
		case r.learning():
			if len(out.records[p.Topic]) == 0 {
				return false
			}
		case r.references[i].complete(out):
		case r.confirmed || p.Guarantee == LastPerKey || len(out.records[p.Topic]) < len(r.first.records[p.Topic]):
			return false
		case len(out.letters(p.deadLetters())) < len(r.first.letters(p.deadLetters())): // other differences are for Compare
			return false
		}
	}
	return true
}
