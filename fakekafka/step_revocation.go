package fakekafka

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/fault"
)

// acknowledgesRevocation reports whether a request is a heartbeat in which a member that was told
// to revoke something lists only what it may keep. Clients also list what they own to confirm a
// new assignment, after an error, and while they are still revoking.
func (g *Group) acknowledgesRevocation(c *fault.Call) bool {
	switch req := c.Request.(type) {
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if req.MemberEpoch <= 0 || req.Topics == nil {
			return false
		}
		m := g.memberByID(req.MemberID)
		meta := g.k.embedded().Meta.Load()
		for _, t := range req.Topics {
			var kept []int32
			if topic := meta.TopicByID(t.TopicID); topic != nil {
				kept = m.Owned[topic.Name]
			}
			if slices.ContainsFunc(t.Partitions, func(p int32) bool { return !slices.Contains(kept, p) }) {
				return false
			}
		}
		return m.State == "UnrevokedPartitions"
	case *kmsg.StreamsGroupHeartbeatRequest:
		if req.MemberEpoch <= 0 || req.ActiveTasks == nil {
			return false
		}
		m := g.memberByID(req.MemberID)
		return m.State == "UnrevokedTasks" && tasksWithin(req.ActiveTasks, m.ActiveTasks) && tasksWithin(req.StandbyTasks, m.StandbyTasks)
	}
	return false
}

// memberByID returns the state of a member, or the zero value if the group has no such member.
func (g *Group) memberByID(id string) MemberState {
	for _, m := range g.State().Members {
		if m.ID == id {
			return m
		}
	}
	return MemberState{}
}

func tasksWithin(reported []kmsg.TaskIDs, kept []string) bool {
	for _, ids := range reported {
		for _, p := range ids.Partitions {
			if !slices.Contains(kept, fmt.Sprintf("%s_%d", ids.SubtopologyID, p)) {
				return false
			}
		}
	}
	return true
}
