package scripted

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// A scripted member is a group member without a client. It is a small state machine on the control
// loop, with no goroutine or socket. It automatically sends the requests of a well-behaved client,
// or only those that the test asks for. classic.go and consumer.go implement the two protocols, and
// control.go has the test's controls.

// Spec configures a scripted member. It never changes.
type Spec struct {
	Client     string
	Instance   string // "" for a dynamic member
	Topics     []string
	Regex      string // KIP-848 only
	Consumer   bool   // KIP-848 instead of the classic protocol
	Assignors  []string
	Rack       string
	Session    time.Duration // classic only; under KIP-848 the broker decides
	Rebalance  time.Duration
	ByHand     bool // sends no automatic requests
	KeepOnLoss bool // keeps the partitions that it should revoke
	Guest      bool // a search has added it, so the test's rules and request queries do not see it
}

// phase is a member's own view of its progress through the protocol.
type phase uint8

const (
	phaseOut     phase = iota // not a member
	phaseJoined               // classic: has a generation and must sync
	phaseStable               // has its assignment
	phaseLeft                 // has left, and stays out until Return is called
	phaseStopped              // got an error that a client would not retry; see Member.err
)

// Member is a scripted member. Its state belongs to the control loop.
type Member struct {
	driver *Driver
	order  int // the position among all members that were added
	group  string
	spec   Spec
	client members.Client

	watched []string // see Driver.setTopics

	phase    phase
	id       string // member ID
	epoch    int32  // generation or member epoch
	leader   *kmsg.JoinGroupResponse
	protocol string
	owned    map[string][]int32
	pending  map[string][]int32 // KIP-848: the assignment that it ignores to keep its partitions, or nil
	counts   map[string]int     // as the leader: the partition counts at its last SyncGroup
	err      error

	silent       bool
	leaving      bool // its LeaveGroup is in flight
	keepsRevoked bool // keeps the partitions that it should revoke

	blocked     transport.BlockedRequest
	inFlight    bool          // an automatic request has no response yet
	late        kmsg.Response // a response that arrived while it was paused or silent
	notified    bool          // the group may have changed, so it should send a heartbeat
	rejoins     bool
	mustLeave   bool // KIP-848: the coordinator fences its joins until it has left
	reportOwned bool // KIP-848: the next heartbeat must list the owned partitions
	queued      bool
	retryAt     time.Time // set after a lost response or a retriable error
}

// errNoScript is returned by the methods of a nil Member, which stands for a member that could not
// join. The reason was reported at that time.
var errNoScript = errors.New("this member could not join")

// retryAfter is the delay before a retry, in the broker's time. It is the clients' default
// retry.backoff.ms.
const retryAfter = 100 * time.Millisecond

// Link implements members.Peer.
func (s *Member) Link() members.Link {
	return members.Link{
		Open: s.phase != phaseLeft && !s.silent, Paused: s.paused(wire.Heartbeat), Idle: !s.inFlight,
		Held: s.blocked.Load() != 0, HeartbeatHeld: s.blocked.Heartbeat(),
	}
}

// Abandoned implements members.Peer.
func (s *Member) Abandoned() bool { return false }

func (s *Member) paused(key wire.Key) bool {
	return s.driver.faults.Paused(s.spec.Client, s.id, s.node(), key)
}

// node returns the ID of the group's coordinator, or -1.
func (s *Member) node() int32 {
	if id, ok := s.driver.Groups.NodeOf(s.group); ok {
		return id
	}
	return -1
}

// act sends the member's next automatic request, if it has one. It runs on the loop.
func (s *Member) act() {
	if s.silent || s.node() < 0 || s.paused(wire.Heartbeat) {
		return // it is woken when that changes
	}
	if s.late != nil {
		resp := s.late
		s.late = nil
		s.take(resp)
	}
	if s.inFlight || s.leaving || s.phase == phaseLeft || s.phase == phaseStopped || !s.retryAt.IsZero() || s.spec.ByHand {
		return
	}
	var req kmsg.Request
	if s.spec.Consumer {
		req = s.nextConsumer()
	} else {
		req = s.nextClassic()
	}
	if req != nil {
		s.send(req)
	}
}

// send passes an automatic request to the coordinator. It does so directly, unless a fault rule may
// apply; then it queues the request to run outside the loop.
func (s *Member) send(req kmsg.Request) {
	s.inFlight = true
	r := s.request(req)
	if !s.spec.Guest {
		if s.driver.faults.MayApply(r) {
			s.driver.enqueue(r.Peer.(*peer))
			return
		}
		r.Record()
	}
	s.driver.Groups.Submit(r, s.group, s.receive)
}

// loopback is the address that scripted members appear to connect from.
var loopback = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}

// request wraps req as if a client had sent it.
func (s *Member) request(req kmsg.Request) *transport.Request {
	r := &transport.Request{
		Key: wire.Key(req.Key()), Version: req.GetVersion(), ClientID: s.spec.Client, NodeID: s.node(),
		Principal: transport.Anonymous, Body: req,
		Session: &transport.Session{Host: "/127.0.0.1", RemoteAddr: loopback, Requests: s.driver.Journal.SharedLog(), Blocked: &s.blocked},
	}
	r.Session.Active.Store(time.Now().UnixNano())
	r.Peer = &peer{s: s, r: r}
	return r
}

// receive handles a response, or saves it for later if the member is silent or paused. It runs on
// the loop.
func (s *Member) receive(resp kmsg.Response) {
	if s.silent || s.paused(wire.Heartbeat) {
		s.late = resp
		return
	}
	s.take(resp)
	s.driver.wake(s)
}

// take applies a response to the member's state.
func (s *Member) take(resp kmsg.Response) {
	s.inFlight = false
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse:
		s.onJoin(resp)
	case *kmsg.SyncGroupResponse:
		s.onSync(resp)
	case *kmsg.HeartbeatResponse:
		s.onHeartbeat(wire.Code(resp.ErrorCode))
	case *kmsg.ConsumerGroupHeartbeatResponse:
		s.onConsumerHeartbeat(resp)
	}
}

// onLostResponse schedules a retry, as a client would after it reconnects.
func (s *Member) onLostResponse() {
	s.inFlight = false
	s.retryLater()
}

// retryLater delays the member's next request by retryAfter.
func (s *Member) retryLater() {
	if s.retryAt.IsZero() {
		s.retryAt = s.driver.Clock.Now().Add(retryAfter)
		s.driver.waiting = append(s.driver.waiting, s)
	}
}

// stop ends the automatic requests after an error that a client would not retry.
func (s *Member) stop(api wire.Key, code wire.Code, text *string) {
	s.phase = phaseStopped
	s.err = fmt.Errorf("%s failed with %s", api, code)
	if text != nil && *text != "" {
		s.err = fmt.Errorf("%s failed with %s: %s", api, code, *text)
	}
}

// retriable reports whether an error means only that the group has no coordinator at the moment.
func retriable(code wire.Code) bool {
	switch code {
	case wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.CoordinatorLoadInProgress:
		return true
	}
	return false
}

// topicsOf returns the subscribed topics that exist, as the assignors need them.
func (s *Member) topicsOf(names []string) map[string]assignors.Topic {
	m := s.driver.Meta.Load()
	known := map[string]assignors.Topic{}
	for _, name := range names {
		if t, ok := m.ForGroups().Topic(name); ok {
			known[name] = assignors.Topic{Partitions: t.Partitions, ID: t.ID, Racks: t.Racks}
		}
	}
	return known
}
