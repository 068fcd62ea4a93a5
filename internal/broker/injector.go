package broker

import (
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// faultDeps lists what an Injector needs.
type faultDeps struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Servers *transport.Servers
	Groups  HeartbeatReleaser
	Data    SessionIndex
	Scripts MemberDriver
}

// HeartbeatReleaser responds to held heartbeats, so that a new pause applies to them.
type HeartbeatReleaser interface {
	ReleaseClients(match func(client string, broker int32) bool)
}

// SessionIndex finds the partitions of a fetch session, which an incremental Fetch does not list.
type SessionIndex interface {
	SessionHas(broker, session int32, topic string, partition int32) bool
}

// MemberDriver runs the group members that have no connection.
type MemberDriver interface {
	// Resumed is called on the loop after a pause has ended.
	Resumed()
	// AwaitIdle waits until the members have reacted.
	AwaitIdle()
}

// injector holds the fault rules and pauses of a cluster.
type injector struct {
	faultDeps
	rules  rules
	pauses pauses
}

// newInjector returns an injector without rules or pauses.
func newInjector(d faultDeps) *injector { return &injector{faultDeps: d} }

// Inject is the stage that applies pauses and rules before and after a request is handled.
func (in *injector) Inject(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	if err := in.atPause(r); err != nil {
		return nil, err
	}
	resp, err := in.underRules(r, next)
	if err != nil {
		return nil, err
	}
	return resp, in.atPause(r)
}

// MayApply reports whether a rule might act on a request. It runs no user code.
func (in *injector) MayApply(r *transport.Request) bool { return in.rules.mayTake(r) }

// Paused reports whether a client's requests of one API are blocked at a broker.
func (in *injector) Paused(client string, broker int32, key wire.Key) bool {
	return in.pauses.at(client, broker, key) != nil
}

// PauseOf returns a function that waits out the request's pause, or nil if it has none.
func (in *injector) PauseOf(r *transport.Request) (wait func() error) {
	if g := in.pauses.find(r); g != nil {
		return func() error { return g.wait(r, transport.DropRequest) }
	}
	return nil
}
