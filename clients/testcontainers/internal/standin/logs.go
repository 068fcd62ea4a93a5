package standin

import (
	"context"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/testcontainers/testcontainers-go"
)

const (
	maxLogBytes = 4 << 20 // older lines are dropped
	// drainLimit is how long stopConsumers waits for a consumer that is blocked.
	drainLimit = 5 * time.Second
)

// containerLog holds the container's output. Each consumer has a goroutine, so it cannot block the
// broker or Run.
type containerLog struct {
	mu        sync.Mutex
	changed   sync.Cond
	lines     []string
	size      int
	dropped   int // the number of lines before lines[0]
	consumers []*consumer
}

type consumer struct {
	stopped bool // it gets the remaining lines and then ends
	done    chan struct{}
}

func newLog() *containerLog {
	l := &containerLog{}
	l.changed.L = &l.mu
	return l
}

// Write appends one line.
func (l *containerLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines, l.size = append(l.lines, string(line)), l.size+len(line)
	for l.size > maxLogBytes {
		l.size -= len(l.lines[0])
		l.lines[0] = ""
		l.lines, l.dropped = l.lines[1:], l.dropped+1
	}
	l.changed.Broadcast()
	return len(line), nil
}

func (l *containerLog) text() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Join(l.lines, "")
}

// follow passes all past and future lines to a consumer.
func (l *containerLog) follow(to testcontainers.LogConsumer) {
	c := &consumer{done: make(chan struct{})}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.consumers = append(l.consumers, c)
	go func() {
		defer close(c.done)
		for line, next, ok := l.await(c, 0); ok; line, next, ok = l.await(c, next) {
			to.Accept(testcontainers.Log{LogType: testcontainers.StdoutLog, Content: []byte(line)})
		}
	}()
}

// await returns the first line at or after a position, and the position that follows it.
func (l *containerLog) await(c *consumer, at int) (line string, next int, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		if at = max(at, l.dropped); at < l.dropped+len(l.lines) {
			return l.lines[at-l.dropped], at + 1, true
		}
		if c.stopped {
			return "", 0, false
		}
		l.changed.Wait()
	}
}

// stopConsumers waits until the consumers have received all lines, so that none logs after its test.
func (l *containerLog) stopConsumers() {
	l.mu.Lock()
	consumers := l.consumers
	l.consumers = nil
	for _, c := range consumers {
		c.stopped = true
	}
	l.changed.Broadcast()
	l.mu.Unlock()
	limit := time.After(drainLimit)
	for _, c := range consumers {
		select {
		case <-c.done:
		case <-limit:
			return
		}
	}
}

// Logs returns the broker's log so far.
func (c *Container) Logs(ctx context.Context) (io.ReadCloser, error) {
	if err := c.exists(ctx); err != nil {
		return nil, err
	}
	return io.NopCloser(strings.NewReader(c.log.text())), nil
}

// FollowOutput passes the log to a consumer, from its first line.
func (c *Container) FollowOutput(consumer testcontainers.LogConsumer) {
	_ = c.locked(context.Background(), func() error {
		if consumer != nil {
			c.log.follow(consumer)
		}
		return nil
	})
}

// StartLogProducer has nothing to start, because FollowOutput delivers at once.
func (c *Container) StartLogProducer(ctx context.Context, _ ...testcontainers.LogProductionOption) error {
	return c.exists(ctx)
}

// StopLogProducer delivers the remaining lines and removes all consumers.
func (c *Container) StopLogProducer() error {
	c.log.stopConsumers()
	return nil
}

// GetLogProductionErrorChannel returns nil, because reading the log cannot fail.
func (c *Container) GetLogProductionErrorChannel() <-chan error { return nil }
