package groups

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
)

// TouchAll counts as a heartbeat of the selected members. Sessions with equal deadlines still
// expire in their previous order.
func TestTouchAll(t *testing.T) {
	t.Parallel()
	s, ids, now := stableClassicGroup(t, 6, false)
	expiredBy := func(s *Shard, at time.Time) (expired []string) {
		for _, e := range s.Tick(at).Events {
			if e.Kind == EventExpired {
				expired = append(expired, e.Member)
			}
		}
		return expired
	}
	other, otherIDs, _ := stableClassicGroup(t, 6, false)
	want := expiredBy(other, now.Add(45*time.Second))
	require.Len(t, want, 6)
	for i := range want { // translate the other shard's member IDs
		want[i] = ids[slices.Index(otherIDs, want[i])]
	}
	now = now.Add(20 * time.Second)
	s.TouchAll(now, func(group, member string) bool { return group == "g" && member != ids[2] })
	require.Equal(t, []string{ids[2]}, expiredBy(s, now.Add(25*time.Second)), "only the untouched member expires")
	require.Empty(t, expiredBy(s, now.Add(45*time.Second-1)))
	rest := slices.DeleteFunc(want, func(id string) bool { return id == ids[2] })
	require.Equal(t, rest, expiredBy(s, now.Add(45*time.Second)))
}

// A rejected classic join deletes an empty consumer group without a record, and leaves its offsets.
// The controls must report that such a group has no members.
func TestControlsFailForGroupWithOnlyOffsets(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.Prompt, cfg.Assignors = true, grouptest.ServerAssignors()
	s := NewShard(cfg, Deps{Metadata: grouptest.NoTopics().With("foo", 4)})
	d := grouptest.NewDriver(t, s)
	d.AddConsumer("g", "n")
	commit := &kmsg.OffsetCommitRequest{Version: 9, Group: "g", MemberID: "n", Generation: 2}
	commit.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "foo", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 7}}}}
	d.Send(commit)
	d.RemoveConsumer("g", "n")
	d.JoinClassic("unknown")
	d.Send(&kmsg.OffsetCommitRequest{Version: 9, Group: "other", Generation: -1, Topics: commit.Topics})
	offset, ok := s.Committed("g", "foo", 0)
	require.True(t, ok)
	require.EqualValues(t, 7, offset)
	for _, control := range []func() (Effects, error){
		func() (Effects, error) { return s.Evict(d.Now, "g", "n", "test") },
		func() (Effects, error) { return s.Fence(d.Now, "g", "n") },
		func() (Effects, error) { return s.Rebalance(d.Now, "g", "test") },
	} {
		_, err := control()
		require.ErrorContains(t, err, `"g" has no member`)
	}
}

// The shards of a cluster share one store, so the controls outlive a move.
func TestNextShardReadsTheSharedControls(t *testing.T) {
	t.Parallel()
	cfg, store := DefaultConfig(), new(groupcontrol.Store)
	cfg.Prompt, cfg.Assignors = true, grouptest.ServerAssignors()
	deps := Deps{Metadata: grouptest.NoTopics().With("foo", 4), Controls: store}
	first := NewShard(cfg, deps)
	first.Hold("g", StepAssign)
	first.ExpectMembers(grouptest.Start, "g", 2, time.Minute)
	first.Unload(grouptest.Start)

	s := NewShard(cfg, deps)
	d := grouptest.NewDriver(t, s)
	d.AddConsumer("g", "a")
	expecting, started := s.Expecting("g")
	require.True(t, expecting && started)
	d.AddConsumer("g", "b")
	require.True(t, s.Held("g", StepAssign))

	_, err := s.Fence(d.Now, "g", "a")
	require.NoError(t, err)
	require.True(t, groupcontrol.Of(store, "g").Fenced["a"])
	_, err = s.Evict(d.Now, "g", "a", "test")
	require.NoError(t, err)
	s.Release(d.Now, "g", StepAssign)
	require.Empty(t, groupcontrol.Groups(store), "the expectation is met, and the fence has left with its member")
}
