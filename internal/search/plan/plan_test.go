package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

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
	require.Equal(t, "[crash-after:w/OffsetCommit#2 crash-after:w/Produce#1 stall:w/Produce#1 "+
		"permanent-error:w/Produce#1 rejected-write:w/Produce#1 outage:w/Produce#1]", fmt.Sprint(p.Core[:6]))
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

func TestDefaultFaultsIncludeAPermanentError(t *testing.T) {
	visits := relayVisits()
	visits[4].Resource = "out"
	for _, c := range []struct {
		options Options
		want    bool
	}{
		{Options{}, true},
		{Options{Promised: []string{"out"}}, true},
		{Options{Promised: []string{"other"}}, true},
		{Options{Promised: []string{"out"}, Faults: append(schedule.Defaults(), schedule.SecondInstance)}, true},
		{Options{Promised: []string{"out"}, Faults: slices.DeleteFunc(schedule.Defaults(), func(k schedule.Kind) bool { return k == schedule.AddBroker })}, true},
		{Options{Promised: []string{"out"}, Faults: []schedule.Kind{schedule.Outage}}, false},
		{Options{Faults: []schedule.Kind{schedule.PermanentError}}, true},
	} {
		core := fmt.Sprint(planOf(c.options, false, visits).Core)
		require.Equal(t, c.want, strings.Contains(core, "permanent-error:w/Produce/out#1"), c)
	}
}

// withParts returns a Produce with several partitions for each of these occurrences, up to the last.
func withParts(occurrences ...int) (visits []schedule.Visit) {
	for n := 1; n <= slices.Max(occurrences); n++ {
		v := schedule.Visit{Step: schedule.Step{Process: "w", API: fakekafka.Produce, Resource: "audit", Occurrence: n}}
		if out := v.Step; slices.Contains(occurrences, n) {
			out.Resource = "out"
			v.Parts = []schedule.Step{v.Step, out}
		}
		visits = append(visits, v)
	}
	return visits
}

func only(k schedule.Kind, tier []schedule.Schedule) string {
	return fmt.Sprint(slices.DeleteFunc(slices.Clone(tier), func(s schedule.Schedule) bool { return !s.HasKind(k) }))
}

func TestRejectedPartitionHasTheLimitsOfARejectedWrite(t *testing.T) {
	const out, none = "[rejected-partition:w/Produce/out#1]", "[]"
	const both = "[rejected-partition:w/Produce/audit#1 rejected-partition:w/Produce/out#1]"
	promised := []string{"audit", "out"}
	without := func(k schedule.Kind) func(schedule.Fault) bool {
		return func(f schedule.Fault) bool { return f.Kind != k }
	}
	listed := []schedule.Kind{schedule.RejectedPartition}
	for name, c := range map[string]struct {
		options Options
		want    string
	}{
		"no promise":                {Options{}, both},
		"a promise":                 {Options{Promised: promised, Complete: promised}, both},
		"only the order of one":     {Options{Promised: promised[:1]}, out},
		"another list":              {Options{Complete: promised, Faults: []schedule.Kind{schedule.RejectedWrite}}, none},
		"no permanent errors":       {Options{Complete: promised, Filter: without(schedule.PermanentError)}, none},
		"no rejected writes":        {Options{Complete: promised, Filter: without(schedule.RejectedWrite)}, none},
		"no rejected partitions":    {Options{Complete: promised, Filter: without(schedule.RejectedPartition)}, none},
		"listed, despite a filter":  {Options{Faults: listed, Filter: without(schedule.PermanentError)}, both},
		"only the second, filtered": {Options{Complete: promised, Filter: func(f schedule.Fault) bool { return f.Step.Occurrence == 2 }}, "[rejected-partition:w/Produce/audit#2 rejected-partition:w/Produce/out#2]"},
	} {
		require.Equal(t, c.want, only(schedule.RejectedPartition, planOf(c.options, false, withParts(2)).Core), name)
	}
}

func TestRejectedPartitionIsPlannedOnceForEachRequestWithSeveral(t *testing.T) {
	p := planOf(Options{Filter: func(f schedule.Fault) bool { return f.Step.Resource == "out" }}, false, withParts(2, 3, 6))
	require.Equal(t, "[rejected-partition:w/Produce/out#1]", only(schedule.RejectedPartition, p.Core))
	require.Equal(t, "[rejected-partition:w/Produce/out#3 rejected-partition:w/Produce/out#4]", only(schedule.RejectedPartition, p.Repeats))
}

