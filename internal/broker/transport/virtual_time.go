package transport

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// passVirtualTime delays the next request on the clock of the build tag faketime, which a loop of
// requests would otherwise stop. A request that follows a long poll is not part of such a loop. Those
// are the most frequent ones, and each step of the clock takes CPU time, so they are not delayed.
func (c *Conn) passVirtualTime() {
	const longPoll = 5 * time.Millisecond
	if !faketime.Enabled {
		return
	}
	c.arrivals.Add(1)
	if followsLongPoll := c.header.Key == wire.Fetch && time.Since(c.lastArrival) >= longPoll; !followsLongPoll {
		faketime.Latency()
	}
	c.lastArrival = time.Now()
}
