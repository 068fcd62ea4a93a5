package journal

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

// maxBeside bounds WantedTopic.Beside.
const maxBeside = 32

// WantedTopic is a missing topic that a client requested together with existing ones. franz-go
// leaves a missing topic out of a classic subscription, so only its Metadata requests show it.
type WantedTopic struct {
	Client, Topic string
	Beside        []string // existing topics of the same request
}

// WantedTopics keeps the latest maxTopicLookups wanted topics. It is safe for concurrent use.
type WantedTopics struct {
	mu   sync.Mutex
	list []WantedTopic
}

// Add records the topics of one Metadata request.
func (w *WantedTopics) Add(client string, missing, existing []string) {
	if len(missing) == 0 || len(existing) == 0 {
		return
	}
	client, existing = display.Bounded(client), slices.Clone(existing[:min(len(existing), maxBeside)])
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, topic := range missing[:min(len(missing), maxTopicLookups)] {
		w.list = slices.DeleteFunc(w.list, func(o WantedTopic) bool { return o.Client == client && o.Topic == topic })
		if len(w.list) == maxTopicLookups {
			w.list = slices.Delete(w.list, 0, 1)
		}
		w.list = append(w.list, WantedTopic{client, topic, existing})
	}
}

// All returns the entries, oldest first.
func (w *WantedTopics) All() []WantedTopic {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.list)
}
