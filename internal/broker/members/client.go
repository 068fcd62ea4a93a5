package members

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Client sends a member's requests. It is a client on one connection, or a scripted member. Its
// fields never change, and its address identifies it.
type Client struct {
	Peer
	ID       string  // its client.id, or the name of its supervised process
	Within   string  // distinguishes the clients of one supervised process
	Process  Process // nil unless it belongs to a supervised process
	Traits   clientprofile.Traits
	Scripted bool
	Manual   bool // it is scripted, and sends only the requests that the test asks for
}

// Peer reports the state of a client's connection, which changes without an event.
type Peer interface {
	Link() Link
	// Abandoned reports whether the client has closed a connection that the broker still reads. It
	// is not part of Link because it needs a system call.
	Abandoned() bool
}

// Process is one incarnation of a supervised process. Equal values are the same incarnation.
type Process interface {
	Name() string
	FullName() string // with the prefix of its scope
	Stop() Stop
	IsReplaced() bool // the process has started again
}

// Stop says whether the test is stopping a process.
type Stop uint8

// The values of Stop.
const (
	NotStopping      Stop = iota
	Stopping              // its members leave together if the group has that control
	StoppingTogether      // its members leave together in every group
)

// Link is a snapshot of a client's connection.
type Link struct {
	Open          bool // for a scripted member: it has not left and is not silent
	Paused        bool
	Crashed       bool // its supervised process has ended
	Held          bool // a hold or pause blocks one of its requests, and so all later ones
	HeartbeatHeld bool // that request is a heartbeat
	Idle          bool // it is scripted and has no request in flight, so it has done all that it would
	BrokerKilled  bool // the connection's broker was killed, and has not started since
	SentUnserved  bool // the broker closed it because it does not serve the version of a request

	DroppedAt  time.Time // when the broker closed the connection; zero if it has not
	ReleasedAt time.Time // when Held last ended
}

// Reachable reports whether the client's heartbeats reach the coordinator.
func (l Link) Reachable() bool { return l.Open && !l.Paused && !l.HeartbeatHeld }

// suspended reports whether the test keeps the client from running.
func (l Link) suspended() bool { return l.Paused || l.Crashed }

// Request is a client's request to the coordinator of one group.
type Request struct {
	Ticket model.Ticket
	Body   kmsg.Request
	Sender *Client
	Traits clientprofile.Traits // of the sender, as far as this request shows them

	previous *Client // the member's client before this request
	fenced   bool    // the test had fenced the member when the shard received this request
	expected bool    // ExpectMembers was waiting when the shard received this request
	deferred bool    // it is a leave that has waited for others
}

// member returns the member ID that the request names, or "".
func (r *Request) member() string {
	_, id, _ := wire.MemberOf(r.Body)
	return id
}

// Shard is the part of a coordinator's shard that a Group reads.
type Shard interface {
	State(group string) (model.State, bool)
	HasMember(group, member string) bool
	Expecting(group string) (expecting, started bool)
	Writable() bool // its log accepts records
}

// Env reports what the test and the clients do outside the group's requests.
type Env interface {
	// HasClosedAll reports whether a member's client has no connection for the group or its partitions,
	// although nothing keeps it from reconnecting.
	HasClosedAll(group, member string) bool
	// HasFetched reports whether a member has fetched its current assignment on a connection that is
	// still open.
	HasFetched(group, member string) bool
	// Restarts returns until when each restarted process counts as starting, by its full name.
	Restarts() map[string]time.Time
	// Starting returns the processes that may be about to join the group for the first time, in order of
	// name.
	Starting(group string) []Process
	// RunningWait returns the start and the limit of the running wait that is first to be half over. The
	// limit is 0 if there is none.
	RunningWait(group string) (began time.Time, limit time.Duration)
}

// Ownership is the part of ownership.Group that a Group reads.
type Ownership interface {
	MustRejoin(member string) bool
	ReturnedWithOtherTopics(member string) bool
}

// Verdict is what the coordinator must do with a request that has arrived.
type Verdict uint8

// The verdicts. After KeepOut and Defer, an effect names the request, at once or later.
const (
	Pass    Verdict = iota // pass it to the shard
	KeepOut                // let the join wait
	Defer                  // respond to the leave with success, and keep it from the shard
)

// Effect is an action that the coordinator must take, in order with the others of its call.
type Effect struct {
	Kind   EffectKind
	Ticket model.Ticket // of the request that it applies to
	Code   wire.Code    // for Reject
	Member string       // for Reject: the ID with which a classic client must retry
	Event  model.Event  // for Record
	Size   int          // for BeginEntry
}

// EffectKind is the type of an Effect.
type EffectKind int

// The kinds of effects.
const (
	Dispatch       EffectKind = iota // pass the request to the shard
	Reject                           // respond to the join with Code
	Drop                             // forget the request, because its client or member is gone
	Record                           // add Event to the timeline
	BeginEntry                       // make the shard expect Size members, so that they share an assignment
	EndEntry                         // flush the shard and cancel that expectation
	EndExpectation                   // let the group continue without the members that the test expects
	Unattended                       // tell the test that joins wait and that it asks for no size
)
