package metadata

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// HasTopic reports whether a topic exists.
func (st *Store) HasTopic(name string) bool { return st.Load().Topic(name) != nil }

// TopicsText lists the existing topics, for messages.
func (st *Store) TopicsText() string {
	names, more := display.First(st.Load().TopicNames())
	if len(names) == 0 {
		return "there are no topics"
	}
	return fmt.Sprintf("there are %q%s", names, more)
}

// SimilarTopic returns a topic whose name may have been misspelled as name, or "".
func (st *Store) SimilarTopic(name string) string {
	others := slices.DeleteFunc(slices.Clone(st.Load().TopicNames()), func(other string) bool { return display.SameSeries(other, name) })
	return display.NearName(name, others)
}

// Misspelled returns a message for each auto-created topic whose name is similar to another
// topic's. The message names the client that caused the creation.
func (st *Store) Misspelled() (lines []string) {
	m := st.Load()
	for _, s := range st.Journal.AutoCreated.All() {
		if m.Topic(s.Topic) == nil {
			continue
		}
		if near := st.SimilarTopic(s.Topic); near != "" {
			lines = append(lines, fmt.Sprintf("topic %q was created because client %q asked for it; did you mean %q?", s.Topic, s.Client, near))
		}
	}
	return lines
}

// LogEnds returns the log start offset and the high watermark of a partition.
func (st *Store) LogEnds(topicName string, index int32) (start, end int64, ok bool) {
	p := st.Load().Partition(topicName, index)
	if p == nil {
		return 0, 0, false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.LogStart(), p.log.HighWatermark(), true
}

// LastStable returns a partition's last stable offset. ok is false if the partition does not exist.
func (st *Store) LastStable(topicName string, index int32) (offset int64, ok bool) {
	p := st.Load().Partition(topicName, index)
	if p == nil {
		return 0, false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.LastStable(), true
}

// CountRecords returns how many records a consumer receives from an offset on. It may stop counting
// once it has found more than limit.
func (st *Store) CountRecords(topicName string, index int32, from int64, readCommitted bool, limit int64) (n int64) {
	p := st.Load().Partition(topicName, index)
	if p == nil {
		return 0
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	readable := ledger.Span{From: from, To: p.log.HighWatermark()}
	if readCommitted {
		readable.To = p.log.LastStable()
	}
	for s := range ledger.RecordsIn(p.log, readable, readCommitted) {
		if n += s.To - s.From; n > limit {
			break
		}
	}
	return n
}

// WrittenInstead returns a hint for an empty topic that lists the topics that do have records. It
// returns "" if the topic has records, or if no other topic has any.
func (st *Store) WrittenInstead(name string) string {
	m := st.Load()
	written := func(t *Topic) bool {
		return t != nil && slices.ContainsFunc(t.Partitions, func(p *Partition) bool {
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.log.End() > p.log.LogStart()
		})
	}
	if written(m.Topic(name)) {
		return ""
	}
	others := slices.DeleteFunc(slices.Clone(m.TopicNames()), func(other string) bool {
		return protocol.IsInternal(other) || isSchemasTopic(other) || !written(m.Topic(other))
	})
	if len(others) == 0 {
		return ""
	}
	names, more := display.First(others)
	if display.NearName(name, others) != "" {
		more += fmt.Sprintf(" (here it is %q: is one of them misspelled?)", name)
	}
	return fmt.Sprintf("records are in other topics: %q%s", names, more)
}

// Unproduced returns the topics that have never had a record, except internal topics.
func (st *Store) Unproduced() []string {
	m := st.Load()
	return slices.DeleteFunc(slices.Clone(m.TopicNames()), func(name string) bool {
		return protocol.IsInternal(name) || slices.ContainsFunc(m.Topic(name).Partitions, func(p *Partition) bool {
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.log.End() > 0
		})
	})
}
