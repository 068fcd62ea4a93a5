package kgotest

import (
	"math"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// franz-go's first retries for a new topic are quick. The others wait for MetadataMinAge.
const (
	quickRetries  = 7
	quickBackoff  = 250 * time.Millisecond
	defaultMinAge = 5 * time.Second
)

// topicPacer keeps the time for which a producer waits for a topic that it has not found yet.
//
// Each metadata refresh uses up one of UnknownTopicRetries and RecordRetries, so a short
// MetadataMinAge would fail the records early. Options cannot scale these counts, because the
// application's options follow them. The pacer delays the metadata responses instead.
type topicPacer struct {
	minAge time.Duration // the adapter's

	mu      sync.Mutex
	limit   int64                         // of retries; zero if there is nothing to pace
	backoff func(retry int) time.Duration // nil if the quick retries ignore it
	closed  <-chan struct{}
	topics  map[string]*topicSearch // nil for a topic that has been found
}

type topicSearch struct {
	due       time.Time // of the next retry, at the default MetadataMinAge
	refreshes int64
}

func (p *topicPacer) OnNewClient(cl *kgo.Client) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.limit, p.closed, p.topics = 0, cl.Context().Done(), map[string]*topicSearch{}
	if atLeast1225() { // its quick retries follow RetryBackoffFn
		p.backoff, _ = cl.OptValue(kgo.RetryBackoffFn).(func(int) time.Duration)
	}
	limit, _ := cl.OptValue(kgo.RecordRetries).(int64)
	if unknown, _ := cl.OptValue(kgo.UnknownTopicRetries).(int64); unknown >= 0 {
		limit = min(limit, unknown)
	}
	if limit < math.MaxInt32 && cl.OptValue(kgo.MetadataMinAge) == p.minAge {
		p.limit = limit
	}
}

func (p *topicPacer) OnProduceRecordBuffered(r *kgo.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, seen := p.topics[r.Topic]; !seen {
		p.topics[r.Topic] = &topicSearch{due: time.Now()}
	}
}

func (p *topicPacer) OnProduceRecordPartitioned(r *kgo.Record, _ int32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.topics[r.Topic] = nil
}

func (p *topicPacer) OnProduceRecordUnbuffered(r *kgo.Record, err error) {
	if err == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.topics[r.Topic] != nil {
		delete(p.topics, r.Topic)
	}
}

// OnBrokerRead runs before franz-go sees the response, and so before it sends the next request.
func (p *topicPacer) OnBrokerRead(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, err error) {
	if kmsg.Key(key) != kmsg.Metadata || err != nil {
		return
	}
	if wait, closed := p.countRefresh(); wait > 0 {
		select {
		case <-time.After(wait):
		case <-closed:
		}
	}
}

func (p *topicPacer) countRefresh() (wait time.Duration, closed <-chan struct{}) {
	// These are not delayed: one may have been in flight, and the other may create the topic.
	const prompt = 2
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.topics {
		if s == nil {
			continue
		}
		s.refreshes++
		if s.refreshes > p.limit {
			continue
		}
		pause := p.defaultPause(s.refreshes)
		s.due = s.due.Add(pause)
		if s.refreshes > prompt {
			wait = max(wait, time.Until(s.due)-min(p.minAge, pause)) // franz-go waits for the rest
		}
	}
	return wait, p.closed
}

// defaultPause returns how long franz-go waits before the nth retry, at the default MetadataMinAge.
func (p *topicPacer) defaultPause(n int64) time.Duration {
	switch {
	case n > quickRetries:
		return defaultMinAge
	case p.backoff == nil:
		return quickBackoff
	}
	return min(max(p.backoff(int(n)), quickBackoff), defaultMinAge)
}
