package traffic

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/match"
	"github.com/fakekafka/fakekafka/internal/search/promise"
	"github.com/fakekafka/fakekafka/internal/sorted"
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

// WeakRetryTopic returns such a topic to which the service has written without acks=all, or "".
func (r *Requests) WeakRetryTopic() (topic string, acks int16) {
	topics := r.retryTopics()
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, topic := range topics {
		if acks, ok := r.weakAcks[topic]; ok {
			return topic, acks
		}
	}
	return "", 0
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
		records, _ := View(o.k, topic).ReadNew(match.Cursor{}) // an unreadable topic gives no evidence
		latest := latestCopy(records, o.contract.In, in)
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
	contents := promise.Inputs{AnyKey: true}
	contents.Add(in.Record)
	for _, r := range slices.Backward(records) {
		letter := verdict.Letter(r)
		partition, offset, hasPlace := promise.PlaceIn(topic, letter.Record)
		isNamed := in.Place() == verdict.Place{Partition: partition, Offset: offset}
		if (hasPlace && isNamed) || (!hasPlace && len(contents.Find(letter))+len(contents.FindAnnotated(letter)) > 0) {
			return r
		}
	}
	return nil
}
