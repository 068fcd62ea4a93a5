package broker

import (
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/admin"
	"github.com/fakekafka/fakekafka/internal/broker/authz"
	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/dataplane"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/quota"
	"github.com/fakekafka/fakekafka/internal/broker/security"
	"github.com/fakekafka/fakekafka/internal/broker/share"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// requestChain returns the path of every request from a client: decode, quota, authentication,
// fault injection, authorization, memory, handler, encode.
func (c *Cluster) requestChain() transport.FrameHandler {
	handle := transport.Chain([]transport.Stage{
		c.logRequest,
		c.Servers.CheckRelease,
		c.Quotas.Enforce,
		c.Security.Authenticate,
		c.rejectUnserved,
		c.Faults.Inject,
		c.recoverPanic,
		transport.TrackLockouts,
		c.Processes.Track,
		c.Processes.CountJoins,
	}, c.Authorizer.Protect(c.withFastRestart(c.withinMemory(c.durable(c.dispatch)))))
	return func(cn *transport.Conn, frame []byte) error {
		if cn.SASL != nil && cn.SASL.Raw() {
			return c.Security.AuthenticateRaw(cn, frame)
		}
		r, err := cn.Decode(frame)
		if err != nil {
			return err
		}
		r.Principal = cn.Principal()
		resp, err := handle(r)
		return cn.Respond(r, resp, err)
	}
}

// scriptedChain returns the path of a scripted member's request. Such a member is part of the test,
// so quotas and security do not apply.
func (c *Cluster) scriptedChain() transport.Handler {
	return transport.Chain([]transport.Stage{c.logRequest, c.Faults.Inject, c.Scripts.AwaitReactions, c.recoverPanic}, c.durable(c.dispatch))
}

func (c *Cluster) withFastRestart(next transport.Handler) transport.Handler {
	if c.restarts == nil {
		return next
	}
	return transport.Chain([]transport.Stage{c.restarts.Stage}, next)
}

func (c *Cluster) logRequest(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	c.Faults.NoteScope(r)
	r.Record()
	c.Loop.Notify()
	resp, err := next(r)
	r.RecordOutcome(resp, err)
	if err == nil {
		c.Journal.LogRejections(r.ClientID, r.Key, resp)
		c.Journal.WantedTopics.NoteJoin(r.ClientID, r.Body, resp)
		c.Groups.NoteRejectedCommit(r, resp)
	}
	return resp, err
}

func (c *Cluster) recoverPanic(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	return r.Guard(c.Runner, next)
}

func (c *Cluster) dispatch(r *transport.Request) (protocol.Response, error) {
	if c.options.ImmediateCoordinators {
		if err := c.Groups.CreateTopicFor(r); err != nil {
			return nil, err
		}
	}
	return c.handlers[r.Key](c, r)
}

// handlerTable maps API keys to handlers. An API without one is rejected.
type handlerTable [protocol.MaxKey]func(*Cluster, *transport.Request) (protocol.Response, error)

// handlers returns the table that all clusters share.
var handlers = sync.OnceValue(func() *handlerTable {
	t := new(handlerTable)
	mount(t, dataplane.Routes, func(c *Cluster) *dataplane.Handler { return c.Data })
	mount(t, coordinator.GroupRoutes, func(c *Cluster) *coordinator.Groups { return c.Groups })
	mount(t, coordinator.TransactionRoutes, func(c *Cluster) *coordinator.Transactions { return c.Txns })
	mount(t, share.Routes, func(c *Cluster) *share.Manager { return c.Shares })
	mount(t, admin.Routes, func(c *Cluster) *admin.Handler { return c.Admin })
	mount(t, security.Routes, func(c *Cluster) *security.Manager { return c.Security })
	mount(t, authz.Routes, func(c *Cluster) *authz.Authorizer { return c.Authorizer })
	mount(t, quota.Routes, func(c *Cluster) *quota.Manager { return c.Quotas })
	return t
})

// mount adds the routes of one component to the table.
func mount[T any](t *handlerTable, rs transport.Routes[T], component func(*Cluster) T) {
	for key, fn := range rs {
		t[key] = func(c *Cluster, r *transport.Request) (protocol.Response, error) { return fn(component(c), r) }
	}
}

// Served reports whether an API has a handler.
func Served(key wire.Key) bool { return key >= 0 && key < protocol.MaxKey && handlers()[key] != nil }

// rejectUnserved is the stage that rejects the APIs without a handler. ApiVersions lists them as
// Kafka does, because tools recognize a release by that list.
func (c *Cluster) rejectUnserved(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	if c.handlers[r.Key] != nil {
		return next(r)
	}
	reason := r.Key.String() + " is for requests between Kafka's brokers, and fakekafka does not serve it."
	switch r.Key {
	case wire.StreamsGroupTopologyDescriptionUpdate:
		reason = "The broker has no streams group topology description plugin configured." // as Kafka says by default
	case wire.UnregisterController:
		reason = "fakekafka has no controller that could be unregistered."
	}
	if client := display.Bounded(r.ClientID); c.Journal.Retries.IsNew(client + reason) {
		c.Log.Warn("request rejected", "api", r.Key.String(), "client", client, "reason", reason)
	}
	return protocol.ErrorWithText(r.Body, wire.UnsupportedVersion, reason), nil
}
