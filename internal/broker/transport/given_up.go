package transport

import (
	"slices"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// maxGivenUp is the number of clients whose latest GivenUp is kept.
const maxGivenUp = 256

// GivenUp is a request that the broker was holding when its client closed the connection.
type GivenUp struct {
	Delay
	Client journal.ClientKey
	At     time.Time     // on the broker's clock
	Waited time.Duration // in wall-clock time, as the client's timeouts are
	AtMost bool          // the broker was not reading the connection, so the client may have closed it earlier
}

// givenUp holds the latest GivenUp of each client, oldest first.
type givenUp struct {
	mu  sync.Mutex
	all []GivenUp
}

// GivenUp returns the latest request that each client has given up, oldest first.
func (ns *Servers) GivenUp() []GivenUp {
	for _, c := range ns.Connections() {
		c.checkGivenUp()
	}
	ns.givenUp.mu.Lock()
	defer ns.givenUp.mu.Unlock()
	return slices.Clone(ns.givenUp.all)
}

// checkGivenUp finds a close that the connection's reader has not seen. That needs a system call, so it
// ignores a delay that is too short for a client's timeout.
func (c *Conn) checkGivenUp() {
	const minTimeout = 50 * time.Millisecond
	if d := c.Delay(); d.holdsRequest() && time.Since(d.since) >= minTimeout && c.Abandoned() {
		c.noteGivenUp()
	}
}

// noteGivenUp records the held request, if there is one. Call it when the client has closed its end.
func (c *Conn) noteGivenUp() {
	ns := c.server.set
	d := c.Delay()
	if !d.holdsRequest() || !c.IsOpen() {
		return
	}
	if d.Kind == ByRule {
		c.cutOff.Store(true)
	}
	ns.givenUp.mu.Lock()
	defer ns.givenUp.mu.Unlock()
	isKnown := c.delay.givenUp
	c.delay.givenUp = true
	isEndedByTest := c.Owner != nil && (c.Owner.IsStopping() || c.Owner.Crashed())
	if isKnown || isEndedByTest {
		return
	}
	g := GivenUp{Delay: d, Client: c.ClientKey(), At: ns.Clock.Now(), Waited: time.Since(d.since), AtMost: c.reader.Load() == hasRead}
	g.Name, g.Client.Name = display.Bounded(g.Name), display.Bounded(g.Client.Name)
	all := slices.DeleteFunc(ns.givenUp.all, func(old GivenUp) bool { return old.Client == g.Client })
	ns.givenUp.all = append(all[max(0, len(all)+1-maxGivenUp):], g)
}
