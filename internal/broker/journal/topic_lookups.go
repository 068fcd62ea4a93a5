package journal

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/display"
)

// TopicLookup is that a client asked for a topic that there wasn't, or for AllTopics.
type TopicLookup struct{ Client, Topic string }

// AllTopics is no topic's name.
const AllTopics = ""

// maxTopicLookups bounds what is remembered of it, whatever clients ask for.
const maxTopicLookups = 64

// TopicLookups are the last of them.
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
