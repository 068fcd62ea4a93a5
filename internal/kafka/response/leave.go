package response

import "github.com/twmb/franz-go/pkg/kmsg"

// Left returns the response to a LeaveGroup or a leaving heartbeat that has succeeded.
func Left(request kmsg.Request) kmsg.Response {
	response := request.ResponseKind()
	switch resp := response.(type) {
	case *kmsg.LeaveGroupResponse:
		for _, entry := range request.(*kmsg.LeaveGroupRequest).Members {
			m := kmsg.NewLeaveGroupResponseMember()
			m.MemberID, m.InstanceID = entry.MemberID, entry.InstanceID
			resp.Members = append(resp.Members, m)
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		req := request.(*kmsg.ConsumerGroupHeartbeatRequest)
		resp.MemberID, resp.MemberEpoch = kmsg.StringPtr(req.MemberID), req.MemberEpoch
	case *kmsg.ShareGroupHeartbeatResponse:
		req := request.(*kmsg.ShareGroupHeartbeatRequest)
		resp.MemberID, resp.MemberEpoch = kmsg.StringPtr(req.MemberID), req.MemberEpoch
	case *kmsg.StreamsGroupHeartbeatResponse:
		req := request.(*kmsg.StreamsGroupHeartbeatRequest)
		resp.MemberID, resp.MemberEpoch = req.MemberID, req.MemberEpoch
		resp.Status = []kmsg.StreamsGroupHeartbeatResponseStatus{} // null would mean "unchanged"
	}
	return response
}
