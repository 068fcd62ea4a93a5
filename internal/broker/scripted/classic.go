package scripted

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file implements the classic protocol for a scripted member, with JoinGroup v9, SyncGroup v5
// and Heartbeat v4.

// clientAssignors are the assignors of Kafka's clients, by protocol name.
var clientAssignors = map[string]assignors.Assignor{
	"range": assignors.NewRange(), "roundrobin": assignors.NewRoundRobin(),
	"sticky": assignors.NewSticky(), "cooperative-sticky": assignors.NewCooperativeSticky(),
}

// ClientAssignors returns the names of the client-side assignors.
func ClientAssignors() []string { return sorted.Keys(clientAssignors) }

const cooperative = "cooperative-sticky"

// nextClassic returns the member's next automatic request, or nil.
func (s *Member) nextClassic() kmsg.Request {
	switch s.phase {
	case phaseOut:
		return s.join()
	case phaseJoined:
		return s.sync()
	case phaseStable:
		switch {
		case s.rejoins && !s.keepsRevoked:
			return s.join()
		case s.notified:
			s.notified = false
			return s.classicHeartbeat()
		}
	}
	return nil
}

func (s *Member) classicHeartbeat() kmsg.Request {
	req := kmsg.NewPtrHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.Generation, req.InstanceID = 4, s.group, s.id, s.epoch, protocol.Optional(s.spec.Instance)
	return req
}

func (s *Member) join() kmsg.Request {
	s.rejoins, s.notified = false, false
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID = 9, s.group, s.id, protocol.Optional(s.spec.Instance)
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = int32(s.spec.Session.Milliseconds()), int32(s.spec.Rebalance.Milliseconds())
	req.ProtocolType = "consumer"
	for _, name := range s.spec.Assignors {
		p := kmsg.NewJoinGroupRequestProtocol()
		p.Name, p.Metadata = name, s.subscription(name)
		req.Protocols = append(req.Protocols, p)
	}
	return req
}

// subscription returns the encoded subscription for an assignor. Under an eager assignor it lists
// no owned partitions, because the member revokes them all before it joins.
func (s *Member) subscription(assignor string) []byte {
	sub := assignors.Subscription{Topics: s.spec.Topics, Generation: -1, Rack: protocol.Optional(s.spec.Rack)}
	owned := partitionList(s.owned)
	switch {
	case s.epoch <= 0:
	case assignor == cooperative:
		sub.Owned, sub.Generation = owned, s.epoch
		sub.UserData = assignors.EncodeCooperativeUserData(s.epoch)
	case assignor == "sticky":
		sub.UserData, _ = assignors.EncodeStickyUserData(owned, s.epoch)
	}
	b, err := assignors.EncodeSubscription(sub, s.subscriptionVersion(assignor))
	if err != nil {
		s.driver.Runner.ReportUser("a scripted member's subscription: "+err.Error(), nil)
	}
	return b
}

// onJoin handles a JoinGroup response.
func (s *Member) onJoin(resp *kmsg.JoinGroupResponse) {
	switch code := wire.Code(resp.ErrorCode); code {
	case wire.None:
		s.id, s.epoch, s.phase = resp.MemberID, resp.Generation, phaseJoined
		s.protocol, s.leader = "", nil
		if resp.Protocol != nil {
			s.protocol = *resp.Protocol
		}
		if resp.LeaderID == resp.MemberID {
			s.leader = resp
		}
	case wire.MemberIDRequired:
		s.id, s.phase = resp.MemberID, phaseOut
	case wire.UnknownMemberID:
		s.reset()
	default:
		if retriable(code) || code == wire.RebalanceInProgress {
			s.retryLater()
			return
		}
		s.stop(wire.JoinGroup, code, nil)
	}
}

// reset makes a member that the coordinator no longer knows join as a new member.
func (s *Member) reset() {
	s.id, s.epoch, s.phase, s.owned = "", 0, phaseOut, map[string][]int32{}
}

func (s *Member) sync() kmsg.Request {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.MemberID, req.Generation, req.InstanceID = 5, s.group, s.id, s.epoch, protocol.Optional(s.spec.Instance)
	req.ProtocolType, req.Protocol = kmsg.StringPtr("consumer"), &s.protocol
	if s.leader != nil {
		// A leader that replaces a static one skips the assignment, but takes over the watch (KIP-814).
		g := s.ledGroup()
		s.watchTopics(g)
		if !s.leader.SkipAssignment {
			req.GroupAssignment = s.assign(g)
		}
	}
	return req
}

// ledGroup returns the members and topics of the group that s leads.
func (s *Member) ledGroup() assignors.Group {
	g := assignors.Group{LedGeneration: s.epoch - 1}
	var names []string
	for _, m := range s.leader.Members {
		sub, err := assignors.DecodeSubscription(m.ProtocolMetadata)
		if err != nil {
			continue
		}
		names = append(names, sub.Topics...)
		g.Members = append(g.Members, assignors.Member{ID: m.MemberID, InstanceID: m.InstanceID, Subscription: sub})
	}
	g.Topics = s.topicsOf(names)
	return g
}

