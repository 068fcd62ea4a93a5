// Package rebalances compares what the eager, cooperative and KIP-848 protocols interrupt when a
// member joins, and during a rolling restart. docs/rebalances.md explains the results.
package rebalances

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

const (
	workers, partitions = 9, 90

	revokeTime = 2 * time.Second        // of the slow worker
	heartbeat  = 100 * time.Millisecond // equals fakekafka's interval for KIP-848
)

// Nine workers share 90 partitions, and one of them is slow to revoke. The test prints how many
// partitions stop when a tenth worker joins, and how many of those wait for the slow worker.
func TestATenthWorkerJoins(t *testing.T) {
	table := "| Strategy | Partitions stopped | For over 1 s |\n|---|---|---|\n"
	for _, c := range []struct {
		strategy                string
		balancer                kgo.Opt
		sticky                  bool
		rounds, stopped, waited int
	}{
		// Every partition stops. The slow worker owns its ten until it has revoked them.
		{strategy: "`range` (eager)", balancer: kgo.Balancers(kgo.RangeBalancer()),
			rounds: 1, stopped: 90, waited: 80},
		// Each worker revokes one partition. The round that assigns them waits for the slow worker.
		{strategy: "`cooperative-sticky`", balancer: kgo.Balancers(kgo.CooperativeStickyBalancer()),
			sticky: true, rounds: 2, stopped: 9, waited: 8},
		// Each partition moves as soon as its owner has revoked it.
		{strategy: "`uniform` (KIP-848)", balancer: kgo.ServerSideBalancer(),
			sticky: true, rounds: 1, stopped: 9, waited: 0},
	} {
		// In a bubble, the machine's load cannot lengthen an interruption.
		fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			stopped, rounds := addTenthWorker(t, k, c.balancer)
			waited, lost, gained := 0, map[string]int{}, map[string]int{}
			for _, i := range stopped {
				lost[i.From]++
				gained[i.To]++
				if i.Duration() > time.Second {
					waited++
				}
			}
			table += fmt.Sprintf("| %s | %d | %d |\n", c.strategy, len(stopped), waited)

			require.Equal(t, c.rounds, rounds, "rounds of %s", c.strategy)
			require.Len(t, stopped, c.stopped, c.strategy)
			require.Equal(t, c.waited, waited, "long interruptions of %s", c.strategy)
			require.Len(t, lost, workers, "workers that revoke under %s", c.strategy)
			if c.sticky {
				require.Equal(t, map[string]int{"worker-10": 9}, gained, c.strategy)
			}
		}, fakekafka.Topic("orders", partitions))
	}
	t.Log("\n" + table)

	page, err := os.ReadFile(testcache.Input("../../docs/rebalances.md"))
	require.NoError(t, err)
	if !strings.Contains(string(page), "\n\n"+table+"\n") {
		t.Error("docs/rebalances.md does not show this table")
	}
}

// addTenthWorker starts nine workers and then a tenth. It returns the interruptions that the tenth
// causes, and the number of generations or epochs that the group needs.
func addTenthWorker(t *testing.T, k *fakekafka.Cluster, balancer kgo.Opt) ([]fakekafka.Interruption, int) {
	g := k.Group("billing")
	g.Lockstep()
	startWorker(t, k, "worker-1", balancer, kgo.OnPartitionsRevoked(revokeSlowly))
	for i := 2; i <= workers; i++ {
		startWorker(t, k, fmt.Sprint("worker-", i), balancer)
	}
	g.AwaitStable(t, workers)
	g.AwaitFetching(t)
	require.Empty(t, g.Interruptions(), "before the tenth worker starts")
	before := g.State().Epoch

	startWorker(t, k, "worker-10", balancer)
	g.AwaitStable(t, workers+1)
	g.RequireBalanced(t)
	g.RequireNoDoubleOwner(t)
	return g.Interruptions(), int(g.State().Epoch - before)
}

func revokeSlowly(_ context.Context, _ *kgo.Client, revoked map[string][]int32) {
	if len(revoked) > 0 { // franz-go also calls it with no partitions
		time.Sleep(revokeTime)
	}
}

// startWorker runs a worker until the end of the test.
func startWorker(t *testing.T, k *fakekafka.Cluster, name string, opts ...kgo.Opt) {
	group := append(kgotest.Opts(k, name),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.HeartbeatInterval(heartbeat))
	t.Cleanup(poll(t, append(group, opts...)...))
}
