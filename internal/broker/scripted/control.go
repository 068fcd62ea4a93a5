package scripted

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file lets a test inspect and control a scripted member.

// State is a scripted member's own view of its membership.
type State struct {
	ID    string
	Epoch int32
	Owned map[string][]int32
	Err   error // why it has stopped sending requests
}

// State returns the member's current view. It must not be called on the loop.
func (s *Member) State() (st State) {
	if s == nil {
		return State{Err: errNoScript}
	}
	s.driver.Loop.Inspect(func() { st = s.StateNow() })
	return st
}

// StateNow is State for callers on the loop.
func (s *Member) StateNow() State {
	owned := make(map[string][]int32, len(s.owned))
	for t, ps := range s.owned {
		owned[t] = slices.Clone(ps)
	}
	return State{ID: s.id, Epoch: s.epoch, Owned: owned, Err: s.err}
}

// Do changes a member on the loop, and waits until the scripted members have reacted.
func (s *Member) Do(change func(*Member)) error {
	if s == nil {
		return errNoScript
	}
	ok := s.driver.Loop.Do(func() {
		change(s)
		s.driver.track(s)
		s.driver.wake(s)
		s.driver.Loop.FinishTurn(s.driver.Clock.Now())
	})
	if !ok {
		return eventloop.ErrClosed
	}
	s.driver.AwaitIdle(s.group)
	return nil
}

// Silence makes the member stop sending requests and processing responses, like a process that
// hangs or has lost its network.
func (s *Member) Silence() { s.silent = true }

// Unsilence ends Silence.
func (s *Member) Unsilence() { s.silent, s.notified = false, true }

// KeepRevoked sets whether the member keeps the partitions that it should revoke.
func (s *Member) KeepRevoked(on bool) {
	s.keepsRevoked, s.notified = on, true
	if !on && s.pending != nil {
		s.owned, s.pending, s.reportOwned = s.pending, nil, true
	}
}

// Return makes the member join as a new process would, with its instance ID if it has one.
func (s *Member) Return() {
	s.phase, s.id, s.epoch, s.err, s.silent, s.late, s.inFlight = phaseOut, "", 0, nil, false, nil, false
	s.owned, s.pending = map[string][]int32{}, nil
}

// markLeft records that the member has left the group.
func (s *Member) markLeft() {
	s.phase, s.owned = phaseLeft, map[string][]int32{}
}

// Ask sends a request as this member and waits for the response. It fills in the group, member ID,
// instance ID, and generation or epoch if they are empty. It must not be called on the loop.
func (s *Member) Ask(done <-chan struct{}, req kmsg.Request) (kmsg.Response, error) {
	if s == nil {
		return nil, errNoScript
	}
	var r *transport.Request
	var err error
	if !s.driver.Loop.Do(func() {
		s.fill(req)
		if s.node() < 0 {
			err = fmt.Errorf("group %q has no coordinator: the brokers that could be it are stopped", s.group)
			return
		}
		r = s.request(req)
		r.Peer.(*peer).awaitsReactions = s.driver.faults.MayApply(r)
	}) {
		return nil, eventloop.ErrClosed
	}
	if err != nil {
		return nil, err
	}
	if !s.driver.Served(r.Key) {
		return nil, fmt.Errorf("%s is not served here", r.Key)
	}
	if !wire.Accepted(r.Key, r.Version) {
		return nil, fmt.Errorf("%w; set the request's Version to one of these", &wire.UnsupportedError{Key: r.Key, Version: r.Version})
	}
	if release := s.driver.Release; !release.Knows(r.Key, r.Version) {
		return nil, fmt.Errorf("%s v%d is too new for Kafka %s; lower the request's Version", r.Key, r.Version, release)
	}
	type result struct {
		resp protocol.Response
		err  error
	}
	ch := make(chan result, 1)
	if !s.driver.Runner.Go(func() {
		resp, err := s.driver.handle(r)
		ch <- result{resp, err}
	}) {
		return nil, eventloop.ErrClosed
	}
	select {
	case res := <-ch:
		if res.err != nil {
			return nil, res.err
		}
		resp, ok := res.resp.(kmsg.Response)
		if !ok {
			return nil, fmt.Errorf("%s has a response that a scripted member can't read", r.Key)
		}
		if s.spec.ByHand {
			return resp, s.Do(func(s *Member) { s.take(resp) })
		}
		s.driver.AwaitIdle(s.group) // other members may have to react
		return resp, nil
	case <-done:
		return nil, fmt.Errorf("%s of %q for group %q got no response in time", r.Key, s.spec.Client, s.group)
	}
}

// AwaitReactions is the stage between fault injection and the handler. A request from Ask does not
// take turns, so the rules act on its response only after the other members have reacted to it.
func (dr *Driver) AwaitReactions(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	if p := r.Peer.(*peer); p.awaitsReactions {
		defer dr.AwaitIdle(p.s.group)
	}
	return next(r)
}

