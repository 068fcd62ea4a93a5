package journal

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

// TopicLookup records that a client requested a missing topic, or AllTopics.
type TopicLookup struct{ Client, Topic string }

// AllTopics stands for a request for all topics. It is not a valid topic name.
const AllTopics = ""

// maxTopicLookups limits the lookups that are kept, however many names clients request.
const maxTopicLookups = 64

// TopicLookups keeps the latest distinct lookups. It is safe for concurrent use.
type TopicLookups struct {
	mu   sync.Mutex
	seen []TopicLookup
}

func (ss *TopicLookups) Add(client, topic string) {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	s := TopicLookup{display.Bounded(client), topic}
	if slices.Contains(ss.seen, s) {
		return
	}
	if len(ss.seen) == maxTopicLookups {
		ss.seen = slices.Delete(ss.seen, 0, 1)
	}
	ss.seen = append(ss.seen, s)
}

func (ss *TopicLookups) All() []TopicLookup {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	return slices.Clone(ss.seen)
}
