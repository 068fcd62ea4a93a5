//go:build long

package search

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// groupChecks returns a use of each check, wait and getter of a group. They hold for a lone worker that
// has begun to save the records of two partitions, which have one each.
func groupChecks(t testing.TB, g *fakekafka.Group) map[string]func() {
	both := map[string][]int32{"in": {0, 1}}
	alone := fakekafka.Assignment{"worker": both}
	caughtUp := func() *fakekafka.Group {
		g.AwaitLag(t, 0)
		return g
	}
	eachPartition := func(check func(int32)) func() { return func() { check(0); check(1) } }
	return map[string]func(){
		"State":       func() { require.Equal(t, "Stable", g.State().State); require.Len(t, g.State().Members, 1) },
		"Stable":      func() { require.NoError(t, g.Stable(t.Context(), 1)) },
		"AwaitStable": func() { g.AwaitStable(t, 1) },
		"History":     func() { require.NotEmpty(t, g.History()) },
		"Timeline":    func() { require.Contains(t, g.Timeline(), "worker") },
		"Member": func() {
			m, err := g.Member("worker").State()
			require.NoError(t, err)
			require.Equal(t, both, m.Owned)
		},

		"Assignment":        func() { require.Equal(t, alone, g.Assignment()) },
		"Assigned":          func() { require.NoError(t, g.Assigned(t.Context(), alone)) },
		"AwaitAssignment":   func() { g.AwaitAssignment(t, alone) },
		"RequireAssignment": func() { g.RequireAssignment(t, alone) },
		"Owned":             eachPartition(func(p int32) { require.NoError(t, g.Owned(t.Context(), "in", p, "worker")) }),
		"AwaitOwner":        eachPartition(func(p int32) { g.AwaitOwner(t, "in", p, "worker") }),
		"RequireOwner":      eachPartition(func(p int32) { g.RequireOwner(t, "in", p, "worker") }),
		"Owner": eachPartition(func(p int32) {
			owner, _ := g.Owner("in", p)
			require.Equal(t, "worker", owner)
		}),

		"Balanced":             func() { require.NoError(t, g.Balanced(t.Context())) },
		"AwaitBalanced":        func() { g.AwaitBalanced(t, "in") },
		"RequireBalanced":      func() { g.RequireBalanced(t) },
		"RequireSticky":        func() { g.RequireSticky(t) },
		"Moved":                func() { require.Empty(t, g.Moved()) },
		"DoubleOwners":         func() { require.Empty(t, g.DoubleOwners()) },
		"RequireNoDoubleOwner": func() { g.RequireNoDoubleOwner(t) },
		"Interruptions": func() {
			for _, i := range g.Interruptions() {
				require.NotContains(t, i.String(), "explore")
			}
		},

		"Fetching":              func() { require.NoError(t, g.Fetching(t.Context())) },
		"AwaitFetching":         func() { g.AwaitFetching(t) },
		"Skipped":               func() { require.Empty(t, caughtUp().Skipped()) },
		"RequireNothingSkipped": func() { g.RequireNothingSkipped(t) },
		"UnsafeCommits":         func() { require.Empty(t, caughtUp().UnsafeCommits()) },
		"RequireSafeCommits":    func() { caughtUp().RequireSafeCommits(t) },
		"RequireHandled":        func() { caughtUp().RequireHandled(t) },
		"RequireHandledOnce":    func() { caughtUp().RequireHandledOnce(t) },
		"RequireLeft":           func() { t.Cleanup(func() { g.RequireLeft(t, "worker") }) },

		"Lag":              func() { require.Zero(t, caughtUp().Lag()) },
		"LagByPartition":   func() { require.Len(t, g.LagByPartition(), 2) },
		"LagAtMost":        func() { require.NoError(t, g.LagAtMost(t.Context(), 0)) },
		"AwaitLag":         func() { g.AwaitLag(t, 0) },
		"RequireLag":       func() { caughtUp().RequireLag(t, 0) },
		"CommittedAt":      eachPartition(func(p int32) { require.NoError(t, g.CommittedAt(t.Context(), "in", p, 1)) }),
		"AwaitCommitted":   eachPartition(func(p int32) { g.AwaitCommitted(t, "in", p, 1) }),
		"RequireCommitted": eachPartition(func(p int32) { caughtUp().RequireCommitted(t, "in", p, 1) }),
		"Committed": eachPartition(func(p int32) {
			offset, _ := caughtUp().Committed("in", p)
			require.EqualValues(t, 1, offset)
		}),
	}
}

// The methods of Group that need no row in groupChecks.
const (
	notChecks = `ID Only Coordinator Admit ExpectMembers Hold LeaveTogether Lockstep MarkHandled MoveCoordinator
		Rebalance ReloadCoordinator SetCommitted SetConfig`
	// No guest joins a share group.
	shareChecks = `Delivery DeliveredAs AwaitAcquired AwaitAcknowledged RequireAcknowledged AwaitArchived RequireArchived
		DeliveryCountAtLeast AwaitDeliveryCount RequireDeliveryCount ArchivedRecords RequireNothingArchived`
)

// Each check begins while a guest has a partition, because the test polls and makes no Await call.
func TestEveryCheckOfGroupToleratesGuests(t *testing.T) {
	t.Parallel()
	checks := slices.Sorted(maps.Keys(groupChecks(t, nil)))
	var methods []string
	for m := range reflect.TypeFor[*fakekafka.Group]().Methods() {
		methods = append(methods, m.Name)
	}
	require.ElementsMatch(t, methods, slices.Concat(checks, strings.Fields(notChecks), strings.Fields(shareChecks)),
		"add each new check to groupChecks")

	for client, newWorker := range map[string]func(*saver) worker{
		"cooperative": franzSaver(false),
		"two owners":  kafkaGoSaver(sharing{}),
	} {
		for _, name := range checks {
			t.Run(client+"/"+name, func(t *testing.T) {
				s := saving(2, nil)
				s.Test = func(t testing.TB, k *fakekafka.Cluster) {
					db, g := new(saver), k.Group("g")
					k.Topic("in").Produce(fakekafka.V("0").On(0), fakekafka.V("1").On(1))
					g.MarkHandled("in", 0, 0)
					g.MarkHandled("in", 1, 0)
					defer k.Go("worker", newWorker(db)).Stop()
					require.Eventually(t, func() bool { return db.saved[0].Load() || db.saved[1].Load() }, time.Minute, 10*time.Millisecond)
					groupChecks(t, g)[name]()
				}
				explore.Replay(t, s, takeAtFirstSave)
			})
		}
	}
}
