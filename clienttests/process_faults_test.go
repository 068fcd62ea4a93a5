package clienttests

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// consuming commits two records one by one. inspect sees the cluster at the end of each run.
func consuming(inspect func(*fakekafka.Cluster), opts ...kgo.Opt) explore.Scenario {
	return explore.Scenario{
		// The limit is below the session timeout: no run may have to wait for one.
		Options: []fakekafka.Option{fakekafka.Topic("in", 1), fakekafka.Brokers(2), fakekafka.InMemoryNetwork(), fakekafka.WaitLimit(30 * time.Second)},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic("in").Produce(fakekafka.V("1"), fakekafka.V("2"))
			k.Go("w", func(ctx context.Context, p *fakekafka.Process) error {
				cl, err := connect(p, append(opts, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.DisableAutoCommit())...)
				if err != nil {
					return err
				}
				defer cl.Close()
				for err == nil {
					fetches := cl.PollRecords(ctx, 1)
					if err = fetches.Err(); err == nil {
						err = cl.CommitRecords(ctx, fetches.Records()...)
					}
				}
				return err
			})
			k.Group("g").AwaitLag(t, 0)
			inspect(k)
		},
	}
}

func TestEachFaultReachesTheCluster(t *testing.T) {
	for schedule, trace := range map[string]string{
		"crash-after:w/OffsetCommit/g#1":         "crashed",
		"retriable-error:w/OffsetCommit/g#1":     "COORDINATOR_LOAD_IN_PROGRESS",
		"lose-response:w/OffsetCommit/g#1":       "3 commits",
		"drop-connection:w/OffsetCommit/g#1":     "3 commits",
		"evict:w/OffsetCommit/g#1":               "UNKNOWN_MEMBER_ID",
		"zombie:w/OffsetCommit/g#1":              "UNKNOWN_MEMBER_ID",
		"rebalance:w/OffsetCommit/g#1":           "by the test",
		"move-leader:w/Fetch/in#1":               "in-0 is led by broker 2",
		"move-coordinator:w/OffsetCommit/g#1":    "unloaded",
		"restart-broker:w/OffsetCommit/g#1":      "broker started",
		"evict-fetch-session:w/OffsetCommit/g#1": "fetch session gone",
	} {
		t.Run(schedule, func(t *testing.T) {
			var runs []string
			explore.Replay(t, consuming(func(k *fakekafka.Cluster) {
				runs = append(runs, fmt.Sprintf("%d commits\n%s", k.Requests(fakekafka.OffsetCommit).Count(), k.Timeline()))
			}), schedule)
			require.NotContains(t, runs[0], trace)
			require.Contains(t, runs[len(runs)-1], trace)
		})
	}
}

func TestFailedFetchIsRepeated(t *testing.T) {
	// Replay fails unless the second fetch with records occurs.
	for _, kind := range []string{"retriable-error", "lose-response"} {
		explore.Replay(t, consuming(func(*fakekafka.Cluster) {}), kind+":w/Fetch/in#1,delay:w/Fetch/in#2")
	}
}

func TestNoFaultLeavesASessionTimeout(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, opts := range map[string][]kgo.Opt{
		"classic": nil, "static": {kgo.InstanceID("one")},
		// In franz-go 1.22.5, Close dials a broker's old address until the retry timeout.
		"consumer": {kgo.ServerSideBalancer(), kgo.RetryTimeout(10 * time.Second)},
	} {
		t.Run(name, func(t *testing.T) {
			s := consuming(func(*fakekafka.Cluster) {}, opts...)
			s.MaxFaults = 1
			explore.Run(t, s)
		})
	}
}
