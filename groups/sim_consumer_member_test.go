package groups

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// simMember is a simulated client of either protocol.
type simMember struct {
	name     string
	software string
	instance *string
	classic  bool

	member    string // the member ID
	running   bool
	epoch     int32 // the member epoch or generation; 0 means that the client must join
	names     []string
	regex     string
	received  map[string][]int32 // the last assignment
	owned     map[string][]int32 // the partitions that the client consumes
	needsAck  bool               // the next heartbeat lists the owned partitions
	needsFull bool               // the next heartbeat has all fields, as after a lost response
	waiting   Ticket

	// These fields are for the classic protocol.
	rejoin  bool
	synced  bool
	leader  bool // the next sync must have the assignments
	members []kmsg.JoinGroupResponseMember
}

// reset returns the client to its state before it started.
func (c *simMember) reset() {
	*c = simMember{name: c.name, software: c.software, instance: c.instance, classic: c.classic}
}

func (w *consumerSim) subscribe(c *simMember) {
	c.names, c.regex = nil, ""
	switch w.rng.IntN(4) {
	case 0:
		c.names = []string{"foo"}
	case 1:
		c.names = []string{"foo", "bar"}
	case 2:
		c.regex = "foo|bar"
	case 3:
		c.names, c.regex = []string{"foo"}, "b.*"
	}
	if c.classic && c.names == nil {
		c.names = []string{"bar", "foo"}
	}
}

func (w *consumerSim) start(c *simMember) {
	w.seq++
	c.running, c.epoch, c.received, c.owned = true, 0, nil, nil
	c.member = ""
	if !c.classic {
		c.member = fmt.Sprintf("%s-%d", c.name, w.seq)
	}
	w.subscribe(c)
	w.act(c)
}

// act performs a running client's next action.
func (w *consumerSim) act(c *simMember) {
	if c.waiting != 0 {
		if w.fault() {
			c.waiting = 0 // the client abandons the request
			c.needsFull, c.needsAck = true, true
		}
		return
	}
	if c.classic {
		w.actClassic(c)
		return
	}
	c.owned = c.received // the rebalance callbacks have finished
	w.heartbeat(c)
}

func (w *consumerSim) heartbeat(c *simMember) {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.MemberEpoch = 1, "g", c.member, c.epoch
	req.RebalanceTimeoutMillis = -1
	if c.instance != nil {
		req.InstanceID = c.instance
	}
	if c.epoch == 0 || c.needsFull {
		req.RebalanceTimeoutMillis = 20_000
		req.SubscribedTopicNames = append([]string{}, c.names...)
		req.SubscribedTopicRegex = kmsg.StringPtr(c.regex)
	}
	if c.epoch == 0 || c.needsFull || c.needsAck {
		req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		if c.epoch != 0 {
			for _, name := range sorted.Keys(c.owned) {
				if id, ok := w.topicID(name); ok {
					req.Topics = append(req.Topics, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: id, Partitions: c.owned[name]})
				}
			}
		}
	}
	w.tracef("%s sends a heartbeat: epoch %d full %v owned %v", c.name, req.MemberEpoch, c.needsFull, showPartitions(c.owned))
	wasFull := c.needsFull
	c.needsFull, c.needsAck = false, false
	if w.fault() && w.rng.IntN(4) == 0 { // a slow client does not list its partitions yet
		req.Topics = nil
		if c.epoch == 0 {
			req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		} else {
			c.needsFull = wasFull
			c.needsAck = true
		}
	}
	w.send(c, req, w.fault(), func(r kmsg.Response) {
		resp := r.(*kmsg.ConsumerGroupHeartbeatResponse)
		w.tracef("  %s: %s epoch %d", c.name, code(resp.ErrorCode), resp.MemberEpoch)
		switch resp.ErrorCode {
		case errcode.None:
			if resp.MemberEpoch < c.epoch {
				w.tracef("EPOCH DECREASED for %s", c.name)
				w.epochDecreased = true
			}
			c.epoch = resp.MemberEpoch
			if resp.Assignment != nil {
				c.received = make(map[string][]int32)
				for _, t := range resp.Assignment.Topics {
					c.received[w.topicKey(t.TopicID)] = t.Partitions
				}
				// The client stops consuming revoked partitions before it starts on new ones.
				c.owned = intersect(c.owned, c.received)
				c.needsAck = true
			}
		case errcode.FencedMemberEpoch, errcode.UnknownMemberID:
			c.epoch, c.received, c.owned = 0, nil, nil
		case errcode.NotCoordinator:
			c.needsFull, c.needsAck = true, true
		case errcode.GroupIDNotFound:
			c.epoch, c.received, c.owned = 0, nil, nil // fatal for a real client, but this one retries
		default: // fatal: FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, ...
			c.reset()
		}
	})
}

func intersect(a, b map[string][]int32) map[string][]int32 {
	out := make(map[string][]int32)
	for name, parts := range a {
		for _, p := range parts {
			if slices.Contains(b[name], p) {
				out[name] = append(out[name], p)
			}
		}
	}
	return out
}

// topicKey returns the map key of a topic. It is the topic ID, so a recreated topic has a new key.
func (w *consumerSim) topicKey(id assignors.TopicID) string { return string(id[:]) }
func (w *consumerSim) topicID(name string) (id assignors.TopicID, ok bool) {
	copy(id[:], name)
	return id, len(name) == len(id)
}