// watchTopics records the partition counts of the members' topics, for checkTopics.
func (s *Member) watchTopics(g assignors.Group) {
	s.counts = map[string]int{}
	for _, m := range g.Members {
		for _, name := range m.Subscription.Topics {
			s.counts[name] = int(g.Topics[name].Partitions)
		}
	}
	if s.phase != phaseLeft {
		s.driver.setTopics(s, sorted.Keys(s.counts))
	}
}

// assign computes the group's assignment, as its leader.
func (s *Member) assign(g assignors.Group) []kmsg.SyncGroupRequestGroupAssignment {
	a := assignorNamed(s.protocol)
	if a == nil {
		s.driver.Runner.ReportUser("a scripted leader can't assign by "+s.protocol, nil)
		return nil
	}
	shares, err := a.Assign(g)
	if err != nil {
		s.driver.Runner.ReportUser("a scripted leader's assignor: "+err.Error(), nil)
		return nil
	}
	var list []kmsg.SyncGroupRequestGroupAssignment
	for _, m := range s.leader.Members {
		b, err := assignors.EncodeAssignment(assignors.Assignment{Partitions: shares[m.MemberID]}, assignors.ConsumerProtocolVersion)
		if err != nil {
			s.driver.Runner.ReportUser("a scripted leader's assignment: "+err.Error(), nil)
			continue
		}
		ga := kmsg.NewSyncGroupRequestGroupAssignment()
		ga.MemberID, ga.MemberAssignment = m.MemberID, b
		list = append(list, ga)
	}
	return list
}

// onSync handles a SyncGroup response.
func (s *Member) onSync(resp *kmsg.SyncGroupResponse) {
	switch code := wire.Code(resp.ErrorCode); code {
	case wire.None:
		had := s.owned
		s.phase, s.owned = phaseStable, map[string][]int32{}
		if a, err := assignors.DecodeAssignment(resp.MemberAssignment); err == nil || len(resp.MemberAssignment) == 0 {
			for _, p := range a.Partitions {
				s.owned[p.Topic] = append(s.owned[p.Topic], p.Partition)
			}
		} else {
			s.stop(wire.SyncGroup, code, kmsg.StringPtr("the assignment can't be read: "+err.Error()))
			return
		}
		if s.protocol == cooperative && loses(had, s.owned) {
			s.rejoins = true // it has revoked partitions, which the next generation assigns to others
		}
		s.checkTopics() // they may have changed since the request
	case wire.RebalanceInProgress:
		s.phase = phaseStable
		s.rejoin()
	default:
		s.onError(wire.SyncGroup, code)
	}
}

// onHeartbeat handles a Heartbeat response.
func (s *Member) onHeartbeat(code wire.Code) {
	switch code {
	case wire.None:
	case wire.RebalanceInProgress:
		s.rejoin()
	default:
		s.onError(wire.Heartbeat, code)
	}
}

// rejoin reacts to a rebalance. Under an eager assignor the member first revokes all partitions.
func (s *Member) rejoin() {
	s.rejoins = true
	if s.protocol != cooperative && s.protocol != "sticky" && !s.keepsRevoked {
		s.owned = map[string][]int32{}
	}
}

// onError handles an error which means that the member has lost its generation, its membership or
// just its coordinator.
func (s *Member) onError(api wire.Key, code wire.Code) {
	switch {
	case retriable(code):
		s.notified = true
		s.retryLater()
	case code == wire.UnknownMemberID:
		s.reset()
	case code == wire.IllegalGeneration:
		s.epoch, s.phase, s.owned = 0, phaseOut, map[string][]int32{}
	default:
		s.stop(api, code, nil)
	}
}

// checkTopics makes the leader rejoin if a subscribed topic has been created, deleted or grown.
func (s *Member) checkTopics() {
	if s.leader == nil || s.phase != phaseStable || s.counts == nil {
		return
	}
	m := s.driver.Meta.Load()
	for name, n := range s.counts {
		have := 0
		if t := m.Topic(name); t != nil {
			have = len(t.Partitions)
		}
		if have != n {
			s.rejoins = true
			s.driver.wake(s)
			return
		}
	}
}

// loses reports whether a has a partition that b lacks.
func loses(a, b map[string][]int32) bool {
	for t, ps := range a {
		for _, p := range ps {
			if !slices.Contains(b[t], p) {
				return true
			}
		}
	}
	return false
}

func partitionList(owned map[string][]int32) []assignors.TopicPartition {
	var list []assignors.TopicPartition
	for _, t := range sorted.Keys(owned) {
		for _, p := range owned[t] {
			list = append(list, assignors.TopicPartition{Topic: t, Partition: p})
		}
	}
	return list
}
