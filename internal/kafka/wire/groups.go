package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// MemberOf returns the group and the member ID of a request that a single member sends to its
// coordinator. For other requests ok is false: a LeaveGroup may name several members, and a
// TxnOffsetCommit comes from a producer.
func MemberOf(req kmsg.Request) (group, member string, ok bool) {
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		return req.Group, req.MemberID, true
	case *kmsg.SyncGroupRequest:
		return req.Group, req.MemberID, true
	case *kmsg.HeartbeatRequest:
		return req.Group, req.MemberID, true
	case *kmsg.OffsetCommitRequest:
		return req.Group, req.MemberID, true
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return req.Group, req.MemberID, true
	case *kmsg.ShareGroupHeartbeatRequest:
		return req.GroupID, req.MemberID, true
	case *kmsg.StreamsGroupHeartbeatRequest:
		return req.Group, req.MemberID, true
	}
	return "", "", false
}

// SenderOf returns the member ID on whose behalf a request is sent to a group's coordinator, or "".
func SenderOf(req kmsg.Request) string {
	if _, member, ok := MemberOf(req); ok {
		return member
	}
	if commit, ok := req.(*kmsg.TxnOffsetCommitRequest); ok {
		return commit.MemberID
	}
	leave, _ := LeaveOf(req)
	return leave.ID
}

// GroupOf returns the group that a request names, or "" if it names none or several.
func GroupOf(req kmsg.Request) string {
	if group, _, ok := MemberOf(req); ok { // these requests are frequent, so avoid the slice
		return group
	}
	if ids := GroupsOf(req); len(ids) == 1 {
		return ids[0]
	}
	return ""
}

// GroupsOf returns the groups that a request names.
func GroupsOf(req kmsg.Request) []string {
	ids, _ := groupsOf(req)
	return ids
}

// NamesGroups reports whether requests of an API can name groups.
func NamesGroups(key Key) bool {
	_, ok := groupsOf(kmsg.RequestForKey(int16(key)))
	return ok
}

func groupsOf(req kmsg.Request) (ids []string, namesGroups bool) {
	switch req := req.(type) {
	case *kmsg.LeaveGroupRequest:
		return []string{req.Group}, true
	case *kmsg.TxnOffsetCommitRequest:
		return []string{req.Group}, true
	case *kmsg.AddOffsetsToTxnRequest:
		return []string{req.Group}, true
	case *kmsg.OffsetDeleteRequest:
		return []string{req.Group}, true
	case *kmsg.AlterShareGroupOffsetsRequest:
		return []string{req.GroupID}, true
	case *kmsg.DeleteShareGroupOffsetsRequest:
		return []string{req.GroupID}, true
	case *kmsg.ShareFetchRequest:
		return optionalGroup(req.GroupID), true
	case *kmsg.ShareAcknowledgeRequest:
		return optionalGroup(req.GroupID), true
	case *kmsg.DescribeGroupsRequest:
		return req.Groups, true
	case *kmsg.DeleteGroupsRequest:
		return req.Groups, true
	case *kmsg.ConsumerGroupDescribeRequest:
		return req.Groups, true
	case *kmsg.StreamsGroupDescribeRequest:
		return req.Groups, true
	case *kmsg.ShareGroupDescribeRequest:
		return req.GroupIDs, true
	case *kmsg.DescribeShareGroupOffsetsRequest:
		for _, g := range req.Groups {
			ids = append(ids, g.GroupID)
		}
		return ids, true
	case *kmsg.FindCoordinatorRequest:
		if req.CoordinatorType != 0 { // the keys are not group IDs
			return nil, true
		}
		if req.Version < 4 {
			return []string{req.CoordinatorKey}, true
		}
		return req.CoordinatorKeys, true
	case *kmsg.OffsetFetchRequest:
		if req.Version < 8 {
			return []string{req.Group}, true
		}
		for _, g := range req.Groups {
			ids = append(ids, g.Group)
		}
		return ids, true
	}
	if group, _, ok := MemberOf(req); ok {
		return []string{group}, true
	}
	return nil, false
}

func optionalGroup(id *string) []string {
	if id == nil {
		return nil
	}
	return []string{*id}
}

// IsGroupKey reports whether group members send an API's requests to their coordinator.
func IsGroupKey(k Key) bool {
	switch k {
	case JoinGroup, SyncGroup, Heartbeat, LeaveGroup, OffsetCommit, OffsetFetch, ConsumerGroupHeartbeat,
		TxnOffsetCommit, ShareGroupHeartbeat, StreamsGroupHeartbeat:
		return true
	}
	return false
}
