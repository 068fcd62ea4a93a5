package scripted

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// A scripted member is a member of a group without a client: a small state machine on the control loop that sends the requests a
// well-behaved client would send, or those the test asks for. It has no goroutine and no socket. classic.go and consumer.go
// are the two protocols, control.go is what the test makes it do.

// Spec is what a scripted member is; it doesn't change.
type Spec struct {
	Client     string
	Instance   string // "": a dynamic member
	Topics     []string
	Regex      string // KIP-848 only
	Consumer   bool   // KIP-848 instead of the classic protocol
	Assignors  []string
	Rack       string
	Session    time.Duration // classic only: in KIP-848 the broker says
	Rebalance  time.Duration
	ByHand     bool // does nothing by itself
	KeepOnLoss bool // doesn't give up what it is told to revoke
}

// phase is where a script believes to stand.
type phase uint8

const (
	phaseOut     phase = iota // no member
	phaseJoined               // classic: has a generation and is to sync
	phaseStable               // has its assignment
	phaseLeft                 // left, for good or until it is told to return
	phaseStopped              // a response left it without a next step: err says which
)

// Member is one scripted member. Everything in it is owned by the control loop.
type Member struct {
	driver *Driver
	order  int // the position among all members that were added
	group  string
	spec   Spec

	phase    phase
	id       string // member id
	epoch    int32  // generation or member epoch
	leader   *kmsg.JoinGroupResponse
	protocol string
	owned    map[string][]int32
	pending  map[string][]int32 // KIP-848: what it shall own, while it refuses to give the rest up; nil: no such thing
	counts   map[string]int     // the leader's view of the topics when it assigned
	err      error

	silent  bool
	leaving bool // its LeaveGroup is in flight
	keeps   bool // doesn't give up what it is told to revoke

	blocked     transport.BlockedRequest
	inFlight    bool          // a request of the autopilot has no response yet
	late        kmsg.Response // a response that came while it was paused or silent
	notified    bool          // something may have changed: a heartbeat would tell
	rejoins     bool
	reportOwned bool // KIP-848: what it owns has changed, its next heartbeat says so
	queued      bool
	again       time.Time // after a lost answer or a retriable error
}

// errNoScript is the error of whatever is asked of a member that could not join, for the reason told then.
var errNoScript = errors.New("this member could not join")

// retryAfter is how long a script waits before it repeats a request, in the broker's time: retry.backoff.ms of the clients.
const retryAfter = 100 * time.Millisecond

func (s *Member) ClientID() string { return s.spec.Client }

// Alive reports whether the member can be heard.
func (s *Member) Alive() bool {
	return s.phase != phaseLeft && !s.silent && !s.blocked.Heartbeat() && !s.paused(wire.Heartbeat)
}

// Acts is false for one that has nothing in flight: it has done already what it will do by itself.
func (s *Member) Acts() bool { return s.Alive() && s.inFlight && s.blocked.Load() == 0 }

func (s *Member) paused(key wire.Key) bool {
	return s.driver.faults.Paused(s.spec.Client, s.node(), key)
}

// node returns the ID of the group's coordinator, or -1.
func (s *Member) node() int32 {
	if id, ok := s.driver.Groups.NodeOf(s.group); ok {
		return id
	}
	return -1
}

// act does the next thing, if there is one. On the loop.
func (s *Member) act() {
	if s.silent || s.node() < 0 || s.paused(wire.Heartbeat) {
		return // what ends that wakes it
	}
	if s.late != nil {
		resp := s.late
		s.late = nil
		s.take(resp)
	}
	if s.inFlight || s.leaving || s.phase == phaseLeft || s.phase == phaseStopped || !s.again.IsZero() || s.spec.ByHand {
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

// send gives a request of the autopilot to the coordinator: at once, or as a flight if a rule of the test may apply to it.
func (s *Member) send(req kmsg.Request) {
	s.inFlight = true
	r := s.request(req)
	if s.driver.faults.MayApply(r) {
		s.driver.requests.enqueue(r.Peer.(*peer))
		return
	}
	r.Record()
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

// receive takes a response; one that comes while it hangs is looked at later. On the loop.
func (s *Member) receive(resp kmsg.Response) {
	if s.silent || s.paused(wire.Heartbeat) {
		s.late = resp
		return
	}
	s.take(resp)
	s.driver.wake(s)
}

// take follows a response of a request of the autopilot.
func (s *Member) take(resp kmsg.Response) {
	s.inFlight = false
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse:
		s.joined(resp)
	case *kmsg.SyncGroupResponse:
		s.synced(resp)
	case *kmsg.HeartbeatResponse:
		s.onHeartbeat(wire.Code(resp.ErrorCode))
	case *kmsg.ConsumerGroupHeartbeatResponse:
		s.onConsumerHeartbeat(resp)
	}
}

// onLostResponse is a request without a response: its client would connect again and repeat it.
func (s *Member) onLostResponse() {
	s.inFlight = false
	s.later()
}

// later repeats what is to be done after a while.
func (s *Member) later() {
	if s.again.IsZero() {
		s.again = s.driver.Clock.Now().Add(retryAfter)
		s.driver.waiting = append(s.driver.waiting, s)
	}
}

// stop ends the autopilot: there is nothing that a client would do about this answer.
func (s *Member) stop(api wire.Key, code wire.Code, text *string) {
	s.phase = phaseStopped
	s.err = fmt.Errorf("%s failed with %s", api, code)
	if text != nil && *text != "" {
		s.err = fmt.Errorf("%s failed with %s: %s", api, code, *text)
	}
}

// retriable reports whether an error means no more than that the group has no coordinator at the moment.
func retriable(code wire.Code) bool {
	switch code {
	case wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.CoordinatorLoadInProgress:
		return true
	}
	return false
}

// topicsOf are the subscribed topics that exist, with their numbers of partitions.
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
