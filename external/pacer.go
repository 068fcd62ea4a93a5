package external

import (
	"net"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/external/internal/stepname"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// responseGap is the longest pause within a response that a pacer allows for if it does not know the
// protocol. It cannot tell such a pause from the end of the response.
const responseGap = 3 * time.Second

// A pacer makes the clock of the build tag faketime follow real time while the client of a relay waits
// for its server. Without the tag it is nil, and its methods do nothing.
type pacer struct {
	p    *fakekafka.Process
	name string

	mu                    sync.Mutex
	conversation          stepname.Conversation
	isOutside             func() bool
	end                   func() // of the current pacing
	isSuspended, isClosed bool
}

func newPacer(p *fakekafka.Process, name string, server net.Addr) *pacer {
	if !faketime.Enabled {
		return nil
	}
	return &pacer{
		p: p, name: name,
		isOutside: sync.OnceValue(func() bool { return faketime.IsOutside(server) }),
		end:       core.AwaitServer(p, name), // some servers send first, as MySQL does
	}
}

// noteClient ends the wait for bytes that the server only might send, because the client has moved on.
// A search can then hold the request without costing real time.
func (c *pacer) noteClient() {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if isWaiting, _ := c.conversation.Waiting(); !isWaiting {
		c.end()
	}
}

// request takes the bytes that are about to go to the server.
func (c *pacer) request(data []byte) {
	if len(data) > 0 {
		c.update(func() { c.conversation.Request(data) })
	}
}

// response takes the bytes that are about to go to the client, and ends a suspension.
func (c *pacer) response(data []byte) {
	c.update(func() {
		c.conversation.Response(data)
		c.isSuspended = false
	})
}

// noteOneWay notes that the latest request has no response.
func (c *pacer) noteOneWay() { c.update(func() { c.conversation.Response(nil) }) }

func (c *pacer) suspend() { c.update(func() { c.isSuspended = true }) }
func (c *pacer) close()   { c.update(func() { c.isClosed = true }) }

// update applies a change, and restarts the pacing and its limit.
func (c *pacer) update(change func()) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	c.end()
	switch isWaiting, isKnown := c.conversation.Waiting(); {
	case c.isSuspended || c.isClosed:
	case isWaiting:
		c.end = core.AwaitServer(c.p, c.name)
	case !isKnown && c.isOutside():
		c.end = faketime.Pace(responseGap, nil)
	}
}
