package consumer

import (
	"cmp"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/javaorder"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// request is a heartbeat that does not leave, or a classic JoinGroup, on its way through the steps.
type request struct {
	tx       *Tx
	ticket   model.Ticket
	client   model.Client
	groupID  string
	memberID string

	joins bool // the response has the whole assignment
	full  bool // the request has all fields, as after an error, so the response has the assignment
	// owned holds the partitions that the member reports, if listsOwned is set.
	listsOwned bool
	owned      partitionSet

	// The steps set these fields.
	before              reconcile.Assignment // the member's assignment before the request
	subscriptionChanged bool
	vote                vote
	cause               string // if set, the request increments the group epoch for this reason
	replaces            bool   // the sender replaces a static member
	// formerlyOwned holds the sender's own partitions from before that replacement. Kafka treats them
	// as free only from the next request on.
	formerlyOwned []reconcile.Ownership
	// becomesStatic means that a dynamic member rejoins with an instance ID that is new to the group.
	// Kafka looks up its target by that ID and finds none. The member loses its partitions until a
	// target newer than oldAssignmentEpoch is computed.
	becomesStatic      bool
	oldAssignmentEpoch int32

	respond func(m *member, withAssignment bool)
	reject  func(*effects.Error)
	// rejoin handles a JoinGroup again, if the group has become classic before the end of the turn.
	rejoin func()
}

// fail undoes the request's changes and rejects it.
func (r *request) fail(err *effects.Error) {
	r.tx.Rollback()
	membership.EmitRejection(r.tx.env.ctx, r.groupID, r.memberID, r.client, err)
	r.reject(err)
}

// ValidateHeartbeat makes the checks that Kafka makes before it looks up the coordinator, in
// Kafka's order.
func ValidateHeartbeat(cfg *model.Config, req *kmsg.ConsumerGroupHeartbeatRequest) *effects.Error {
	epoch := req.MemberEpoch
	joins := epoch == membership.JoinEpoch
	var problem string
	switch {
	case !cfg.ConsumerProtocol:
		return &effects.Error{Code: errcode.UnsupportedVersion}
	case names.Blank(req.MemberID) && (req.Version >= 1 || epoch > 0 || epoch == membership.LeaveEpoch):
		problem = "MemberId can't be empty."
	case names.Blank(req.Group):
		problem = "GroupId can't be empty."
	case req.InstanceID != nil && names.Blank(*req.InstanceID):
		problem = "InstanceId can't be empty."
	case req.RackID != nil && names.Blank(*req.RackID):
		problem = "RackId can't be empty."
	case joins && req.RebalanceTimeoutMillis == -1:
		problem = "RebalanceTimeoutMs must be provided in first request."
	case joins && (req.Topics == nil || len(req.Topics) > 0):
		problem = "TopicPartitions must be empty when (re-)joining."
	case joins && req.SubscribedTopicNames == nil && req.SubscribedTopicRegex == nil:
		problem = "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining."
	case epoch == membership.StaticLeaveEpoch && req.InstanceID == nil:
		problem = "InstanceId can't be null."
	case epoch < membership.StaticLeaveEpoch:
		problem = "MemberEpoch is invalid."
	case req.ServerAssignor != nil && findAssignor(cfg, *req.ServerAssignor) == nil:
		return effects.Errorf(errcode.UnsupportedAssignor, "ServerAssignor %s is not supported. Supported assignors: %s.",
			*req.ServerAssignor, strings.Join(assignorNames(cfg), ", "))
	default:
		return nil
	}
	return &effects.Error{Code: errcode.InvalidRequest, Message: problem}
}

// checkNameLengths rejects names that are too long for the key of a record.
func checkNameLengths(req *kmsg.ConsumerGroupHeartbeatRequest) *effects.Error {
	for _, name := range []*string{&req.Group, &req.MemberID, req.InstanceID, req.SubscribedTopicRegex} {
		if name != nil && len(*name) > membership.MaxNameBytes {
			return effects.Errorf(errcode.InvalidRequest,
				"A name of %d bytes is too long; at most %d are possible.", len(*name), membership.MaxNameBytes)
		}
	}
	return nil
}

// Heartbeat handles ConsumerGroupHeartbeat (key 68).
func (co *Coordinator) Heartbeat(c model.Command, req *kmsg.ConsumerGroupHeartbeatRequest) {
	err := ValidateHeartbeat(&co.ctx.Config, req)
	if err == nil {
		err = checkNameLengths(req)
	}
	switch {
	case err != nil:
		co.ctx.Reply(c.Ticket, HeartbeatError(req, err))
		return
	case req.MemberEpoch < 0:
		co.leave(c, req)
		return
	}
	r := &request{
		tx: co.begin(req.Group), ticket: c.Ticket, client: c.Client, groupID: req.Group, memberID: req.MemberID,
		joins:      req.MemberEpoch == membership.JoinEpoch,
		listsOwned: req.Topics != nil, owned: ownedPartitions(req),
		full: req.RebalanceTimeoutMillis != -1 && req.Topics != nil &&
			(req.SubscribedTopicNames != nil || req.SubscribedTopicRegex != nil),
	}
	r.respond = func(m *member, withAssignment bool) {
		co.ctx.Reply(r.ticket, r.tx.group().heartbeatResponse(req, r, m, withAssignment))
	}
	r.reject = func(err *effects.Error) { co.ctx.Reply(r.ticket, HeartbeatError(req, err)) }
	if err := co.process(r, req); err != nil {
		r.fail(err)
	}
}

func ownedPartitions(req *kmsg.ConsumerGroupHeartbeatRequest) partitionSet {
	if req.Topics == nil {
		return nil
	}
	owned := make(partitionSet, len(req.Topics))
	for _, t := range req.Topics {
		if len(t.Partitions) > 0 {
			owned[t.TopicID] = append(owned[t.TopicID], t.Partitions...)
		}
	}
	return reconcile.SortedSet(owned)
}

// process finds the group and the member of a heartbeat, and continues with update.
func (co *Coordinator) process(r *request, req *kmsg.ConsumerGroupHeartbeatRequest) *effects.Error {
	g, err := co.groupFor(r)
	if err != nil {
		return err
	}
	var m *member
	if g != nil {
		if err := g.checkRoom(r.memberID, req.InstanceID); err != nil {
			return err
		}
	}
	if r.memberID == "" {
		r.memberID = co.newMemberID()
	}
	if g != nil {
		if m, err = g.memberFor(r, req.InstanceID); err != nil {
			return err
		}
	}
	var a attributes
	if m != nil {
		if !r.replaces && g.controls.TakeFence(g.id, m.id) {
			g.controls.KeepFenced(g.id, m.id)
			return m.rejectFenced()
		}
		// The previous epoch is accepted as the retry of a lost response, if the member owns no more
		// than it was given.
		isFreeJoin := r.joins && (req.InstanceID != nil || g.controls.MayRejoin(g.id, m.id) || g.missedEpochByShortcut(m, r.client))
		if !isFreeJoin && !m.AcceptsEpoch(req.MemberEpoch, r.listsOwned, r.owned) {
			return membership.FencedEpoch("consumer", req.MemberEpoch, m.Epoch)
		}
		// A client may continue without a join, for example if it has missed the fence's response.
		g.controls.EndFence(g.id, m.id)
		a, r.before = m.attributes, m.Assignment
	}
	a.merge(r.client, req)
	return co.update(r, g, a, m == nil)
}

// merge applies the fields that a heartbeat sets. The others are unchanged.
func (a *attributes) merge(c model.Client, req *kmsg.ConsumerGroupHeartbeatRequest) {
	a.classic, a.clientID, a.clientHost = nil, c.ID, c.Host
	a.instanceID = cmp.Or(req.InstanceID, a.instanceID)
	a.rackID = cmp.Or(req.RackID, a.rackID)
	a.assignor = cmp.Or(req.ServerAssignor, a.assignor)
	if req.RebalanceTimeoutMillis != -1 {
		a.rebalanceTimeoutMs = req.RebalanceTimeoutMillis
	}
	if req.SubscribedTopicNames != nil {
		a.topics = names.SortedSet(req.SubscribedTopicNames)
	}
	if req.SubscribedTopicRegex != nil {
		a.regex = *req.SubscribedTopicRegex
	}
}

// groupFor returns the group of a heartbeat. A join converts a classic group. For a join that
// creates a group, the result is nil, because the group exists only after its first record.
func (co *Coordinator) groupFor(r *request) (*Group, *effects.Error) {
	g, exists := co.find(r.groupID), co.groups.ForWrite(r.groupID) != nil
	switch {
	case exists && g != nil:
		return g, nil
	case exists && r.joins:
		err := co.migrator.Upgrade(r.tx)
		return r.tx.group(), err
	case exists:
		return nil, membership.WrongGroupType(r.groupID, "consumer")
	case !r.joins:
		return nil, effects.Errorf(errcode.GroupIDNotFound, "Consumer group %s not found.", r.groupID)
	case g != nil:
		g.discard(r.tx)
	}
	return nil, nil
}

// checkRoom rejects a new member of a full group. From Kafka 4.4, a known instance ID always has room.
func (g *Group) checkRoom(memberID string, instanceID *string) *effects.Error {
	if instanceID != nil && g.ctx.Config.Kafka44 {
		if _, known := g.static[*instanceID]; known {
			return nil
		}
	}
	if limit := g.ctx.Config.ConsumerMaxSize; len(g.members) >= limit && g.members[memberID] == nil {
		return membership.GroupFull("consumer", limit)
	}
	return nil
}

// heartbeatResponse returns a successful response. The assignment holds the partitions that the
// member may use now, without those that it must revoke. A null assignment means no change.
func (g *Group) heartbeatResponse(req *kmsg.ConsumerGroupHeartbeatRequest, r *request, m *member,
	withAssignment bool,
) *kmsg.ConsumerGroupHeartbeatResponse {
	resp := req.ResponseKind().(*kmsg.ConsumerGroupHeartbeatResponse)
	resp.MemberID, resp.MemberEpoch = kmsg.StringPtr(m.id), m.Epoch
	resp.HeartbeatIntervalMillis = int32(g.intervalFor(r, m).Milliseconds())
	if withAssignment {
		order := g.targetOrder[m.id]
		a := kmsg.NewConsumerGroupHeartbeatResponseAssignment()
		a.Topics = make([]kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic, len(m.Assigned))
		for i, t := range m.Assigned {
			a.Topics[i].TopicID, a.Topics[i].Partitions = t.Topic, javaorder.ResponseOrder(t.Partitions, order[t.Topic])
		}
		resp.Assignment = &a
	}
	return resp
}

// HeartbeatError returns a response that rejects a heartbeat.
func HeartbeatError(req *kmsg.ConsumerGroupHeartbeatRequest, err *effects.Error) *kmsg.ConsumerGroupHeartbeatResponse {
	resp := req.ResponseKind().(*kmsg.ConsumerGroupHeartbeatResponse)
	resp.ErrorCode, resp.ErrorMessage = err.Wire()
	return resp
}
