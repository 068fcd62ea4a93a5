package stepname

// A Conversation follows both directions of a connection, to find the end of each response. Its zero
// value is ready for use.
type Conversation struct {
	requests, responses Stream
	follow              func(*Conversation) // reads one response; nil before the first request
	pending             int                 // requests without a complete response
	isUnanswered        bool                // the client has sent the latest bytes
	redis               redisReplies
}

// Request takes the client's next bytes.
func (c *Conversation) Request(data []byte) {
	c.requests.conversation = c
	c.requests.Feed(data)
	c.isUnanswered = true
}

// Response takes the server's next bytes.
func (c *Conversation) Response(data []byte) {
	if c.follow != nil {
		c.responses.Feed(data)
	}
	c.isUnanswered = false
}

// Waiting reports whether the server has yet to send a response or a part of one. If the protocol is
// not known, it reports false as soon as a response has begun.
func (c *Conversation) Waiting() (isWaiting, isKnown bool) {
	isKnown = c.requests.handle != nil && c.responses.handle != nil
	isIncomplete := c.pending > 0 || c.responses.skip > 0
	return c.isUnanswered || (isKnown && isIncomplete), isKnown
}

func (c *Conversation) expect(follow func(*Conversation)) {
	c.pending++
	if c.follow == nil {
		c.follow = follow
		c.responses.begun = true
		follow(c)
	}
}

// complete ends a response, apart from the bytes that are still to be skipped.
func (c *Conversation) complete() {
	c.pending = max(c.pending-1, 0)
	c.follow(c)
}
