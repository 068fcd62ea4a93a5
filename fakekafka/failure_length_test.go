package fakekafka_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestFailuresOfALargeGroupAreBounded(t *testing.T) {
	t.Parallel()
	const partitions = 5000
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g, wrong := k.Group("g"), fk.Assignment{}
		for p := range int32(partitions) {
			k.Topic("orders").Produce(fk.V("a").On(p))
			wrong[fmt.Sprint("nobody-", p)] = map[string][]int32{fmt.Sprint("topic-", p): {p}}
		}
		for i := range 3 {
			k.Join("g", fk.Member{Topics: []string{"orders"}, Assignors: []string{"roundrobin"}})
			g.AwaitStable(t, i+1)
		}
		for want, check := range map[string]func(testing.TB){
			"to leave a member that stayed":  g.RequireSticky,
			"every partition to be fetched":  g.AwaitFetching,
			"stable groups and a lag of 0":   k.AwaitIdle,
			"no more records":                k.Topic("orders").RequireNoMore,
			"got: a lag of 5000":             func(tb testing.TB) { g.RequireLag(tb, 0) },
			"a stable group of 4 members":    func(tb testing.TB) { g.AwaitStable(tb, 4) },
			"no committed offset":            func(tb testing.TB) { g.RequireCommitted(tb, "orders", 0, 1) },
			"more that differ":               func(tb testing.TB) { g.RequireAssignment(tb, wrong) },
			"wanted orders-0 owned by xxxxx": func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, strings.Repeat("x", 1<<20)) },
		} {
			message := faketb.FatalMessage(t, check)
			require.Contains(t, message, want)
			require.Less(t, len(message), 32<<10, want)
		}
	}, fk.Topic("orders", partitions), fk.WaitLimit(time.Second))
}