func TestCoreRestartsOnlyAProducerInOneGap(t *testing.T) {
	producer := withParts(4)
	var base Baseline
	for i, length := range []time.Duration{time.Second, 100 * time.Millisecond, time.Second, time.Second} {
		base.Gaps = append(base.Gaps, Gap{producer[i].Step, length})
	}
	occurrences := func(o Options, visits []schedule.Visit) string {
		o.Seed = DefaultSeed
		p := o.Singles(visits, &base)
		return strings.ReplaceAll(only(schedule.RestartBefore, p.Core)+only(schedule.RestartBefore, p.Repeats), "restart-before:w/Produce/audit", "")
	}
	restart := []schedule.Kind{schedule.Restart}
	require.Equal(t, "[#2][#1 #3 #4]", occurrences(Options{Faults: restart, Bubble: true}, producer))
	require.Equal(t, "[#3][#1 #4]", occurrences(Options{Faults: restart}, producer), "real time cannot hit a short gap")
	require.Equal(t, "[][#1 #3 #4]", occurrences(Options{Faults: restart}, append(relayVisits(), producer...)))
	require.Equal(t, "[][]", occurrences(Options{Faults: []schedule.Kind{schedule.Delay}}, producer))
	require.Equal(t, "[][]", occurrences(Options{Faults: restart, Filter: func(f schedule.Fault) bool { return f.Kind != schedule.Restart }}, producer))
}

func TestUnreadablePartitionIsPlannedForAFunctionOnlyIfListed(t *testing.T) {
	visits := relayVisits()
	for n := 2; n <= 3; n++ {
		visits = append(visits, schedule.Visit{Step: schedule.Step{Process: "w", API: fakekafka.Fetch, Occurrence: n}})
	}
	promised := []string{""}
	require.NotContains(t, fmt.Sprint(planOf(Options{Promised: promised, Complete: promised}, true, visits)), schedule.UnreadablePartition)

	p := planOf(Options{Faults: append(schedule.Defaults(), schedule.UnreadablePartition)}, false, visits)
	require.Equal(t, "[unreadable-partition:w/Fetch#1 unreadable-partition:w/Fetch#2]", only(schedule.UnreadablePartition, p.Core))
	require.Equal(t, "[unreadable-partition:w/Fetch#3]", only(schedule.UnreadablePartition, p.Repeats))
}

func TestDefaultFaultsImplyAnUnreadablePartitionForAChild(t *testing.T) {
	visits := relayVisits() // of a function
	for n := 1; n <= 3; n++ {
		visits = append(visits, schedule.Visit{Step: schedule.Step{Process: "child", API: fakekafka.Fetch, Occurrence: n}, Child: true})
	}
	p := planOf(Options{}, false, visits)
	require.NotContains(t, fmt.Sprint(p.Core), schedule.UnreadablePartition, "a budget for the rest of the core must stay sufficient")
	require.Equal(t, "[unreadable-partition:child/Fetch#1 unreadable-partition:child/Fetch#2]", fmt.Sprint(p.Optional))
	require.Equal(t, "[unreadable-partition:child/Fetch#3]", only(schedule.UnreadablePartition, p.Repeats))
	require.Contains(t, fmt.Sprint(p.WithLateInput()), "unreadable-partition:child/Fetch#1,late-input")

	withoutIt := func(f schedule.Fault) bool { return f.Kind != schedule.UnreadablePartition }
	for _, o := range []Options{{Filter: withoutIt}, {Faults: []schedule.Kind{schedule.CrashAfter}}} {
		require.NotContains(t, fmt.Sprint(planOf(o, false, visits)), schedule.UnreadablePartition)
	}
}

func TestDefaultFaultsImplyHTTPError(t *testing.T) {
	call := func(name string, http bool) schedule.Visit {
		return schedule.Visit{Step: schedule.Step{Process: "w", API: fakekafka.External, Resource: name, Occurrence: 1}, HTTP: http}
	}
	visits := append(relayVisits(), call("db", false), call("api", true))
	require.Equal(t, "[http-error:w/External/api#1]", fmt.Sprint(planOf(Options{}, false, visits).Optional))
	withoutIt := func(f schedule.Fault) bool { return f.Kind != schedule.HTTPError }
	require.Empty(t, planOf(Options{Filter: withoutIt}, false, visits).Optional)
	require.Empty(t, planOf(Options{Faults: []schedule.Kind{schedule.Stall}}, false, visits).Optional)
}
