package plan

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var everything = Choices{
	Conditions: []Condition{SlowCommits, SlowWrites, SlowCalls, FailingCommits, FailingWrites, FailingCalls},
	Events:     []Event{Start, Stop, Crash, Expiry, Election, Restart, HungCall, Outage, Quiet, NewPartitions},
}

func distinct(rounds []Round, part func(Round) any) int {
	seen := map[any]bool{}
	for _, r := range rounds {
		seen[part(r)] = true
	}
	return len(seen)
}

func pair(r Round) any { return [2]any{r.Condition, r.Event} }

func requirePlayable(t *testing.T, rounds []Round) {
	isUp := false
	for _, r := range rounds {
		if r.Event == Start || r.Event == Stop || r.Event == Crash {
			require.Equal(t, r.Event != Start, isUp, "%v", rounds)
			isUp = r.Event == Start || r.Returns
		}
		require.NotContains(t, r.String(), "%!")
		require.NotEmpty(t, r.Brief())
	}
	require.Equal(t, len(rounds), distinct(rounds, pair), "a pair is repeated")
	require.Contains(t, rounds, Round{Input: Stream})
}

func TestCoverage(t *testing.T) {
	var all []Round
	for seed := range uint64(100) {
		short, long := Short(seed, everything), Long(seed, everything)
		require.Equal(t, short, Short(seed, everything))
		require.NotEqual(t, short, Short(seed+1, everything))
		require.Len(t, long, 7*7+4)
		require.Equal(t, 3, distinct(long, func(r Round) any { return r.Input }))
		require.Equal(t, 7, distinct(short, func(r Round) any { return r.Condition }))
		require.Equal(t, 7, distinct(short, func(r Round) any { return r.Event }))
		require.False(t, slices.ContainsFunc(short, func(r Round) bool { return r.Length >= time.Minute }))
		for _, rounds := range [][]Round{short, long} {
			requirePlayable(t, rounds)
			require.Equal(t, Start, rounds[0].Event)
			require.Contains(t, []Event{Stop, Crash}, rounds[1].Event)
			require.False(t, rounds[1].Returns)
		}
		all = append(all, short...)
	}
	require.Equal(t, 7*7, distinct(all, pair))
}

func TestOnlyWhatAppliesIsDrawn(t *testing.T) {
	for subset := range uint64(1 << 8) {
		c := Choices{Conditions: everything.Conditions[:subset%7]}
		for i, e := range everything.Events {
			if subset&(1<<i) != 0 {
				c.Events = append(c.Events, e)
			}
		}
		rounds := Long(subset, c)
		requirePlayable(t, rounds)
		for _, r := range rounds {
			require.True(t, r.Condition == Healthy || slices.Contains(c.Conditions, r.Condition), r)
			require.False(t, r.IsRefusal)
			require.True(t, r.Event == NoEvent || slices.Contains(c.Events, r.Event), r)
		}
	}
}

func TestBusyStarts(t *testing.T) {
	briefs := func(c Choices) (all []string) {
		for _, r := range BusyStarts(c) {
			require.Equal(t, r.Event == Start, r.Input == Backlog)
			require.NotContains(t, r.String(), "%!")
			all = append(all, r.Brief())
		}
		return all
	}
	const slow = "start with slow writes and calls"
	require.Equal(t, []string{slow, "stop", "start with failing writes", "stop", "start with failing calls"}, briefs(everything))
	require.Equal(t, []string{slow, "crash", "start with failing calls"}, briefs(Choices{Conditions: []Condition{FailingCalls}, Events: []Event{Start, Crash}}))
	require.Equal(t, []string{slow, "stop"}, briefs(Choices{Events: []Event{Start, Stop}}))
	require.Equal(t, []string{slow}, briefs(Choices{Conditions: everything.Conditions, Events: []Event{Start}}))
}

func TestRepetitionFollowsTheChoices(t *testing.T) {
	c := Choices{Conditions: []Condition{FailingWrites}, Events: []Event{Stop, Restart}, MinLength: 6 * time.Second}
	for r, want := range map[Round]bool{
		{Condition: SlowWork}: true, {Condition: FailingWrites, Event: Restart}: true,
		{Condition: FailingCalls}: false, {Event: Expiry}: false, {Event: Stop}: false, // it needs Start
	} {
		got, applies := c.Repetition(r)
		require.Equal(t, want, applies, r)
		require.GreaterOrEqual(t, min(got.Lead, got.Length), c.MinLength)
	}
}
