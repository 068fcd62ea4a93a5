package plan

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// overtaken returns a Produce and the commits that overtook it. Each commits ten records.
func overtaken(commits int) []schedule.Visit {
	visits := []schedule.Visit{{Step: schedule.Step{Process: "w", API: fakekafka.Produce, Occurrence: 1}}}
	for i := range commits {
		step := schedule.Step{Process: "w", API: fakekafka.OffsetCommit, Occurrence: i + 1}
		progress := step
		progress.Occurrence *= 10
		visits[0].OvertakenBy = append(visits[0].OvertakenBy, schedule.Commit{Step: step, Progress: progress})
		visits = append(visits, schedule.Visit{Step: step, Advances: true, Overtakes: visits[0].Step})
	}
	return visits
}

// added returns the last fault of each follow-up.
func added(o Options, kind schedule.Kind, visits []schedule.Visit) (urgent, others []schedule.Fault) {
	if o.MaxFaults = 2; o.Faults == nil {
		o.Faults = schedule.Defaults()
	}
	a, b := o.FollowUps(schedule.Schedule{{Kind: kind, Step: visits[0].Step}}, visits)
	for _, s := range a {
		urgent = append(urgent, s[len(s)-1])
	}
	for _, s := range b {
		others = append(others, s[len(s)-1])
	}
	return urgent, others
}

func TestEachOvertakingCommitGetsACrash(t *testing.T) {
	const later = "crash-at-progress:w/OffsetCommit#30 crash-at-progress:w/OffsetCommit#20]"
	for _, c := range []struct {
		kind    schedule.Kind
		commits int
		want    string
	}{
		{schedule.Stall, 0, "[]"},
		{schedule.Stall, 1, "[hold:w/Produce#1]"},
		{schedule.Hold, 3, "[" + later},
		{schedule.Outage, 0, "[]"},
		{schedule.Outage, 3, "[crash-after:w/OffsetCommit#1 " + later},
	} {
		urgent, others := added(Options{}, c.kind, overtaken(c.commits))
		require.Equal(t, c.want, fmt.Sprint(urgent), c)
		require.Empty(t, others, c)
	}
	require.Contains(t, fmt.Sprint(planOf(Options{}, false, overtaken(3)).Core[:4]), "[crash-after:w/OffsetCommit#1 stall:w/Produce#1 "+later)
}

func TestOvertakingCommitsOutsideTheCore(t *testing.T) {
	urgent, others := added(Options{}, schedule.Hold, overtaken(1000))
	require.Equal(t, []int{8, 56, 10_000}, []int{len(urgent), len(others), urgent[0].Step.Occurrence})

	visits := overtaken(2)
	visits[0].OvertakenBy[1].Doubtful = true
	urgent, others = added(Options{}, schedule.Outage, visits)
	require.Equal(t, "[crash-after:w/OffsetCommit#1] [crash-at-progress:w/OffsetCommit#20]", fmt.Sprint(urgent, others))
}

func TestLaterCrashesNeedPermissionToCrash(t *testing.T) {
	urgent, _ := added(Options{Faults: []schedule.Kind{schedule.Outage}}, schedule.Outage, overtaken(3))
	require.Empty(t, urgent)
	notSecond := func(f schedule.Fault) bool { return f.Kind != schedule.CrashAfter || f.Step.Occurrence != 2 }
	urgent, _ = added(Options{Filter: notSecond}, schedule.Outage, overtaken(3))
	require.Equal(t, "[crash-after:w/OffsetCommit#1 crash-at-progress:w/OffsetCommit#30]", fmt.Sprint(urgent))
}

func TestRetryOfACallHasItsContent(t *testing.T) {
	var visits []schedule.Visit
	for i, call := range []schedule.Call{{Content: 1, Nth: 1}, {Content: 2, Nth: 1}, {Content: 1, Nth: 2}} {
		visits = append(visits, schedule.Visit{Step: schedule.Step{Process: "w", API: fakekafka.External, Occurrence: i + 1}, Call: call})
	}
	o := Options{Faults: schedule.Defaults()}
	for call, want := range map[schedule.Call]string{{}: "drop-connection:w/External#2", visits[0].Call: "drop-connection:w/External#3@000001.2"} {
		_, others := o.FollowUps(schedule.Schedule{{Kind: schedule.DropConnection, Step: visits[0].Step, Call: call}}, visits)
		require.Len(t, others, 1)
		require.Equal(t, want, others[0][1].String())
	}
}

func TestWritesOfTheStartupDoNotLimitTheMovesOfARejection(t *testing.T) {
	write := func(occurrence, incarnation int) schedule.Visit {
		step := schedule.Step{Process: "w", API: fakekafka.Produce, Resource: "out", Occurrence: occurrence}
		return schedule.Visit{Step: step, Incarnation: incarnation, Topic: "out"}
	}
	o := Options{Faults: []schedule.Kind{schedule.RejectedWrite}, MaxFaults: 1}
	for _, startup := range []int{0, 1, 5} {
		// The process writes on after the rejection, and repeats the record after a restart.
		var visits []schedule.Visit
		for i := 1; i <= startup+6; i++ {
			visits = append(visits, write(i, 1))
		}
		fetch := schedule.Visit{Step: schedule.Step{Process: "w", API: fakekafka.Fetch, Resource: "in", Occurrence: 1}, Incarnation: 1}
		visits = append(slices.Insert(visits, startup, fetch), write(startup+7, 2))
		for nth, moves := range map[int]bool{1: true, 3: true, 4: false} {
			urgent, _ := o.FollowUps(schedule.Schedule{{Kind: schedule.RejectedWrite, Step: write(startup+nth, 1).Step}}, visits)
			var want []schedule.Schedule
			if moves {
				want = []schedule.Schedule{{{Kind: schedule.RejectedWrite, Step: write(startup+nth+1, 1).Step}}}
			}
			require.Equal(t, want, urgent, "write %d after %d at the startup", nth, startup)
		}
	}
}
