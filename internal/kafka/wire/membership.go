package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// This file classifies the messages that change a membership, in all four group protocols. A caller
// that needs a narrower or wider rule states the exception and its reason.

// The member epochs with which a heartbeat joins or leaves.
const (
	joinEpoch           = 0
	leaveEpoch          = -1
	temporaryLeaveEpoch = -2
)

// Member holds the IDs by which a request names a member.
type Member struct {
	ID       string
	Instance *string // nil for a dynamic member
}

// heartbeatOf reads a heartbeat of the consumer, share or streams protocol.
func heartbeatOf(req kmsg.Request) (m Member, epoch int32, ok bool) {
	switch req := req.(type) {
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return Member{req.MemberID, req.InstanceID}, req.MemberEpoch, true
	case *kmsg.ShareGroupHeartbeatRequest:
		return Member{ID: req.MemberID}, req.MemberEpoch, true
	case *kmsg.StreamsGroupHeartbeatRequest:
		return Member{req.MemberID, req.InstanceID}, req.MemberEpoch, true
	}
	return Member{}, 0, false
}

// JoinOf returns the member that a request asks to add to a group of any protocol type. That includes
// the JoinGroup that a classic member sends in each rebalance. ok is false for any other request.
func JoinOf(req kmsg.Request) (_ Member, ok bool) {
	if join, ok := req.(*kmsg.JoinGroupRequest); ok {
		return Member{join.MemberID, join.InstanceID}, true
	}
	if m, epoch, ok := heartbeatOf(req); ok && epoch == joinEpoch {
		return m, true
	}
	return Member{}, false
}

// RejectsJoin reports whether an error keeps a client out of a group. The others are steps of a join, of a
// rebalance or of a coordinator's move.
func RejectsJoin(code Code) bool {
	switch code {
	case None, MemberIDRequired, UnknownMemberID, IllegalGeneration, RebalanceInProgress,
		NotCoordinator, CoordinatorNotAvailable, CoordinatorLoadInProgress:
		return false
	}
	return true
}

// IdentifiesConsumer reports whether a request shows that its sender uses a group to share
// partitions. Classic groups have other purposes too, as in Kafka Connect, and only JoinGroup names
// the purpose. In the other protocols, any heartbeat identifies a consumer.
func IdentifiesConsumer(req kmsg.Request) bool {
	if join, ok := req.(*kmsg.JoinGroupRequest); ok {
		return join.ProtocolType == "consumer"
	}
	_, _, ok := heartbeatOf(req)
	return ok
}

// Leave describes a request to leave a group. If it is neither Final nor Temporary, its epoch is
// invalid.
type Leave struct {
	Member         // zero for a LeaveGroup that names none or several
	Final     bool // the member gives up its partitions
	Temporary bool // a static member keeps its partitions until it returns or expires
}

// LeaveOf describes a LeaveGroup request, or a heartbeat with a negative epoch. ok is false for any
// other request.
func LeaveOf(req kmsg.Request) (_ Leave, ok bool) {
	if req, ok := req.(*kmsg.LeaveGroupRequest); ok {
		leave := Leave{Final: true}
		if req.Version < 3 {
			leave.ID = req.MemberID
		} else if len(req.Members) == 1 {
			leave.Member = Member{req.Members[0].MemberID, req.Members[0].InstanceID}
		}
		return leave, true
	}
	if m, epoch, ok := heartbeatOf(req); ok && epoch < joinEpoch {
		return Leave{Member: m, Final: epoch == leaveEpoch, Temporary: epoch == temporaryLeaveEpoch && m.Instance != nil}, true
	}
	return Leave{}, false
}

// Assigns reports whether a response gives a member an assignment, which may be empty or unchanged.
func Assigns(resp kmsg.Response) bool {
	switch resp := resp.(type) {
	case *kmsg.SyncGroupResponse:
		return resp.ErrorCode == 0
	case *kmsg.ConsumerGroupHeartbeatResponse:
		return resp.Assignment != nil
	case *kmsg.ShareGroupHeartbeatResponse:
		return resp.Assignment != nil
	case *kmsg.StreamsGroupHeartbeatResponse:
		return resp.ActiveTasks != nil
	}
	return false
}
