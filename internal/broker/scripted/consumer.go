package scripted

import (
	"encoding/base64"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file implements KIP-848 for a scripted member, with ConsumerGroupHeartbeat v1.

// leaveEpoch is the epoch of a heartbeat that leaves the group, and of its response.
const leaveEpoch = -1

// nextConsumer returns the member's next automatic heartbeat, or nil.
func (s *Member) nextConsumer() kmsg.Request {
	switch s.phase {
	case phaseOut:
		s.notified, s.reportOwned = false, false
		if s.mustLeave {
			leave := s.leaveRequest(false)
			s.fill(leave)
			return leave
		}
		return s.consumerHeartbeat(true)
	case phaseStable:
		if s.notified || s.reportOwned {
			s.notified = false
			return s.consumerHeartbeat(false)
		}
	}
	return nil
}

// consumerHeartbeat builds a heartbeat. A joining heartbeat has all fields. Later ones list the
// owned partitions only if they have changed.
func (s *Member) consumerHeartbeat(joins bool) kmsg.Request {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberEpoch, req.InstanceID = 1, s.group, s.epoch, protocol.Optional(s.spec.Instance)
	if s.id == "" {
		id := s.driver.Meta.NewUUID() // from v1 on, a member generates its own ID
		s.id = base64.RawURLEncoding.EncodeToString(id[:])
	}
	req.MemberID = s.id
	if joins {
		s.epoch, req.MemberEpoch = 0, 0
		req.RackID = protocol.Optional(s.spec.Rack)
		req.RebalanceTimeoutMillis = int32(s.spec.Rebalance.Milliseconds())
		if s.spec.Regex != "" {
			req.SubscribedTopicRegex = &s.spec.Regex
		} else {
			req.SubscribedTopicNames = append([]string{}, s.spec.Topics...)
		}
		if len(s.spec.Assignors) > 0 {
			req.ServerAssignor = &s.spec.Assignors[0]
		}
	}
	if joins || s.reportOwned {
		s.reportOwned = false
		req.Topics = s.ownedByID()
	}
	return req
}

func (s *Member) ownedByID() []kmsg.ConsumerGroupHeartbeatRequestTopic {
	list := []kmsg.ConsumerGroupHeartbeatRequestTopic{} // null would mean "unchanged"
	m := s.driver.Meta.Load()
	for _, name := range sorted.Keys(s.owned) {
		if t := m.Topic(name); t != nil && len(s.owned[name]) > 0 {
			rt := kmsg.NewConsumerGroupHeartbeatRequestTopic()
			rt.TopicID, rt.Partitions = t.ID, s.owned[name]
			list = append(list, rt)
		}
	}
	return list
}

// onConsumerHeartbeat handles a ConsumerGroupHeartbeat response.
func (s *Member) onConsumerHeartbeat(resp *kmsg.ConsumerGroupHeartbeatResponse) {
	switch code := wire.Code(resp.ErrorCode); {
	case code == wire.None && s.mustLeave && resp.MemberEpoch == leaveEpoch:
		s.mustLeave = false
	case code == wire.None:
		s.phase, s.mustLeave = phaseStable, false
		if resp.MemberID != nil {
			s.id = *resp.MemberID
		}
		s.epoch = resp.MemberEpoch
		if resp.Assignment == nil {
			return
		}
		m := s.driver.Meta.Load()
		next := map[string][]int32{}
		for _, t := range resp.Assignment.Topics {
			if known := m.TopicByID(t.TopicID); known != nil {
				next[known.Name] = append([]int32(nil), t.Partitions...)
			}
		}
		lost := loses(s.owned, next)
		if lost && s.keepsRevoked {
			s.pending = next
			return // it ignores the revocation
		}
		if lost || loses(next, s.owned) {
			s.owned, s.reportOwned = next, true
		}
	case code == wire.FencedMemberEpoch, code == wire.UnknownMemberID:
		isFencedJoin := code == wire.FencedMemberEpoch && s.phase == phaseOut && s.spec.Instance == ""
		s.mustLeave = isFencedJoin && s.driver.Groups.Clients(s.group).FencesRejoins()
		s.epoch, s.phase, s.owned, s.pending = 0, phaseOut, map[string][]int32{}, nil
	case retriable(code):
		s.notified = true
		s.retryLater()
	case code == wire.UnreleasedInstanceID:
		s.retryLater() // retry until the previous member with this instance ID has left
	default:
		s.stop(wire.ConsumerGroupHeartbeat, code, resp.ErrorMessage)
	}
}
