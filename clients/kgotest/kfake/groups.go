package kfake

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// GroupInfo is a snapshot of a classic, KIP-848 or share group.
type GroupInfo struct {
	Group   string
	State   string        // as Kafka names it, such as "Stable"
	Epoch   int32         // the generation of a classic group
	Members []GroupMember // sorted by MemberID

	Commits map[string]map[int32]GroupCommit // by topic and partition
}

// GroupMember is a member in a [GroupInfo].
type GroupMember struct {
	MemberID         string
	InstanceID       *string // nil for a dynamic member
	ClientID         string
	ClientHost       string // without a port
	SubscribedTopics []string
	Assignment       map[string][]int32 // partitions by topic
}

// GroupCommit is a committed offset in a [GroupInfo].
type GroupCommit struct {
	Offset      int64
	LeaderEpoch int32
	Metadata    string
	At          time.Time
}

// NumAssigned returns the number of partitions that the members hold together.
func (g *GroupInfo) NumAssigned() (n int) {
	if g == nil {
		return 0
	}
	for i := range g.Members {
		n += g.Members[i].NumAssigned()
	}
	return n
}

// NumAssigned returns the number of partitions that the member holds.
func (m *GroupMember) NumAssigned() (n int) {
	for _, partitions := range m.Assignment {
		n += len(partitions)
	}
	return n
}

// GroupInfo returns a snapshot of a group, or nil if it does not exist.
func (c *Cluster) GroupInfo(group string) *GroupInfo {
	s := c.k.Group(group).State()
	if s.State == "" {
		return nil
	}
	info := &GroupInfo{Group: group, State: s.State, Epoch: s.Epoch}
	for _, m := range s.Members {
		member := GroupMember{
			MemberID: m.ID, ClientID: m.ClientID, ClientHost: strings.TrimPrefix(m.Host, "/"),
			SubscribedTopics: m.Subscribed, Assignment: m.Owned,
		}
		if m.InstanceID != "" {
			member.InstanceID = &m.InstanceID
		}
		info.Members = append(info.Members, member)
	}
	slices.SortFunc(info.Members, func(a, b GroupMember) int { return cmp.Compare(a.MemberID, b.MemberID) })
	for _, o := range s.Offsets {
		if info.Commits == nil {
			info.Commits = map[string]map[int32]GroupCommit{}
		}
		if info.Commits[o.Topic] == nil {
			info.Commits[o.Topic] = map[int32]GroupCommit{}
		}
		info.Commits[o.Topic][o.Partition] = GroupCommit{o.Offset, o.LeaderEpoch, o.Metadata, o.CommittedAt}
	}
	return info
}

// maxPollInterval bounds the pause between two calls of the function of WaitGroupInfo. That function
// may depend on more than the group, so the wait has to poll.
const maxPollInterval = 8 * time.Millisecond

// WaitGroupInfo calls fn with snapshots of a group until it returns true, and returns that snapshot.
// fn gets nil while the group does not exist. If ctx ends or the cluster is closed first,
// WaitGroupInfo returns the last snapshot and an error.
func (c *Cluster) WaitGroupInfo(ctx context.Context, group string, fn func(*GroupInfo) bool) (*GroupInfo, error) {
	for pause := time.Millisecond; ; pause = min(2*pause, maxPollInterval) {
		info := c.GroupInfo(group)
		if c.isClosed() {
			return info, errClosed
		}
		if fn(info) {
			return info, nil
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return info, ctx.Err()
		}
	}
}

// WaitGroupStable waits until a group is stable with this many members, or with any number for -1.
func (c *Cluster) WaitGroupStable(ctx context.Context, group string, members int) (*GroupInfo, error) {
	return c.WaitGroupInfo(ctx, group, func(g *GroupInfo) bool {
		return g != nil && g.State == "Stable" && (members < 0 || len(g.Members) == members)
	})
}

// SetGroupConfigs sets group configs, such as share.auto.offset.reset. The group need not exist yet.
// It logs an error for a name or value that Kafka rejects, and sets the other configs.
func (c *Cluster) SetGroupConfigs(group string, configs map[string]string) {
	// In this order a shorter heartbeat interval is set before the session timeout that needs it.
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		if err := c.k.Group(group).SetConfig(name, configs[name]); err != nil && !c.isClosed() {
			c.cfg.log().Logf(LogLevelError, "kfake: SetGroupConfigs: %s is not set: %v", name, err)
		}
	}
}

// hurryFirstShareAssignment makes a share member that joins without partitions send its second
// heartbeat after 100 ms. Kafka first initializes the partitions' state, whereas kfake assigns them
// in the first response, so a test written for kfake does not expect to wait a whole interval.
func (c *Cluster) hurryFirstShareAssignment() {
	joins := func(call *fakekafka.Call) bool {
		return call.Request.(*kmsg.ShareGroupHeartbeatRequest).MemberEpoch == 0
	}
	c.k.On(fakekafka.ShareGroupHeartbeat).Optional().When(joins).Rewrite(func(call *fakekafka.Call) {
		req, resp := call.Request.(*kmsg.ShareGroupHeartbeatRequest), call.Response.(*kmsg.ShareGroupHeartbeatResponse)
		if resp.Assignment != nil && len(resp.Assignment.TopicPartitions) > 0 {
			return
		}
		// The member does not exist if the response is that of a control function.
		for _, m := range c.k.Group(req.GroupID).State().Members {
			if m.ID == req.MemberID {
				resp.HeartbeatIntervalMillis = min(resp.HeartbeatIntervalMillis, 100)
			}
		}
	})
}
