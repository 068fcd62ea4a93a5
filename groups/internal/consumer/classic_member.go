package consumer

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/internal/kafka/response"
)

// This file serves JoinGroup, SyncGroup, Heartbeat and LeaveGroup for the classic members of a
// consumer group, which exist during an online migration. A member's epoch is its generation, and no
// member is the leader.

// Join handles JoinGroup for a group that has members.
func (g *Group) Join(c model.Command, req *kmsg.JoinGroupRequest) {
	r := &request{
		tx: g.begin(g.id), ticket: c.Ticket, client: c.Client, groupID: g.id, memberID: req.MemberID,
		joins: true, listsOwned: true,
	}
	r.respond = func(m *member, _ bool) {
		if m.usesClassic() { // it may have switched to the consumer protocol in the same turn
			g.ctx.Stop(&m.join)
			r.tx.group().startSyncTimer(m)
		}
		g.ctx.Reply(c.Ticket, joinResponse(req, m.id, m.Epoch))
	}
	r.reject = func(err *effects.Error) { g.ctx.Reply(c.Ticket, response.JoinError(req, "", err.Code)) }
	r.rejoin = func() {
		again := *req
		again.MemberID = r.memberID
		g.migrator.Join(c, &again)
	}
	code := g.join(r, req)
	if code == errcode.None {
		return
	}
	r.tx.Rollback()
	memberID := ""
	if code == errcode.MemberIDRequired {
		memberID = r.memberID
	}
	membership.EmitRejection(g.ctx, g.id, req.MemberID, c.Client,
		effects.Errorf(code, "its JoinGroup does not fit the members of the group"))
	g.ctx.Reply(c.Ticket, response.JoinError(req, memberID, code))
}

// join makes the checks in Kafka's order, and continues with the steps of a heartbeat.
func (g *Group) join(r *request, req *kmsg.JoinGroupRequest) int16 {
	if g.ctx.Config.ConsumerMigrationPolicy == "disabled" {
		return errcode.InconsistentGroupProtocol
	}
	if err := g.checkRoom(req.MemberID, req.InstanceID); err != nil {
		return err.Code
	}
	if !g.acceptsProtocols(req) {
		return errcode.InconsistentGroupProtocol
	}
	if req.MemberID == "" {
		r.memberID = g.newMemberID()
		if req.Version >= 4 && req.InstanceID == nil {
			g.ctx.Emit(model.Event{
				Group: g.id, Kind: model.EventMemberIDGiven, Member: r.memberID, ClientID: r.client.ID, Epoch: g.groupEpoch,
			})
			return errcode.MemberIDRequired
		}
	}
	m := g.members[r.memberID]
	var owner *member // of the instance ID
	if req.InstanceID != nil {
		var err *effects.Error
		switch owner, err = g.instanceOwner(*req.InstanceID); {
		case err != nil:
			return err.Code
		case req.MemberID != "" && owner == nil:
			return errcode.UnknownMemberID
		case req.MemberID != "" && owner.id != req.MemberID:
			return errcode.FencedInstanceID
		}
	}
	if m != nil && g.controls.TakeFence(g.id, m.id) {
		return m.rejectFenced().Code
	}
	sub, err := subscription.Decode(req.Protocols[0].Metadata) // Kafka reads only the first protocol
	switch {
	case err != nil && g.ctx.Config.Kafka44:
		return errcode.InconsistentGroupProtocol
	case err != nil:
		return errcode.UnknownServerError
	}
	r.owned = ByTopicID(g.ctx.Metadata, sub.Owned)
	next := classicAttributes(membership.ClassicMember{
		InstanceID: req.InstanceID, ClientID: r.client.ID, ClientHost: r.client.Host, Protocols: subscription.Protocols(req),
		RebalanceTimeoutMs: subscription.RebalanceTimeoutMillis(req), SessionTimeoutMs: req.SessionTimeoutMillis,
	}, sub)

	downgrades := owner != nil && g.downgradesIfClassic(owner)
	if downgrades && names.OrEmpty(owner.instanceID) != *req.InstanceID {
		// The owner has another instance ID by now. Kafka keeps it as a member, and then fails because
		// it has no classic protocols.
		return errcode.UnknownServerError
	}
	if owner != nil && req.MemberID == "" {
		m = g.replaceStatic(r, *req.InstanceID, owner)
	}
	if m != nil {
		r.before = m.Assignment
		next.instanceID, next.rackID, next.assignor = cmp.Or(next.instanceID, m.instanceID), cmp.Or(next.rackID, m.rackID), m.assignor
		if m.regex != "" {
			r.cause = fmt.Sprintf("%s joined with the classic protocol, without its expression /%s/", m.name(), names.Shorten(m.regex))
		}
	}
	if downgrades {
		return g.downgradeForJoin(r, m, next, req)
	}
	if err := g.update(r, g, next, m == nil); err != nil {
		return err.Code
	}
	return errcode.None
}

