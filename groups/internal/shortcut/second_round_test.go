package shortcut_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// WaitLeft and EndWait also apply to a SyncGroup response that waits for the second round of a
// cooperative rebalance.
func TestEndWaitEndsWaitForSecondRound(t *testing.T) {
	t.Parallel()
	cfg := groups.DefaultConfig()
	cfg.InitialRebalanceDelay, cfg.Prompt = 0, true
	s := groups.NewShard(cfg, groups.Deps{})
	now := grouptest.Start
	s.Loaded(now)
	join := func(ticket groups.Ticket, member string, owned map[string][]int32) groups.Effects {
		req := grouptest.Join(member, grouptest.Subscription([]string{"foo"}, owned))
		req.Protocols[0].Name = "cooperative-sticky"
		return s.Handle(now, groups.Command{Ticket: ticket, Client: groups.Client{ID: "c", Software: "apache-kafka-java"}, Request: req})
	}
	sync := func(ticket groups.Ticket, generation int32, member string, assigned map[string]map[string][]int32) groups.Effects {
		req := kmsg.NewPtrSyncGroupRequest()
		req.Version, req.Group, req.Generation, req.MemberID = 4, "g", generation, member
		for id, partitions := range assigned {
			a := kmsg.NewSyncGroupRequestGroupAssignment()
			a.MemberID, a.MemberAssignment = id, grouptest.Assignment(partitions)
			req.GroupAssignment = append(req.GroupAssignment, a)
		}
		return s.Handle(now, groups.Command{Ticket: ticket, Client: groups.Client{ID: "c", Software: "apache-kafka-java"}, Request: req})
	}
	join(1, "", nil)
	a := s.Tick(now).Replies[0].Response.(*kmsg.JoinGroupResponse).MemberID
	sync(2, 1, a, map[string]map[string][]int32{a: {"foo": {0, 1}}})
	join(3, "", nil)
	var b string
	for _, r := range join(4, a, map[string][]int32{"foo": {0, 1}}).Replies {
		if id := r.Response.(*kmsg.JoinGroupResponse).MemberID; id != a {
			b = id
		}
	}
	require.NotEmpty(t, b)
	sync(5, 2, a, map[string]map[string][]int32{a: {"foo": {0}}})
	require.Empty(t, sync(6, 2, b, nil).Replies)
	left, ok := s.WaitLeft(now.Add(300*time.Millisecond), "g", 6)
	require.True(t, ok)
	require.Equal(t, 700*time.Millisecond, left)
	_, ok = s.WaitLeft(now, "g", 5)
	require.False(t, ok, "the leader already has its response")
	fx := s.EndWait(now, "g", 6)
	require.Len(t, fx.Replies, 1)
	require.Equal(t, groups.Ticket(6), fx.Replies[0].Ticket)
	require.Equal(t, errcode.None, fx.Replies[0].Response.(*kmsg.SyncGroupResponse).ErrorCode)
}
