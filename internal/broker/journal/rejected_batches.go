package journal

import (
	"maps"
	"sync"

	"github.com/fakekafka/fakekafka/internal/display"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// RejectedBatches is what producers were answered for a topic that there is, where it was an error: for messages.
type RejectedBatches struct {
	N      int       // how many batches
	Code   wire.Code // of the last one
	Client string    // whose it was, as Bounded has it
	Reason string    // the error message of the response, if any
}

// BatchRejections are those of each topic that there is, by name.
type BatchRejections struct {
	mu sync.Mutex
	of map[string]RejectedBatches
}

func (r *BatchRejections) Add(topic, client string, code wire.Code, reason *string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.of == nil {
		r.of = map[string]RejectedBatches{}
	}
	r.of[topic] = RejectedBatches{N: r.of[topic].N + 1, Code: code, Client: display.Bounded(client), Reason: display.Bounded(orEmpty(reason))}
}

// Forget drops those of a topic that is deleted: names of topics are the clients' own.
func (r *BatchRejections) Forget(topic string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.of, topic)
}

// RejectedBatches tells of the batches that brokers rejected by themselves, by topic; rules of the test, which tell of their own, are not among them.
func (j *Journal) RejectedBatches() map[string]RejectedBatches {
	j.Rejected.mu.Lock()
	defer j.Rejected.mu.Unlock()
	return maps.Clone(j.Rejected.of)
}
