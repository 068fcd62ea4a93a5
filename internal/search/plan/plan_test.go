package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// relayVisits are those of a consumer that commits its position, and then relays two records.
func relayVisits() (visits []schedule.Visit) {
	counts := map[fakekafka.API]int{}
	for i, api := range []fakekafka.API{
		fakekafka.Metadata, fakekafka.JoinGroup, fakekafka.OffsetCommit, fakekafka.Fetch,
		fakekafka.Produce, fakekafka.OffsetCommit, fakekafka.Produce, fakekafka.OffsetCommit,
	} {
		counts[api]++
		visits = append(visits, schedule.Visit{Step: schedule.Step{Process: "w", API: api, Occurrence: counts[api]}, Group: "g", Advances: i > 2 && api == fakekafka.OffsetCommit})
	}
	return visits
}

func planOf(o Options, bubble bool, visits []schedule.Visit) Singles {
	if o.Faults == nil {
		o.Faults = schedule.Defaults()
	}
	o.Seed, o.Brokers, o.Bubble = cmp.Or(o.Seed, DefaultSeed), 1, bubble
	return o.Singles(visits, &Baseline{Processes: 1})
}

func TestCoreHasEachClassAtTheFirstEffectAndCommit(t *testing.T) {
	p := planOf(Options{}, false, relayVisits())
	require.Equal(t, "[crash-after:w/OffsetCommit#2 crash-after:w/Produce#1 stall:w/Produce#1 outage:w/Produce#1]", fmt.Sprint(p.Core[:4]))
	for _, s := range p.Core {
		require.Contains(t, []string{"w/OffsetCommit#2", "w/Produce#1", "w/Fetch#1"}, s[0].Step.String())
	}
	require.Contains(t, fmt.Sprint(p.Repeats), "crash-after:w/Produce#2")
	require.Contains(t, fmt.Sprint(p.Setup), "crash-after:w/JoinGroup#1")

	const long = "outage-after:w/Produce#1"
	require.Contains(t, fmt.Sprint(p.Repeats), long)
	require.Contains(t, fmt.Sprint(planOf(Options{}, true, relayVisits()).Core), long)
}

func TestSeedShufflesAllButTheCore(t *testing.T) {
	first, other := planOf(Options{}, false, relayVisits()), planOf(Options{Seed: 2}, false, relayVisits())
	require.Equal(t, first.Core, other.Core)
	require.ElementsMatch(t, first.Repeats, other.Repeats)
	require.NotEqual(t, first.Repeats, other.Repeats)
	require.Equal(t, other, planOf(Options{Seed: 2}, false, relayVisits()))
}

func TestCommitThatOvertookWithoutAFaultComesFirst(t *testing.T) {
	visits := relayVisits()
	visits[7].Overtakes = visits[6].Step
	require.Equal(t, "[crash-after:w/OffsetCommit#3 stall:w/Produce#2]", fmt.Sprint(planOf(Options{}, false, visits).Core[:2]))
}

func TestEquivalentFaultIsSkippedOnlyIfItsTwinIsPlanned(t *testing.T) {
	lookup := relayVisits()[:1]
	p := planOf(Options{Faults: []schedule.Kind{schedule.CrashBefore, schedule.CrashAfter}}, false, lookup)
	require.Equal(t, "[crash-after:w/Metadata#1] [] 1", fmt.Sprint(p.Core, p.Setup, p.Equivalent))
	p = planOf(Options{Faults: []schedule.Kind{schedule.CrashBefore}}, false, lookup)
	require.Equal(t, "[crash-before:w/Metadata#1] [] 0", fmt.Sprint(p.Core, p.Setup, p.Equivalent))
}

func TestDefaultFaultsIncludeAPermanentErrorOnlyUnderAPromise(t *testing.T) {
	visits := relayVisits()
	visits[4].Resource = "out"
	for _, c := range []struct {
		options Options
		want    bool
	}{
		{Options{}, false},
		{Options{Promised: []string{"out"}}, true},
		{Options{Promised: []string{"other"}}, false},
		{Options{Promised: []string{"out"}, Faults: append(schedule.Defaults(), schedule.SecondInstance)}, true},
		{Options{Promised: []string{"out"}, Faults: slices.DeleteFunc(schedule.Defaults(), func(k schedule.Kind) bool { return k == schedule.AddBroker })}, true},
		{Options{Promised: []string{"out"}, Faults: []schedule.Kind{schedule.Outage}}, false},
		{Options{Faults: []schedule.Kind{schedule.PermanentError}}, true},
	} {
		core := fmt.Sprint(planOf(c.options, false, visits).Core)
		require.Equal(t, c.want, strings.Contains(core, "permanent-error:w/Produce/out#1"), c)
	}
}
