package broker

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/display"
)

// WrittenInstead says of a topic without a record which others have one; "" where it has one itself, or none has.
func (st *store) WrittenInstead(name string) string {
	m := st.Load()
	written := func(t *topic) bool {
		return t != nil && slices.ContainsFunc(t.partitions, func(p *partition) bool {
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.log.End() > p.log.LogStart()
		})
	}
	if written(m.topic(name)) {
		return ""
	}
	others := slices.DeleteFunc(slices.Clone(m.topicNames()), func(other string) bool { return protocol.IsInternal(other) || !written(m.topic(other)) })
	if len(others) == 0 {
		return ""
	}
	names, more := display.First(others)
	if display.NearName(name, others) != "" {
		more += fmt.Sprintf(" (here it is %q: is one of them misspelled?)", name)
	}
	return fmt.Sprintf("records are in other topics: %q%s", names, more)
}

// Unproduced are the topics, but Kafka's own, that have never had a record.
func (st *store) Unproduced() []string {
	m := st.Load()
	return slices.DeleteFunc(slices.Clone(m.topicNames()), func(name string) bool {
		return protocol.IsInternal(name) || slices.ContainsFunc(m.topic(name).partitions, func(p *partition) bool {
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.log.End() > 0
		})
	})
}
