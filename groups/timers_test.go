package groups

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
)

func allTimers(s *Shard) (all []Timer) {
	s.NextTimer(func(t Timer) bool {
		all = append(all, t)
		return false
	})
	slices.SortFunc(all, func(a, b Timer) int { return a.Deadline.Compare(b.Deadline) })
	return all
}

// NextTimer returns the earliest timer that matches.
func TestNextTimer(t *testing.T) {
	t.Parallel()
	s, ids, now := stableClassicGroup(t, 20, false)
	for i, id := range ids {
		s.Touch(now.Add(time.Duration(i*7%20)*time.Second), "g", id)
	}
	for _, timer := range allTimers(s) {
		if timer.Kind != "session" {
			continue
		}
		next, ok := s.NextTimer(func(t Timer) bool { return !t.Deadline.Before(timer.Deadline) && t.Kind == "session" })
		require.True(t, ok)
		require.Equal(t, timer.Deadline, next.Deadline)
		next, ok = s.NextTimer(func(t Timer) bool { return t.Member == timer.Member })
		require.True(t, ok)
		require.Equal(t, timer, next)
	}
	_, ok := s.NextTimer(func(Timer) bool { return false })
	require.False(t, ok)
}

func TestNoExpiryInAShardWithoutEmptyGroups(t *testing.T) {
	t.Parallel()
	unused := NewShard(DefaultConfig(), Deps{})
	unused.Loaded(time.Unix(1_000_000, 0))
	stable, _, _ := stableClassicGroup(t, 2, false)
	for _, s := range []*Shard{unused, stable} {
		check, ok := s.NextTimer(s.IsExpiryCheck)
		require.True(t, ok)
		_, ok = s.NextExpiry(check.Deadline.AddDate(1, 0, 0))
		require.False(t, ok)
	}
}

// Skipped time does not pass for clients, so ShiftWaits postpones the timers that only delay a
// response, and no others.
func TestShiftWaits(t *testing.T) {
	t.Parallel()
	s, _, now := stableClassicGroup(t, 3, true)
	s.ExpectMembers(now, "h", 2, time.Minute)
	s.Handle(now, Command{Ticket: 100, Request: &kmsg.ShareGroupHeartbeatRequest{GroupID: "h", MemberID: "m", SubscribedTopicNames: []string{"foo"}}})
	before := allTimers(s)
	s.ShiftWaits(time.Hour)
	after := allTimers(s)
	require.Len(t, after, len(before))
	moved := 0
	for _, was := range before {
		is := after[slices.IndexFunc(after, func(t Timer) bool { return t.Kind == was.Kind && t.Member == was.Member && t.Group == was.Group })]
		if was.IO {
			moved++
			was.Deadline = was.Deadline.Add(time.Hour)
		}
		require.Equal(t, was, is)
	}
	require.Equal(t, 1, moved)
	at, ok := s.Deadline()
	require.True(t, ok)
	require.Equal(t, after[0].Deadline, at, "the timers are sorted again")
	s.ShiftWaits(-time.Hour)
	require.Equal(t, before, allTimers(s))
}

// Timers fire in the order of their deadlines, and for equal deadlines in the order in which they
// were started. No timer fires twice in one Tick.
func TestTickFiresInOrder(t *testing.T) {
	t.Parallel()
	s := NewShard(DefaultConfig(), Deps{})
	now := grouptest.Start
	s.ctx.BeginStep(now)
	var fired []int
	timers := make([]effects.Timer, 8)
	for i := range timers {
		timers[i] = effects.Timer{Kind: effects.SessionTimer, Fire: func() { fired = append(fired, i) }}
	}
	for i, d := range []time.Duration{5, 3, 3, 8, 1, 3, -4, 2} {
		s.ctx.Start(&timers[i], d*time.Second)
	}
	s.ctx.Start(&timers[1], 3*time.Second) // restarted, so last among equal deadlines
	s.ctx.Stop(&timers[7])
	s.ctx.Stop(&timers[7])
	again := effects.Timer{Kind: effects.SessionTimer}
	again.Fire = func() { fired = append(fired, 100); s.ctx.Start(&again, 0) }
	s.ctx.Start(&again, 5*time.Second)
	s.endStep()
	s.Tick(now)
	require.Equal(t, []int{6}, fired)
	s.Tick(now.Add(3 * time.Second))
	require.Equal(t, []int{6, 4, 2, 5, 1}, fired)
	s.Tick(now.Add(5 * time.Second))
	require.Equal(t, []int{6, 4, 2, 5, 1, 0, 100}, fired, "a timer that is set to now waits for the next Tick")
	s.Tick(now.Add(5 * time.Second))
	require.Equal(t, []int{6, 4, 2, 5, 1, 0, 100, 100}, fired)
	at, ok := s.Deadline()
	require.True(t, ok)
	require.Equal(t, now.Add(5*time.Second), at)
}
