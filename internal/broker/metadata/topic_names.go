package metadata

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file lists and compares the names of topics, for the messages of a scope. The scope is "" for
// the whole cluster.

// VisibleTopics returns the sorted names of the topics, except those of other scopes.
func (m *Snapshot) VisibleTopics(scope string) []string {
	return slices.DeleteFunc(slices.Clone(m.TopicNames()), func(name string) bool { return !journal.Visible(scope, name) })
}

// LooksSameTo reports whether the brokers and a scope's visible topics are those of another snapshot.
func (m *Snapshot) LooksSameTo(scope string, other *Snapshot) bool {
	isSame := func(a, b string) bool { return m.Topic(a) == other.Topic(b) }
	return slices.Equal(m.Brokers, other.Brokers) && slices.EqualFunc(m.VisibleTopics(scope), other.VisibleTopics(scope), isSame)
}

// TopicsText lists the existing topics.
func (m *Snapshot) TopicsText(scope string) string {
	names, more := display.First(m.VisibleTopics(scope))
	if len(names) == 0 {
		return "there are no topics"
	}
	return fmt.Sprintf("there are %q%s", names, more)
}

// NoTopicText says that a topic does not exist, lists those that do, and suggests one.
func (m *Snapshot) NoTopicText(scope, name string) string {
	text := fmt.Sprintf("there is no topic %q; %s", display.Bounded(name), m.TopicsText(scope))
	if near := journal.NearName(scope, name, m.TopicNames()); near != "" {
		text += fmt.Sprintf("; did you mean %q?", near)
	}
	return text
}

// SimilarTopic returns a topic whose name a client may have misspelled as name, or "".
func (m *Snapshot) SimilarTopic(scope, name string) string {
	others := slices.DeleteFunc(slices.Clone(m.TopicNames()), func(other string) bool { return display.SameSeries(other, name) })
	return journal.NearName(scope, name, others)
}

// ApplicationTopics divides the topics into those that have had a record and the others. It omits
// those of Kafka and of schema registries.
func (m *Snapshot) ApplicationTopics(scope string) (written, empty []string) {
	for _, name := range m.VisibleTopics(scope) {
		switch {
		case protocol.IsInternal(name) || isSchemasTopic(name):
		case m.Topic(name).IsWritten():
			written = append(written, name)
		default:
			empty = append(empty, name)
		}
	}
	return written, empty
}
