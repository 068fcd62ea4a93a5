package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// member is a group member of either protocol.
type member struct {
	id       string
	instance *string
	epoch    int32   // or generation
	phase    phase   // of a classic member
	isLeader bool    // of a classic group
	protocol *string // of a classic group
	classic  bool    // it uses the classic protocol
	owned    []kmsg.ConsumerMemberMetadataOwnedPartition
	topics   []kmsg.ConsumerGroupHeartbeatRequestTopic // its latest assignment
}

// phase is the state of a classic member, as its client sees it.
type phase int

const (
	unjoined phase = iota // it must join, and may already have an ID
	joining               // its JoinGroup is waiting
	joined                // it must sync
	syncing
	synced
	gone
)

// findMember returns nil if the group has no member with this ID.
func (s *brokerState) findMember(group, id string) *member {
	for _, m := range s.members[group] {
		if m.id == id {
			return m
		}
	}
	return nil
}

// addMember adds a member, or updates the one with this ID. It ignores an empty ID, and a negative
// epoch of a known member.
func (s *brokerState) addMember(group, id string, instance *string, epoch int32) {
	if id == "" {
		return
	}
	m := s.findMember(group, id)
	if m == nil {
		s.members[group] = append(s.members[group], &member{id: id, instance: instance, epoch: epoch})
		return
	}
	m.instance = instance
	if epoch >= 0 {
		m.epoch = epoch
	}
}

// setPhase ignores an unknown member.
func (s *brokerState) setPhase(group, id string, to phase) {
	if m := s.findMember(group, id); m != nil {
		m.phase = to
	}
}

// applyGroupError sets the phase that a classic member's client enters after an error code. Other
// codes, including 0, have no effect.
func (s *brokerState) applyGroupError(group, id string, code int16) {
	switch fakekafka.ErrorCode(code) {
	case fakekafka.IllegalGeneration, fakekafka.RebalanceInProgress:
		s.setPhase(group, id, unjoined)
	case fakekafka.UnknownMemberID, fakekafka.FencedInstanceID:
		s.setPhase(group, id, gone)
	}
}

// startWaiting records that a classic member's request is parked.
func (s *brokerState) startWaiting(request kmsg.Request) {
	switch req := request.(type) {
	case *kmsg.JoinGroupRequest:
		s.setPhase(req.Group, req.MemberID, joining)
	case *kmsg.SyncGroupRequest:
		s.setPhase(req.Group, req.MemberID, syncing)
	}
}

// stopWaiting records that a classic member has abandoned its parked request.
func (s *brokerState) stopWaiting(request kmsg.Request) {
	switch req := request.(type) {
	case *kmsg.JoinGroupRequest:
		s.setPhase(req.Group, req.MemberID, unjoined)
	case *kmsg.SyncGroupRequest:
		s.setPhase(req.Group, req.MemberID, joined)
	}
}

func (s *brokerState) afterJoinGroup(req *kmsg.JoinGroupRequest, resp *kmsg.JoinGroupResponse) {
	s.addMember(req.Group, resp.MemberID, req.InstanceID, resp.Generation)
	id := cmp.Or(resp.MemberID, req.MemberID)
	if resp.ErrorCode == 0 {
		s.setPhase(req.Group, id, joined)
	} else {
		s.applyGroupError(req.Group, id, resp.ErrorCode)
	}
	accepted := resp.ErrorCode == 0 || fakekafka.ErrorCode(resp.ErrorCode) == fakekafka.MemberIDRequired
	if m := s.findMember(req.Group, resp.MemberID); m != nil && accepted {
		m.classic = true
		m.isLeader = resp.LeaderID == m.id
		m.protocol = resp.Protocol
	}
}

func (s *brokerState) afterSyncGroup(req *kmsg.SyncGroupRequest, resp *kmsg.SyncGroupResponse) {
	if resp.ErrorCode != 0 {
		s.applyGroupError(req.Group, req.MemberID, resp.ErrorCode)
		return
	}
	if m := s.findMember(req.Group, req.MemberID); m != nil {
		m.phase = synced
		m.owned = ownedBy(resp.MemberAssignment)
	}
}

func (s *brokerState) afterLeaveGroup(req *kmsg.LeaveGroupRequest, resp *kmsg.LeaveGroupResponse) {
	if resp.ErrorCode == 0 && req.Version < 3 { // later versions have a list of members instead
		s.setPhase(req.Group, req.MemberID, gone)
	}
	for _, m := range resp.Members {
		if m.ErrorCode == 0 {
			s.setPhase(req.Group, m.MemberID, gone)
		}
	}
}

func (s *brokerState) afterConsumerHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest, resp *kmsg.ConsumerGroupHeartbeatResponse) {
	if resp.ErrorCode != 0 || resp.MemberID == nil {
		return
	}
	s.addMember(req.Group, *resp.MemberID, req.InstanceID, resp.MemberEpoch)
	m := s.findMember(req.Group, *resp.MemberID)
	if m == nil { // the ID is empty
		return
	}
	m.classic, m.phase = false, unjoined
	if resp.MemberEpoch <= 0 {
		m.epoch, m.topics = resp.MemberEpoch, nil
	}
	if resp.MemberEpoch == -1 {
		m.phase = gone
	}
	if resp.Assignment != nil {
		m.topics = s.assignedTopics(resp.Assignment)
	}
}

// assignedTopics returns an assignment in the form of a heartbeat request. It sorts the topics by
// name, because each broker sends them in an arbitrary order.
func (s *brokerState) assignedTopics(assignment *kmsg.ConsumerGroupHeartbeatResponseAssignment) []kmsg.ConsumerGroupHeartbeatRequestTopic {
	var topics []kmsg.ConsumerGroupHeartbeatRequestTopic
	for _, t := range assignment.Topics {
		topics = append(topics, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: t.TopicID, Partitions: t.Partitions})
	}
	slices.SortFunc(topics, func(a, b kmsg.ConsumerGroupHeartbeatRequestTopic) int {
		return strings.Compare(s.topicName("", a.TopicID), s.topicName("", b.TopicID))
	})
	return topics
}
