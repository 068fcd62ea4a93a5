//go:build long && unix

package search

import (
	"context"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// reactionVariable turns the test binary into a relay with that reaction.
const reactionVariable = "SEARCH_TEST_REACTION"

func TestMain(m *testing.M) {
	onError := reaction(os.Getenv(reactionVariable))
	if onError == "" {
		m.Run()
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := relayAt(ctx, strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","), onError); err != nil {
		log.Fatal(err)
	}
}

func relayAt(ctx context.Context, brokers []string, onError reaction) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.DisableAutoCommit(),
		kgo.FetchMaxWait(50*time.Millisecond), kgo.MetadataMinAge(10*time.Millisecond))
	if err != nil {
		return err
	}
	defer cl.Close()
	return pollLoop(ctx, onError, pollOf(ctx, cl), func(records []*kgo.Record) error {
		ctx := context.WithoutCancel(ctx)
		for _, r := range records {
			if err := cl.ProduceSync(ctx, &kgo.Record{Topic: "out", Value: r.Value}).FirstErr(); err != nil {
				return err
			}
		}
		return cl.CommitRecords(ctx, records...)
	})
}

// withDefaultFaults has a filter only to save the time of the other faults.
func withDefaultFaults(start func(*fakekafka.Cluster)) explore.Scenario {
	return explore.Scenario{
		Options:  []fakekafka.Option{fakekafka.Topic("in", 2), fakekafka.Topic("out", 1), fakekafka.WaitLimit(20 * time.Second)},
		Promises: []explore.Promise{{Topic: "out", Guarantee: explore.AtLeastOnce}},
		Filter:   func(f explore.Fault) bool { return f.Kind == explore.UnreadablePartition },
		CoreOnly: true, MaxFailures: 1,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			in := k.Topic("in")
			in.Produce(fakekafka.V("a0").On(0), fakekafka.V("a1").On(1))
			start(k)
			k.Group("g").AwaitFetching(t)
			in.Produce(fakekafka.V("b0").On(0), fakekafka.V("b1").On(1))
			k.Topic("out").AwaitRecords(t, fakekafka.AtLeastOnce(fakekafka.V("a1"))) // the first fetch may have had both waves
			in.Produce(fakekafka.V("c0").On(0), fakekafka.V("c1").On(1))
		},
	}
}

func TestDefaultFaultsFindADiscardedPollOfAChild(t *testing.T) {
	t.Parallel()
	child := func(onError reaction) explore.Scenario {
		return withDefaultFaults(func(k *fakekafka.Cluster) {
			k.Exec("worker", func(*fakekafka.Process) *exec.Cmd {
				cmd := exec.Command(os.Args[0])
				cmd.Env = append(os.Environ(), reactionVariable+"="+string(onError))
				return cmd
			})
		})
	}
	t.Run(string(discardsRecords), func(t *testing.T) {
		t.Parallel()
		r := explore.Search(t, child(discardsRecords))
		require.Len(t, r.Failures, 1, r)
		require.Contains(t, r.Failures[0].Schedule.String(), "unreadable-partition:worker/Fetch/in#")
	})
	for _, correct := range []reaction{handlesRecords, returnsError} {
		t.Run(string(correct), func(t *testing.T) {
			t.Parallel()
			r := explore.Search(t, child(correct))
			require.Empty(t, r.Failures, r)
			require.NotZero(t, r.Passed, r)
		})
	}
	t.Run("function", func(t *testing.T) {
		t.Parallel()
		r := explore.Search(t, withDefaultFaults(func(k *fakekafka.Cluster) {
			k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error { return relayAt(ctx, p.Addrs(), discardsRecords) })
		}))
		require.Zero(t, r.Passed+r.Failed, r)
	})
}
