package consumer_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// allToFirst assigns every partition to the first member, in descending order. It returns new maps
// each time.
type allToFirst struct{}

func (allToFirst) Name() string { return "all-to-first" }

func (allToFirst) Assign(in assignors.ServerInput) (map[string]assignors.Partitions, error) {
	out := make(map[string]assignors.Partitions)
	for i, m := range in.Members {
		out[m.ID] = assignors.Partitions{}
		if i == 0 {
			for id, topic := range in.Topics {
				for p := range topic.Partitions {
					out[m.ID][id] = append(out[m.ID][id], topic.Partitions-1-p)
				}
			}
		}
	}
	return out, nil
}

// Only a member whose target has changed gets a target record, even with a user's assignor.
func TestUnchangedTargetsAreNotWritten(t *testing.T) {
	t.Parallel()
	cfg := groups.DefaultConfig()
	cfg.Assignors = []assignors.ServerAssignor{allToFirst{}}
	meta := grouptest.NoTopics().With("foo", 3)
	d := driverWithoutShortcuts(t, cfg, groups.Deps{Metadata: meta})
	rejoin(t, d, "", "m1", []string{"foo"}, "")
	require.Equal(t, []string{"m1"}, storedTargets(t, d))
	rejoin(t, d, "", "m2", []string{"foo"}, "")
	require.Equal(t, []string{"m2"}, storedTargets(t, d), "a new member gets a record even for an empty target")
	rejoin(t, d, "", "m0", []string{"foo"}, "")
	require.ElementsMatch(t, []string{"m0", "m1"}, storedTargets(t, d))
}

// storedTargets returns the member ID of each target record that the last request has written.
func storedTargets(t *testing.T, d *grouptest.Driver) (ids []string) {
	t.Helper()
	for _, r := range d.Records {
		typ, _, id, err := records.DecodeConsumerKey(r.Key)
		require.NoError(t, err)
		if typ == records.TypeConsumerTargetMember {
			ids = append(ids, id)
		}
	}
	return ids
}

// The target that is computed at the end of a turn may exceed the batch limit. Its requests have
// already been accepted, so it is written in several batches.
func TestTargetOfTurnIsSplitIntoBatches(t *testing.T) {
	t.Parallel()
	const members = 30
	limit := func() int { return 700 }
	cfg := groups.DefaultConfig()
	cfg.Prompt, cfg.Assignors = true, grouptest.ServerAssignors()
	s := groups.NewShard(cfg, groups.Deps{Metadata: grouptest.NoTopics().With("foo", 60), MaxBatchBytes: limit})
	consumers := grouptest.NewConsumers(s, members, []string{"foo"})
	s.ExpectMembers(consumers.Now, grouptest.ConsumersGroup, 2, time.Minute) // the first would get all partitions
	for i := range members {
		consumers.Heartbeat(i)
	}
	fx := s.Flush(consumers.Now)
	require.Greater(t, len(fx.Batches), 3)
	log, targets := effects.Context{MaxBatchBytes: limit}, 0
	for _, b := range fx.Batches {
		require.True(t, log.Fits(b.Records...))
		for _, r := range b.Records {
			if typ, _ := records.KeyType(r.Key); typ == records.TypeConsumerTargetMember {
				targets++
			}
		}
	}
	require.Equal(t, members, targets)
	consumers.Collect(fx)
	consumers.Heartbeat(0)
	require.True(t, isStable(s))
}

// A heartbeat that changes nothing does not even ask for the batch limit.
func TestStableHeartbeatDoesNotUseLog(t *testing.T) {
	t.Parallel()
	const members = 3
	calls := 0
	cfg := groups.DefaultConfig()
	cfg.Assignors = grouptest.ServerAssignors()
	s := groups.NewShard(cfg, groups.Deps{Metadata: grouptest.NoTopics().With("foo", 6), MaxBatchBytes: func() int { calls++; return 1 << 20 }})
	consumers := grouptest.NewConsumers(s, members, []string{"foo"})
	consumers.Settle(t, 1, 5*time.Second, func() bool { return isStable(s) })
	for i := range members {
		consumers.Heartbeat(i)
	}
	calls = 0
	for i := range members {
		consumers.Heartbeat(i)
	}
	require.Zero(t, calls, "calls of MaxBatchBytes")
}

func isStable(s *groups.Shard) bool {
	state, _ := s.State(grouptest.ConsumersGroup)
	return state.State == "Stable"
}
