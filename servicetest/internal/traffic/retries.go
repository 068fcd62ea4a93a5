package traffic

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/search/promise"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file inspects the topics that the service reads, and that are not in the contract. It may move
// input there to retry it.

func (r *Requests) retryTopics() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(sorted.Keys(r.isRead), func(topic string) bool { return topic == "" || strings.HasPrefix(topic, "_") })
}

// A WeakWrite is one to such a topic, without acks=all.
type WeakWrite struct {
	Topic    string
	Acks     int16
	HasInput bool // a record there was made from an input
}

// WeakWrites returns one for each such topic that has got any.
func (o *Observer) WeakWrites(inputs []*verdict.Input) (writes []WeakWrite) {
	for _, topic := range o.retryTopics() {
		o.mu.Lock()
		acks, isWeak := o.weakAcks[topic]
		o.mu.Unlock()
		if isWeak {
			_, copies := o.mostCopied(o.readRetries(topic, match.Cursor{}), inputs)
			writes = append(writes, WeakWrite{topic, acks, copies > 0})
		}
	}
	return writes
}

// Retries describes the new records of another topic that the group reads.
type Retries struct {
	Topic  string         // empty if no topic has any
	Input  *verdict.Input // from which most of them were made, or nil
	Copies int            // of that input
}

// WatchRetries returns a function that describes the records since its previous call, or since this one. Of
// several topics, it chooses the one with the most copies of an input.
func (o *Observer) WatchRetries() (news func([]*verdict.Input) Retries) {
	cursors := map[string]match.Cursor{}
	news = func(inputs []*verdict.Input) (most Retries) {
		for _, topic := range sorted.Keys(o.OtherInput()) {
			if cursors[topic] == nil {
				cursors[topic] = match.Cursor{}
			}
			records := o.readRetries(topic, cursors[topic])
			if in, copies := o.mostCopied(records, inputs); len(records) > 0 && (most.Topic == "" || copies > most.Copies) {
				most = Retries{topic, in, copies}
			}
		}
		return most
	}
	news(nil)
	return news
}

func (o *Observer) readRetries(topic string, from match.Cursor) []*match.Record {
	records, _ := View(o.k, topic).ReadNew(from) // an unreadable topic gives no evidence
	return records
}

// mostCopied returns the input from which most of the records were made, or nil.
func (o *Observer) mostCopied(records []*match.Record, inputs []*verdict.Input) (most *verdict.Input, copies int) {
	if len(records) == 0 || len(inputs) == 0 {
		return nil, 0
	}
	originOf, counts := origins(o.contract.In, inputs...), map[*verdict.Input]int{}
	for _, r := range records {
		if in := originOf(r); in != nil {
			if counts[in]++; counts[in] > copies {
				most, copies = in, counts[in]
			}
		}
	}
	return most, copies
}

// hasRetries reports whether such a topic has records.
func (o *Observer) hasRetries() bool {
	if !o.hadRetries {
		topics := o.retryTopics()
		isRetryTopic := func(topic string) bool { return slices.Contains(topics, topic) }
		o.hadRetries = len(topics) > 0 && slices.ContainsFunc(o.OtherTopics(), isRetryTopic)
	}
	return o.hadRetries
}

// retriesOf returns the latest record of each such topic that was made from an input.
func (o *Observer) retriesOf(in *verdict.Input) (retries []report.Retry) {
	offsets := o.k.Group(o.group).State().Offsets
	for _, topic := range o.retryTopics() {
		latest := latestCopy(o.readRetries(topic, match.Cursor{}), o.contract.In, in)
		if latest == nil {
			continue
		}
		isPast := func(c model.CommittedOffset) bool {
			return c.Topic == topic && c.Partition == latest.Partition && c.Offset > latest.Offset
		}
		place := verdict.Place{Partition: latest.Partition, Offset: latest.Offset}
		retries = append(retries, report.Retry{Topic: topic, Place: place, IsCommitted: slices.ContainsFunc(offsets, isPast)})
	}
	return retries
}

// latestCopy returns the last record that has one of the forms of a dead letter for an input, or nil.
func latestCopy(records []*match.Record, topic string, in *verdict.Input) *match.Record {
	originOf := origins(topic, in)
	for _, r := range slices.Backward(records) {
		if originOf(r) != nil {
			return r
		}
	}
	return nil
}

// origins returns a function that finds the input for which a record has one of the forms of a dead letter,
// or returns nil. topic is that of the inputs.
func origins(topic string, inputs ...*verdict.Input) func(*match.Record) *verdict.Input {
	contents, byPlace := promise.Inputs{AnyKey: true}, map[verdict.Place]*verdict.Input{}
	for _, in := range inputs {
		contents.Add(in.Record)
		byPlace[in.Place()] = in
	}
	return func(r *match.Record) *verdict.Input {
		letter := verdict.Letter(r)
		if partition, offset, hasPlace := promise.PlaceIn(topic, letter.Record); hasPlace {
			return byPlace[verdict.Place{Partition: partition, Offset: offset}]
		}
		found := contents.Find(letter)
		if len(found) == 0 {
			found = contents.FindAnnotated(letter)
		}
		if len(found) == 0 {
			return nil
		}
		return inputs[found[0][0]]
	}
}
