package broker

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// errUnknownApiVersions is an ApiVersions request of an unknown version. It cannot be decoded, but
// it gets a response so that the client can retry.
var errUnknownApiVersions = errors.New("unknown version of ApiVersions")

// decode validates and decodes a frame. If it succeeds, the caller must call Respond.
func (c *conn) decode(frame []byte) (*request, error) {
	h, ns := &c.header, c.node.set
	body, err := h.Parse(frame)
	if c.clientID() != h.ClientID {
		id := h.ClientID
		c.lastClient.Store(&id)
	}
	if err != nil {
		return nil, badInput{err}
	}
	if h.Key == wire.ApiVersions && !wire.Accepted(h.Key, h.Version) {
		return nil, errUnknownApiVersions
	}
	if !ns.hooks.Served(h.Key) {
		ns.hooks.Unserved(h.ClientID, h.Key, h.Version)
		return nil, &wire.UnsupportedError{Key: h.Key, Version: h.Version}
	}
	cost, text, err := wire.CheckBody(h.Key, h.Version, body)
	if err != nil {
		return nil, badInput{err}
	}
	if err := ns.decoding.acquire(c.ctx, cost); err != nil {
		return nil, badInput{fmt.Errorf("%s v%d: %w", h.Key, h.Version, err)}
	}
	req, err := wire.Decode(h.Key, h.Version, body, text)
	if err != nil || mayWait(h.Key) { // a request that waits for others must not block them
		ns.decoding.release(cost)
		cost = 0
	}
	if err != nil {
		return nil, badInput{err}
	}
	c.cost = cost
	r := &request{
		key: h.Key, version: h.Version, client: h.ClientID, nodeID: c.node.id,
		body: req, frame: frame, peer: c, session: &c.session,
	}
	if r.noAcks() || r.key == wire.Fetch {
		c.survivesSkips.Store(true)
	}
	c.input.begin(r.key, !r.noAcks())
	if r.key == wire.Fetch {
		c.pulse(r.client).begin()
	}
	return r, nil
}

// noAcks reports whether the request is a Produce with acks=0.
func (r *request) noAcks() bool {
	p, ok := r.body.(*kmsg.ProduceRequest)
	return ok && p.Acks == 0
}

// respond finishes a request with its handler's result. It encodes and writes the response, or
// returns the error that closes the connection.
func (c *conn) respond(r *request, resp protocol.Response, err error) error {
	c.node.set.decoding.release(c.cost)
	if r.key == wire.Fetch {
		c.fetches.end()
	}
	if err != nil {
		return err
	}
	if resp != nil && r.noAcks() {
		return noAnswer("a Produce with acks 0 failed; there is no other way to tell")
	}
	c.mute = r.wait
	c.input.end(resp != nil)
	return c.write(resp)
}
