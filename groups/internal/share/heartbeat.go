package share

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/internal/roster"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Heartbeat handles ShareGroupHeartbeat (key 76).
func (co *Coordinator) Heartbeat(c model.Command, req *kmsg.ShareGroupHeartbeatRequest) {
	resp := req.ResponseKind().(*kmsg.ShareGroupHeartbeatResponse)
	if err := co.heartbeat(c.Client, req, resp); err != nil {
		membership.EmitRejection(co.Ctx, req.GroupID, req.MemberID, c.Client, err)
		resp.ErrorCode, resp.ErrorMessage = err.Wire()
	} else {
		resp.MemberID = &req.MemberID
	}
	co.Ctx.Reply(c.Ticket, resp)
}

func validateHeartbeat(req *kmsg.ShareGroupHeartbeatRequest) *effects.Error {
	switch err := roster.ValidateIdentity(req.GroupID, req.MemberID, req.RackID); {
	case err != nil:
		return err
	case req.MemberEpoch == membership.JoinEpoch && len(req.SubscribedTopicNames) == 0:
		return effects.Errorf(errcode.InvalidRequest, "SubscribedTopicNames must be set in first request.")
	case req.MemberEpoch < membership.LeaveEpoch:
		return effects.Errorf(errcode.InvalidRequest, "MemberEpoch is invalid.")
	}
	return nil
}

func (co *Coordinator) heartbeat(c model.Client, req *kmsg.ShareGroupHeartbeatRequest, resp *kmsg.ShareGroupHeartbeatResponse) *effects.Error {
	if err := validateHeartbeat(req); err != nil {
		return err
	}
	g, err := find(co, req.GroupID)
	if req.MemberEpoch == membership.JoinEpoch {
		g, err = ensureGroup(co, req.GroupID)
	}
	if err != nil {
		return err
	}
	if req.MemberEpoch == membership.LeaveEpoch {
		if err = g.Remove(req.MemberID, model.EventLeft, "left"); err == nil {
			resp.MemberEpoch = membership.LeaveEpoch
		}
		return err
	}
	if err := g.Admit(req.MemberID, req.MemberEpoch, func(*member) bool { return true }); err != nil {
		return err
	}
	groupEpoch := g.GroupEpoch
	if err := g.update(c, req); err != nil {
		return err
	}
	m := g.Members[req.MemberID]
	g.RenewSession(m)
	// Kafka initializes new partitions after it has responded, so a later heartbeat assigns them.
	if err := cmp.Or(g.Assign(), g.initialize()); err != nil {
		return err
	}
	before := m.assigned
	if m.Epoch != g.AssignmentEpoch || groupEpoch != g.GroupEpoch || req.SubscribedTopicNames != nil {
		if err := g.reconcile(m); err != nil {
			return err
		}
	}
	resp.MemberEpoch, resp.HeartbeatIntervalMillis = m.Epoch, g.HeartbeatMillis(c, true)
	if req.SubscribedTopicNames != nil || !sameTopicPartitions(before, m.assigned) {
		resp.Assignment = &kmsg.ShareGroupHeartbeatResponseAssignment{}
		for _, t := range m.assigned {
			resp.Assignment.TopicPartitions = append(resp.Assignment.TopicPartitions,
				kmsg.ShareGroupHeartbeatResponseAssignmentTopicPartition{TopicID: t.TopicID, Partitions: t.Partitions})
		}
	}
	return nil
}

func ensureGroup(co *Coordinator, id string) (*group, *effects.Error) {
	if co.Groups.ForWrite(id) == nil {
		if err := co.Ctx.TryWrite(newGroup(co, id).epochRecord(1, 0)); err != nil {
			return nil, err
		}
		co.Ctx.Emit(model.Event{Group: id, Kind: model.EventGroupCreated, Cause: "a share group"})
	}
	return find(co, id)
}

// update stores the member's attributes, and increments the group epoch if a new target is needed.
func (g *group) update(c model.Client, req *kmsg.ShareGroupHeartbeatRequest) *effects.Error {
	var old records.ShareMember
	m, known := g.Members[req.MemberID]
	if known {
		old = m.attributes
	}
	next := records.ShareMember{RackID: cmp.Or(req.RackID, old.RackID), ClientID: c.ID, ClientHost: c.Host, Topics: old.Topics}
	if req.SubscribedTopicNames != nil {
		next.Topics = names.SortedSet(req.SubscribedTopicNames)
	}
	var batch []model.Record
	if value := next.Encode(); !bytes.Equal(value, old.Encode()) {
		batch = append(batch, g.Record(records.TypeShareMember, req.MemberID, value))
	}
	cause := "a member joined"
	if known {
		cause = "a subscription changed"
		if slices.Equal(old.Topics, next.Topics) {
			cause = g.checkTopics()
		}
	}
	if cause != "" {
		batch = append(batch, g.epochRecord(g.GroupEpoch+1, g.hashTopics(g.topics(req.MemberID, next.Topics))))
	}
	if err := g.Ctx.TryWrite(batch...); err != nil {
		return err
	}
	if !known {
		g.Ctx.Emitf(g.Event(g.Members[req.MemberID], model.EventJoined, nil), "subscribes to %s", names.Summary(next.Topics, names.Shorten))
	}
	if cause != "" {
		g.Emit(model.EventEpoch, cause)
	}
	return nil
}
