//go:build long

package main

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// TestScenariosAtKafkaTimings replays every scenario with the shortcuts off. The differences from
// Kafka's responses must be exactly those in differences.txt.
func TestScenariosAtKafkaTimings(t *testing.T) { replayInBubbles(t, false) }

// TestScenariosAtDefaultTimings replays every scenario with the shortcuts on, as users run the
// broker. The differences in default-timings.txt must occur as well.
func TestScenariosAtDefaultTimings(t *testing.T) {
	long.Only(t)
	replayInBubbles(t, true)
}

func replayInBubbles(t *testing.T, defaultTimings bool) {
	known, err := readDifferences("..", defaultTimings, false)
	require.NoError(t, err)
	scenarios, err := goldenScenarios()
	require.NoError(t, err)
	tomorrow := time.Now().AddDate(0, 0, 1).Truncate(time.Hour)
	for _, sc := range scenarios {
		t.Run(sc.id, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(tomorrow)) // the scenarios' fixed timestamps must be in the past
				if err := startInMemory(t, sc, defaultTimings).replay(known); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// startInMemory starts a broker for the scenario and returns a runner for it. It does not use
// fakekafka.Start, which turns off the cap on empty fetches in a bubble.
func startInMemory(t *testing.T, sc *Scenario, defaultTimings bool) *runner {
	const addr = "127.0.0.1:9092"
	network := memnet.New()
	o := broker.Options{
		Network: network, Listen: addr, Seed: 1, KafkaTimings: !defaultTimings,
		Bug: func(text string) { t.Error(text) },
	}
	o.Racks, o.Config = sc.cluster(defaultTimings)
	o.Brokers = len(o.Racks)
	if sc.Release != "" {
		var err error
		o.Release, err = release.Find(sc.Release)
		require.NoError(t, err)
	}
	if defaultTimings {
		o.UseDefaultFetchCap()
	}
	cluster, err := broker.New(o)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, cluster.Close()) })

	return &runner{
		sc: sc, bootstrap: addr, runID: fixedRunID, defaultTimings: defaultTimings,
		dialContext: func(ctx context.Context, _, addr string) (net.Conn, error) {
			return network.DialContext(ctx, addr)
		},
	}
}
