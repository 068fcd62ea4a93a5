package coordinator

import "github.com/fakekafka/fakekafka/internal/broker/eventloop"

// Locate returns the broker that coordinates a key of an internal topic, or -1 if none does. Like
// FindCoordinator, it creates the topic if needed.
func (co *Groups) Locate(topic, key string) (int32, error) {
	if co.Meta.Load().Topic(topic) == nil && !co.Loop.Do(func() { co.Meta.CreateInternal(topic) }) {
		return -1, eventloop.ErrClosed
	}
	t := co.Meta.Load().Topic(topic)
	if t == nil {
		return -1, nil
	}
	return t.Partitions[GroupPartition(key, len(t.Partitions))].State.Load().Leader, nil
}
