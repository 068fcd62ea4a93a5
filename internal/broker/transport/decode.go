package transport

import (
	"errors"
	"fmt"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// errUnknownApiVersions is an ApiVersions request of an unknown version. It cannot be decoded, but
// it gets a response so that the client can retry.
var errUnknownApiVersions = errors.New("unknown version of ApiVersions")

const (
	// maxUnreservedCost is the memory that a decoded request may take without asking the guard.
	maxUnreservedCost = 64 << 10
	// handlingFactor is about how many times that memory a request takes while it is handled.
	handlingFactor = 4
)

// Decode validates and decodes a frame. If it succeeds, the caller must call Respond.
func (c *Conn) Decode(frame []byte) (*Request, error) {
	h, ns := &c.header, c.server.set
	body, err := c.parseHeader(frame)
	client := c.clientName(h.ClientID)
	if c.ClientID() != client {
		id := client
		concurrent.Store(&c.lastClient, &id)
	}
	if err != nil {
		return nil, c.headerError(err)
	}
	if c.ObserveHeader(h.Key, h.Version, h.ClientID) {
		c.clientIdleTimeout.Store(int64(c.IdleTimeout()))
	}
	// CheckRelease rejects a known version that is too new, so that the request log has it.
	if h.Key == wire.ApiVersions && !ns.release.Knows(h.Key, h.Version) {
		return nil, errUnknownApiVersions
	}
	cost, text, err := wire.CheckBody(h.Key, h.Version, body)
	if err != nil {
		return nil, badInput{err}
	}
	if cost > maxUnreservedCost {
		if err := ns.Meta.Guard.Reserve(handlingFactor * cost); err != nil {
			return nil, badInput{fmt.Errorf("%s v%d: %w", h.Key, h.Version, err)}
		}
	}
	if err := ns.decoding.acquire(c.ctx, cost); err != nil {
		return nil, badInput{fmt.Errorf("%s v%d: %w", h.Key, h.Version, err)}
	}
	req, err := wire.Decode(h.Key, h.Version, body, text)
	if err != nil || MayWait(h.Key) { // a request that waits for others must not block them
		ns.decoding.release(cost)
		cost = 0
	}
	if err != nil {
		return nil, badInput{err}
	}
	c.cost = cost
	r := &Request{
		Key: h.Key, Version: h.Version, ClientID: client, SentClientID: h.ClientID, NodeID: c.server.ID,
		Body: req, Frame: frame, Peer: c, Session: &c.Session,
	}
	if wire.NoAcks(r.Body) || r.Key == wire.Fetch || r.Key == wire.ShareFetch {
		c.survivesSkips.Store(true)
	}
	c.input.begin(r.Key, !wire.NoAcks(r.Body))
	return r, nil
}

// badInput is a request that is rejected by closing its connection, as a real broker does.
type badInput struct{ error }

func (e badInput) Unwrap() error { return e.error }

// MayWait reports whether requests of an API may be parked for long.
func MayWait(k wire.Key) bool {
	switch k {
	case wire.Produce, wire.Fetch, wire.ShareFetch, wire.JoinGroup, wire.SyncGroup, wire.Heartbeat, wire.ConsumerGroupHeartbeat:
		return true
	}
	return false
}