// actClassic is act for a cooperative classic client, which may be the leader of a classic group.
func (w *consumerSim) actClassic(c *simMember) {
	switch {
	case c.epoch == 0 || c.rejoin:
		req := kmsg.NewPtrJoinGroupRequest()
		req.Version, req.Group, req.MemberID, req.InstanceID = 9, "g", c.member, c.instance
		req.SessionTimeoutMillis, req.RebalanceTimeoutMillis, req.ProtocolType = 10_000, 20_000, "consumer"
		sub := assignors.Subscription{Topics: c.names, Generation: -1}
		for name, parts := range c.owned {
			for _, p := range parts {
				sub.Owned = append(sub.Owned, assignors.TopicPartition{Topic: name, Partition: p})
			}
		}
		slices.SortFunc(sub.Owned, func(a, b assignors.TopicPartition) int { return strings.Compare(a.String(), b.String()) })
		metadata, _ := assignors.EncodeSubscription(sub, 1)
		p := kmsg.NewJoinGroupRequestProtocol()
		p.Name, p.Metadata = "range", metadata
		req.Protocols = append(req.Protocols, p)
		w.tracef("%s joins: owned %v", c.name, showPartitions(c.owned))
		w.send(c, req, w.fault(), func(r kmsg.Response) {
			resp := r.(*kmsg.JoinGroupResponse)
			w.tracef("  %s: %s generation %d", c.name, code(resp.ErrorCode), resp.Generation)
			switch resp.ErrorCode {
			case errcode.None:
				c.member, c.epoch, c.rejoin, c.synced = resp.MemberID, resp.Generation, false, false
				c.leader, c.members = resp.LeaderID == resp.MemberID && len(resp.Members) > 0, resp.Members
			case errcode.MemberIDRequired:
				c.member = resp.MemberID
			case errcode.RebalanceInProgress, errcode.NotCoordinator:
			default:
				w.dropMembership(c)
			}
		})
	case !c.synced:
		req := kmsg.NewPtrSyncGroupRequest()
		req.Version, req.Group, req.MemberID, req.InstanceID, req.Generation = 5, "g", c.member, c.instance, c.epoch
		req.ProtocolType, req.Protocol = kmsg.StringPtr("consumer"), kmsg.StringPtr("range")
		if c.leader {
			for i, m := range c.members {
				sa := kmsg.NewSyncGroupRequestGroupAssignment()
				sa.MemberID = m.MemberID
				assigned := map[string][]int32{}
				for _, name := range []string{"bar", "foo"} {
					for p := range w.meta.Topics[name].Partitions {
						if int(p)%len(c.members) == i {
							assigned[name] = append(assigned[name], p)
						}
					}
				}
				sa.MemberAssignment = grouptest.Assignment(assigned)
				req.GroupAssignment = append(req.GroupAssignment, sa)
			}
		}
		w.tracef("%s syncs", c.name)
		w.send(c, req, w.fault(), func(r kmsg.Response) {
			resp := r.(*kmsg.SyncGroupResponse)
			w.tracef("  %s: %s", c.name, code(resp.ErrorCode))
			switch resp.ErrorCode {
			case errcode.None:
				received, _ := subscription.AssignedPartitions(resp.MemberAssignment)
				for name, parts := range c.owned {
					for _, p := range parts {
						if !slices.Contains(received[name], p) {
							c.rejoin = true
						}
					}
				}
				c.owned, c.synced = received, true
			case errcode.RebalanceInProgress:
				c.rejoin = true
			case errcode.NotCoordinator:
			default:
				w.dropMembership(c)
			}
		})
	default:
		req := kmsg.NewPtrHeartbeatRequest()
		req.Version, req.Group, req.MemberID, req.InstanceID, req.Generation = 4, "g", c.member, c.instance, c.epoch
		w.send(c, req, w.fault(), func(r kmsg.Response) {
			resp := r.(*kmsg.HeartbeatResponse)
			w.tracef("  %s: heartbeat %s", c.name, code(resp.ErrorCode))
			switch resp.ErrorCode {
			case errcode.None, errcode.NotCoordinator:
			case errcode.RebalanceInProgress:
				c.rejoin = true
			default:
				w.dropMembership(c)
			}
		})
	}
}

func (w *consumerSim) dropMembership(c *simMember) {
	c.epoch, c.owned, c.rejoin, c.synced, c.member = 0, nil, false, false, ""
}

func (w *consumerSim) leave(c *simMember) {
	if c.classic {
		req := kmsg.NewPtrLeaveGroupRequest()
		req.Version, req.Group = 5, "g"
		m := kmsg.NewLeaveGroupRequestMember()
		m.MemberID, m.InstanceID = c.member, c.instance
		req.Members = append(req.Members, m)
		w.tracef("%s leaves", c.name)
		w.send(c, req, false, func(kmsg.Response) {})
	} else {
		req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		req.Version, req.Group, req.MemberID, req.MemberEpoch, req.InstanceID = 1, "g", c.member, -1, c.instance
		if c.instance != nil && w.rng.IntN(2) == 0 {
			req.MemberEpoch = -2
		}
		w.tracef("%s leaves with %d", c.name, req.MemberEpoch)
		w.send(c, req, false, func(kmsg.Response) {})
	}
	c.reset()
}
