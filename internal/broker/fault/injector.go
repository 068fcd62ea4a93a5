package fault

import (
	"slices"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Deps lists what an Injector needs.
type Deps struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Servers *transport.Servers
	Data    SessionIndex
	Shares  ShareSessionIndex
	Scripts MemberDriver
	Groups  MemberTracker
}

// MemberTracker follows the clients of groups. coordinator.Groups documents its methods.
type MemberTracker interface {
	Blocked(*transport.Request)
	Ledger() *ledger.Ledger
	Resumed(triedToReconnect func(client, member string, broker int32) bool)
}

// SessionIndex finds the partitions of a fetch session, which an incremental Fetch does not list.
type SessionIndex interface {
	SessionHas(conn *transport.Session, broker, session int32, topic string, partition int32) bool
	// BreakSession makes the session reject the request's repeats as it would after this error.
	BreakSession(*transport.Request, wire.Code)
	SessionPartitions(broker int32, req *kmsg.FetchRequest) (kept []protocol.Resource, isValid bool)
}

// ShareSessionIndex is SessionIndex for share sessions.
type ShareSessionIndex interface {
	SessionHas(broker int32, req *kmsg.ShareFetchRequest, topic string, partition int32) bool
	BreakSession(*transport.Request, wire.Code)
	SessionPartitions(broker int32, req *kmsg.ShareFetchRequest) (kept []protocol.Resource, isValid bool)
}

// MemberDriver runs the group members that have no connection.
type MemberDriver interface {
	// Resumed is called on the loop after a scope's pause has ended.
	Resumed(scope string)
	// AwaitIdle waits until the members have reacted to a scope's call.
	AwaitIdle(scope string)
}

// Injector holds the fault rules and pauses of a cluster.
type Injector struct {
	Deps
	rules  rules
	pauses pauses
	delays delays
	scoped atomic.Bool // the cluster has had a scope

	affected   affected
	unknown    unknownClients
	groupCalls groupCalls
}

// New returns an injector without rules or pauses.
func New(d Deps) *Injector {
	in := &Injector{Deps: d}
	in.EndDelays() // this starts the first period
	return in
}

// Inject is the stage that applies pauses and rules before and after a request is handled.
func (in *Injector) Inject(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	if resp, err := in.keepSaramaUnlocked(r); resp != nil || err != nil {
		return resp, err
	}
	if err := in.awaitResume(r); err != nil {
		return nil, err
	}
	resp, err := in.applyRules(r, next)
	if err != nil {
		return nil, err
	}
	return resp, in.awaitResume(r)
}

// MayApply reports whether a rule might act on a request. It runs no user code.
func (in *Injector) MayApply(r *transport.Request) bool { return in.rules.mayApply(in, r) }

// MayDisturb reports whether a rule can still act on some client's request of an API for a topic.
func (in *Injector) MayDisturb(key wire.Key, topic string) bool {
	return slices.ContainsFunc(in.rules.all(), func(r *Rule) bool {
		isSelected := (r.Key == key || r.Key == protocol.AnyKey) && (r.Topic == "" || r.Topic == topic)
		return isSelected && r.live.Load() && !r.Internal && !r.spent()
	})
}

// Paused reports whether a client's requests of one API are blocked at a broker. For a supervised
// process, pass its FullName. member is the member ID in those requests, or "".
func (in *Injector) Paused(client, member string, broker int32, key wire.Key) bool {
	return in.pauses.first(client, member, broker, key) != nil
}

// PauseOf returns a function that waits out the request's pause, or nil if it has none.
func (in *Injector) PauseOf(r *transport.Request) (wait func() error) {
	if p := in.pauses.find(r); p != nil {
		return func() error { return p.gate.wait(r, transport.DropRequest) }
	}
	return nil
}
