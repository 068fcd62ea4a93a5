package fakekafka_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestMisspelledGroupFailsTheTestAtItsEnd(t *testing.T) {
	t.Parallel()
	join := func(k *fk.Cluster, group string) *fk.ScriptedMember {
		return k.Join(group, fk.Member{Topics: []string{"orders"}})
	}
	calls := map[string]func(testing.TB, *fk.Group){
		"Hold(Commit)":      func(_ testing.TB, g *fk.Group) { g.Hold(fk.Commit).Release() },
		"Hold(JoinBarrier)": func(_ testing.TB, g *fk.Group) { g.Hold(fk.JoinBarrier).Release() },
		"AwaitStable(t, 0)": func(tb testing.TB, g *fk.Group) {
			g.AwaitStable(tb, 0)
			require.NoError(tb, g.Stable(tb.Context(), 0)) // the failure names it once
		},
	}
	for name, c := range map[string]struct {
		then  func(testing.TB, *fk.Cluster)
		fails bool
	}{
		"another exists": {func(_ testing.TB, k *fk.Cluster) { join(k, "billing") }, true},
		"the test has closed the cluster": {func(_ testing.TB, k *fk.Cluster) {
			join(k, "billing")
			k.Close()
		}, true},
		"none exists": {func(testing.TB, *fk.Cluster) {}, false},
		"it exists later": {func(_ testing.TB, k *fk.Cluster) {
			join(k, "billing")
			join(k, "biling")
		}, false},
		"it was deleted": {func(tb testing.TB, k *fk.Cluster) {
			join(k, "billing")
			m := join(k, "biling")
			k.Group("biling").AwaitStable(tb, 1)
			k.Group("billing").AwaitStable(tb, 1)
			m.Leave()
			dialRaw(tb, k, "admin").Do(&kmsg.DeleteGroupsRequest{Groups: []string{"biling"}})
			require.Len(tb, k.Groups(), 1)
		}, false},
		"a client has asked for it": {func(tb testing.TB, k *fk.Cluster) {
			join(k, "billing")
			dialRaw(tb, k, "app").Do(findGroup("biling"))
		}, false},
	} {
		for call, run := range calls {
			t.Run(name+"/"+call, func(t *testing.T) {
				tb := faketb.New(t)
				k := fk.Start(tb, fk.Topic("orders", 1), fk.InMemoryNetwork())
				run(tb, k.Group("biling"))
				c.then(t, k)
				if errors := tb.End(); c.fails {
					require.Regexp(t, `^[^\n]*$`, errors)
					require.Contains(t, errors, fmt.Sprintf(`Group("biling").%s names a group that has never existed`, call))
					require.Contains(t, errors, `the groups are ["billing"]; correct the name`)
				} else {
					require.Empty(t, errors)
				}
			})
		}
	}
}

func TestMisspelledGroupConcernsOnlyItsScope(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.InMemoryNetwork())
	k.Join("shared", fk.Member{Topics: []string{"orders"}})
	k.Scope(t).Join("billing", fk.Member{Topics: []string{"orders"}})
	endOf := func(then func(testing.TB, *fk.Cluster)) string {
		return faketb.Run(t, func(tb testing.TB) {
			scope := k.Scope(tb)
			scope.Group("shared").AwaitStable(tb, 0)
			then(tb, scope)
		})
	}
	require.Empty(t, endOf(func(testing.TB, *fk.Cluster) {}))
	require.Contains(t, endOf(func(_ testing.TB, scope *fk.Cluster) {
		scope.Join("billing", fk.Member{Topics: []string{"orders"}})
	}), `the groups are ["scope3-billing"]`)
	require.Contains(t, endOf(func(tb testing.TB, scope *fk.Cluster) {
		dialRaw(tb, scope, scope.Name("app")).Do(findGroup("shared"))
	}), `the groups are ["shared"]`, "its client has omitted the prefix")
}

func TestMisspelledGroupIsFoundAfterManyCorrectOnes(t *testing.T) {
	t.Parallel()
	require.Contains(t, faketb.Run(t, func(tb testing.TB) {
		k := fk.Start(tb, fk.InMemoryNetwork())
		for i := range 150 {
			id := fmt.Sprint("g", i)
			k.Group(id).AwaitStable(tb, 0)
			k.Join(id, fk.Member{Topics: []string{"orders"}})
		}
		k.Group("biling").AwaitStable(tb, 0)
	}), `Group("biling")`)
}
