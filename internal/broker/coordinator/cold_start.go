package coordinator

import (
	"sync"
	"time"
)

// coldStartTime is somewhat less than a new Kafka broker takes to create __consumer_offsets. It is
// wall-clock time, because clients back off in wall-clock time.
const coldStartTime = 100 * time.Millisecond

// coldStart decides which FindCoordinator requests fail under Options.ColdStart. The request that
// finds __consumer_offsets missing always fails, and starts a period in which the first request for
// each other group fails too. That covers consumers that start together.
//
// Unlike Kafka, it never rejects a group twice. A client whose backoff has been shortened would
// otherwise use up its retries, depending on the machine's speed.
//
// The zero value is ready for use by any goroutine.
type coldStart struct {
	mu       sync.Mutex
	ends     time.Time // zero before the first failure
	rejected map[string]bool
}

// rejects reports whether a request for a group's coordinator fails.
func (c *coldStart) rejects(group string, topicExists bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if c.ends.IsZero() && !topicExists {
		c.ends, c.rejected = now.Add(coldStartTime), map[string]bool{}
	}
	if !now.Before(c.ends) || c.rejected[group] {
		return false
	}
	c.rejected[group] = true
	return true
}
