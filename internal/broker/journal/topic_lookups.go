package journal

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

// TopicLookup records that a client requested a missing topic, or AllTopics.
type TopicLookup struct {
	Client, Topic string
	scope         string // of the client's connection
}

// AllTopics stands for a request for all topics. It is not a valid topic name.
const AllTopics = ""

// maxTopicLookups limits the lookups that are kept, however many names clients request.
const maxTopicLookups = 64

// TopicLookups keeps the latest distinct lookups. It is safe for concurrent use.
type TopicLookups struct {
	mu   sync.Mutex
	seen []TopicLookup
}

func (ss *TopicLookups) Add(scope, client, topic string) {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	s := TopicLookup{display.Bounded(client), topic, scope}
	if slices.Contains(ss.seen, s) {
		return
	}
	if len(ss.seen) == maxTopicLookups {
		ss.seen = slices.Delete(ss.seen, 0, 1)
	}
	ss.seen = append(ss.seen, s)
}

// VisibleTo returns the lookups, except those of other scopes.
func (ss *TopicLookups) VisibleTo(scope string) []TopicLookup {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(ss.seen), func(l TopicLookup) bool {
		return !Visible(scope, l.scope) || !Visible(scope, l.Topic)
	})
}