// acceptsProtocols reports whether all classic members support one of the request's protocols.
func (g *Group) acceptsProtocols(req *kmsg.JoinGroupRequest) bool {
	if req.ProtocolType != subscription.ProtocolType || len(req.Protocols) == 0 {
		return false
	}
	return g.classicMembers == 0 || slices.ContainsFunc(req.Protocols, func(p kmsg.JoinGroupRequestProtocol) bool {
		return g.classicProtocols[p.Name] == g.classicMembers
	})
}

func classicAttributes(m membership.ClassicMember, sub assignors.Subscription) attributes {
	return attributes{
		instanceID: m.InstanceID, rackID: sub.Rack, clientID: m.ClientID, clientHost: m.ClientHost,
		topics: names.SortedSet(sub.Topics), rebalanceTimeoutMs: m.RebalanceTimeoutMs,
		classic: &records.ClassicMember{SessionTimeoutMs: m.SessionTimeoutMs, Protocols: m.Protocols},
	}
}

// ByTopicID converts the partitions that a classic member names. It omits topics that do not exist.
func ByTopicID(meta model.Metadata, partitions []assignors.TopicPartition) assignors.Partitions {
	set := make(partitionSet)
	for _, tp := range partitions {
		if topic, ok := meta.Topic(tp.Topic); ok {
			set[topic.ID] = append(set[topic.ID], tp.Partition)
		}
	}
	return reconcile.SortedSet(set)
}

func joinResponse(req *kmsg.JoinGroupRequest, memberID string, generation int32) *kmsg.JoinGroupResponse {
	resp := req.ResponseKind().(*kmsg.JoinGroupResponse)
	resp.Generation, resp.MemberID = generation, memberID
	resp.ProtocolType = kmsg.StringPtr(subscription.ProtocolType)
	resp.Protocol = response.JoinedProtocol(req.Protocols[0].Name)
	return resp
}

// checkClassicMember validates the sender of a SyncGroup or Heartbeat request.
func (g *Group) checkClassicMember(memberID string, instanceID *string, generation int32) (*member, int16) {
	m := g.members[memberID]
	if instanceID != nil {
		var err *effects.Error
		if m, err = g.staticMember(*instanceID, memberID); err != nil {
			return nil, err.Code
		}
	}
	switch {
	case m == nil || !m.usesClassic():
		return nil, errcode.UnknownMemberID
	case g.controls.TakeFence(g.id, m.id):
		return nil, m.rejectFenced().Code
	case generation != m.Epoch:
		return nil, errcode.IllegalGeneration
	}
	return m, errcode.None
}