// fill sets the member's identity in the fields that the request leaves empty.
func (s *Member) fill(req kmsg.Request) {
	identify := func(group, member *string, instance **string) {
		if *group == "" {
			*group = s.group
		}
		if *member == "" {
			*member = s.id
		}
		if *instance == nil {
			*instance = protocol.Optional(s.spec.Instance)
		}
	}
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		identify(&req.Group, &req.MemberID, &req.InstanceID)
	case *kmsg.SyncGroupRequest:
		identify(&req.Group, &req.MemberID, &req.InstanceID)
		if req.Generation == 0 {
			req.Generation = s.epoch
		}
	case *kmsg.HeartbeatRequest:
		identify(&req.Group, &req.MemberID, &req.InstanceID)
		if req.Generation == 0 {
			req.Generation = s.epoch
		}
	case *kmsg.LeaveGroupRequest:
		m := kmsg.NewLeaveGroupRequestMember()
		identify(&req.Group, &m.MemberID, &m.InstanceID)
		if len(req.Members) == 0 {
			req.Members = append(req.Members, m)
		}
	case *kmsg.OffsetCommitRequest:
		identify(&req.Group, &req.MemberID, &req.InstanceID)
		if req.Generation <= 0 {
			req.Generation = s.epoch
		}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		identify(&req.Group, &req.MemberID, &req.InstanceID)
	}
}

// Leave leaves the group. A static classic member leaves with its instance ID. A KIP-848 member
// sends epoch -1, or -2 if it leaves temporarily. Leave must not be called on the loop.
func (s *Member) Leave(done <-chan struct{}, temporarily bool) (wire.Code, error) {
	if s == nil {
		return 0, errNoScript
	}
	var withdrawn bool // lockstep kept it out, so the group has nothing to remove
	err := s.Do(func(s *Member) {
		if withdrawn = s.driver.Groups.Withdraw(s.group, &s.client); withdrawn {
			s.markLeft()
		}
		s.leaving = !withdrawn
	})
	if err != nil || withdrawn {
		return wire.None, err
	}
	resp, err := s.Ask(done, s.leaveRequest(temporarily))
	if err != nil {
		_ = s.Do(func(s *Member) { s.leaving = false })
		return 0, err
	}
	code := wire.None
	switch resp := resp.(type) {
	case *kmsg.ConsumerGroupHeartbeatResponse:
		code = wire.Code(resp.ErrorCode)
	case *kmsg.LeaveGroupResponse:
		code = wire.Code(resp.ErrorCode)
		if code == wire.None && len(resp.Members) > 0 {
			code = wire.Code(resp.Members[0].ErrorCode)
		}
	}
	return code, s.Do(func(s *Member) {
		s.leaving = false
		if code == wire.None {
			s.markLeft()
		}
	})
}

// leaveRequest returns a request to leave, without the member's identity.
func (s *Member) leaveRequest(temporarily bool) kmsg.Request {
	if !s.spec.Consumer {
		leave := kmsg.NewPtrLeaveGroupRequest()
		leave.Version = 5
		return leave
	}
	hb := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	hb.Version, hb.MemberEpoch = 1, leaveEpoch
	if temporarily {
		hb.MemberEpoch = -2
	}
	return hb
}

// Heartbeat sends a heartbeat and returns its error code. Under KIP-848, it also joins if needed.
// It must not be called on the loop.
func (s *Member) Heartbeat(done <-chan struct{}) (wire.Code, error) {
	return s.step(done, func() kmsg.Request {
		if s.spec.Consumer {
			return s.consumerHeartbeat(s.phase == phaseOut)
		}
		return s.classicHeartbeat()
	})
}

// JoinGroup sends a JoinGroup request and returns its error code. It must not be called on the
// loop.
func (s *Member) JoinGroup(done <-chan struct{}) (wire.Code, error) { return s.step(done, s.join) }

// SyncGroup sends a SyncGroup request, with the assignment if the member is the leader, and returns
// its error code. It must not be called on the loop.
func (s *Member) SyncGroup(done <-chan struct{}) (wire.Code, error) { return s.step(done, s.sync) }

// step builds a request on the loop, sends it and returns its error code.
func (s *Member) step(done <-chan struct{}, build func() kmsg.Request) (wire.Code, error) {
	if s == nil {
		return 0, errNoScript
	}
	var req kmsg.Request
	if !s.driver.Loop.Do(func() { req = build() }) {
		return 0, eventloop.ErrClosed
	}
	resp, err := s.Ask(done, req)
	if err != nil {
		return 0, err
	}
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse:
		return wire.Code(resp.ErrorCode), nil
	case *kmsg.SyncGroupResponse:
		return wire.Code(resp.ErrorCode), nil
	case *kmsg.HeartbeatResponse:
		return wire.Code(resp.ErrorCode), nil
	case *kmsg.ConsumerGroupHeartbeatResponse:
		return wire.Code(resp.ErrorCode), nil
	}
	return 0, fmt.Errorf("%s got a response of type %T", wire.Key(req.Key()), resp)
}

// ByHand reports whether this is a classic member that sends only the requests that the test asks
// for.
func (s *Member) ByHand() bool { return s != nil && s.spec.ByHand && !s.spec.Consumer }

// Commit commits one offset and returns its error code. It must not be called on the loop.
func (s *Member) Commit(done <-chan struct{}, topicName string, partition int32, offset int64) (wire.Code, error) {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version = 9
	t := kmsg.NewOffsetCommitRequestTopic()
	t.Topic = topicName
	p := kmsg.NewOffsetCommitRequestTopicPartition()
	p.Partition, p.Offset = partition, offset
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	resp, err := s.Ask(done, req)
	if err != nil {
		return 0, err
	}
	c, ok := resp.(*kmsg.OffsetCommitResponse)
	if !ok || len(c.Topics) == 0 || len(c.Topics[0].Partitions) == 0 {
		return 0, fmt.Errorf("the response to OffsetCommit has no partition")
	}
	return wire.Code(c.Topics[0].Partitions[0].ErrorCode), nil
}
