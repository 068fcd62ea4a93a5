package share

import (
	"bytes"
	"cmp"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// target is a partition of a share session. A fetch reads only the targets in the session's queue.
// The others watch their logs and share-partitions, so idle partitions cost nothing.
type target struct {
	partitionKey
	s *session
	metadata.WatchSlot
	queued bool // guarded by the queue's lock

	// The session's lock guards these fields.
	p        *partition // nil until the first successful read
	announce bool       // the next response must list it
	failure  wire.Code  // of the last read
}

// queue holds the targets that may have records, in the order in which they get their turn.
type queue struct {
	mu      sync.Mutex
	targets []*target
	wake    *transport.Waker
}

func (q *queue) signal() { q.wake.Wake() }

func (q *queue) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.targets)
}

func (q *queue) pop() *target {
	q.mu.Lock()
	defer q.mu.Unlock()
	t := q.targets[0]
	q.targets, t.queued = q.targets[1:], false
	return t
}

// Changed queues the target. It implements metadata.Watcher.
func (t *target) Changed() {
	q := &t.s.queue
	q.mu.Lock()
	if !t.queued {
		q.targets, t.queued = append(q.targets, t), true
	}
	q.mu.Unlock()
	q.signal()
}

// The functions below require the session's lock.

func (t *target) remove() {
	delete(t.s.targets, t.partitionKey)
	t.unwatch()
}

func (t *target) unwatch() {
	if p := t.p; p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.readers, t)
		p.source.Unwatch(t)
		t.p = nil
	}
}

func (a partitionKey) compare(b partitionKey) int {
	return cmp.Or(bytes.Compare(a.topicID[:], b.topicID[:]), cmp.Compare(a.index, b.index))
}

func (s *session) sortedTargets() []*target {
	return sorted.ValuesFunc(s.targets, func(a, b *target) int { return a.compare(b.partitionKey) })
}

// source returns the topic partition that a request names, if the request may use it.
func (s *session) source(r *transport.Request, key partitionKey) (*metadata.Partition, wire.Code) {
	topic := s.m.Meta.Load().TopicByID(key.topicID)
	switch {
	case topic == nil:
		return nil, wire.UnknownTopicID
	case !r.Access.AllowsTopic(topic.Name):
		return nil, wire.TopicAuthorizationFailed
	case topic.Partition(key.index) == nil:
		return nil, wire.UnknownTopicOrPartition
	}
	return topic.Partition(key.index), r.FailedPartition(topic.Name, topic.ID, key.index)
}

// lock returns the share-partition locked, if the session's broker leads it.
func (s *session) lock(source *metadata.Partition) (*partition, wire.Code) {
	var p *partition
	t := s.targets[partitionKey{source.TopicID, source.Index}]
	if t != nil {
		p = t.p
	}
	for source.State.Load().Leader == s.node {
		if p == nil {
			var code wire.Code
			if p, code = s.open(source); p == nil {
				return nil, code
			}
		}
		p.mu.Lock()
		if !p.deleted && p.followLeader() == s.node {
			return p, wire.None
		}
		p.mu.Unlock()
		if p = nil; t != nil {
			t.unwatch()
		}
	}
	return nil, wire.NotLeaderOrFollower
}

func (s *session) open(source *metadata.Partition) (p *partition, code wire.Code) {
	code = wire.NotLeaderOrFollower // if the cluster is closing
	s.m.Loop.Do(func() { p, code = s.m.open(s.group, source) })
	return p, code
}