// Sync handles SyncGroup. It returns the member's partitions and ignores the request's assignments.
func (g *Group) Sync(c model.Command, req *kmsg.SyncGroupRequest) {
	m, code := g.checkClassicMember(req.MemberID, req.InstanceID, req.Generation)
	switch {
	case code != errcode.None:
	case req.ProtocolType != nil && *req.ProtocolType != subscription.ProtocolType,
		req.Protocol != nil && *req.Protocol != m.classic.Protocols[0].Name:
		code = errcode.InconsistentGroupProtocol
	case g.assignmentEpoch > m.Epoch && m.State != reconcile.Unrevoked:
		code = g.requireRejoin(m)
	}
	if code != errcode.None {
		g.ctx.Reply(c.Ticket, response.SyncError(req, code))
		return
	}
	g.ctx.Stop(&m.sync)
	g.renewSession(m)
	resp := req.ResponseKind().(*kmsg.SyncGroupResponse)
	resp.ProtocolType = kmsg.StringPtr(subscription.ProtocolType)
	resp.Protocol = kmsg.StringPtr(m.classic.Protocols[0].Name)
	resp.MemberAssignment = g.encodeAssignment(m, m.Assigned.Partitions())
	g.emit(m, model.Event{Kind: model.EventSynced, Partitions: g.byName(m.Assigned)})
	g.ctx.Reply(c.Ticket, resp)
}

// encodeAssignment encodes partitions for a classic member, in the version of its subscription.
func (g *Group) encodeAssignment(m *member, set partitionSet) []byte {
	a := kmsg.NewConsumerMemberAssignment()
	if protocols := m.classic.Protocols; len(protocols) > 0 && len(protocols[0].Metadata) >= 2 {
		a.Version = int16(binary.BigEndian.Uint16(protocols[0].Metadata))
	}
	for _, t := range g.describeAssignment(set).TopicPartitions {
		a.Topics = append(a.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: t.Topic, Partitions: t.Partitions})
	}
	sorted.Func(a.Topics, func(x, y kmsg.ConsumerMemberAssignmentTopic) int { return strings.Compare(x.Topic, y.Topic) })
	return a.AppendTo(nil)
}

// Heartbeat handles a classic Heartbeat, which never runs the assignor.
func (g *Group) Heartbeat(c model.Command, req *kmsg.HeartbeatRequest) {
	m, code := g.checkClassicMember(req.MemberID, req.InstanceID, req.Generation)
	if code == errcode.None {
		g.renewSession(m)
		if g.mustRejoin(m) {
			code = g.requireRejoin(m)
		}
	}
	g.ctx.Reply(c.Ticket, response.Heartbeat(req, code))
}

// mustRejoin reports whether a JoinGroup would advance a classic member: to a newer target, past a
// revocation, or to partitions that others have released.
func (g *Group) mustRejoin(m *member) bool {
	return m.Epoch < g.assignmentEpoch || m.State == reconcile.Unrevoked ||
		m.State == reconcile.Unreleased && !g.waitsForOthers(m)
}

// requireRejoin starts the member's join timer and returns REBALANCE_IN_PROGRESS.
func (g *Group) requireRejoin(m *member) int16 {
	g.emit(m, model.Event{
		Kind:  model.EventToldToRebalance,
		Cause: fmt.Sprintf("the target of epoch %d wants more than its epoch %d gave", g.assignmentEpoch, m.Epoch),
	})
	g.startJoinTimer(m)
	return errcode.RebalanceInProgress
}

// Leave handles the entries of a LeaveGroup request, and returns a code for each. The valid entries
// leave in one batch. If that fails, none of them leaves.
func (g *Group) Leave(entries []kmsg.LeaveGroupRequestMember) ([]int16, *effects.Error) {
	codes := make([]int16, len(entries))
	var leaving []*member
	seen := make(map[*member]bool, len(entries))
	for i, entry := range entries {
		m := g.members[entry.MemberID]
		if entry.InstanceID != nil {
			m, _ = g.instanceOwner(*entry.InstanceID)
		}
		switch {
		case m == nil:
			codes[i] = errcode.UnknownMemberID
		case entry.InstanceID != nil && entry.MemberID != "" && m.id != entry.MemberID:
			codes[i] = errcode.FencedInstanceID
		case !seen[m]:
			seen[m] = true
			leaving = append(leaving, m)
		}
	}
	if len(leaving) == 0 {
		return codes, nil
	}
	return codes, g.removeOnRequest(leaving, "left by LeaveGroup")
}
