//go:build !race

// The race detector would make this replay too slow for CI, whose readme step runs it.

package main

import (
	"context"
	"encoding/json"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

const differencesFile = "../default-timings.txt"

// TestScenariosAtDefaultTimings replays every scenario with the shortcuts on, as users run the
// broker. The differences from Kafka's responses must be exactly those in differencesFile.
func TestScenariosAtDefaultTimings(t *testing.T) {
	text, err := os.ReadFile(differencesFile)
	require.NoError(t, err)
	listed, err := parseDifferences(string(text))
	require.NoError(t, err, differencesFile)

	golden, today := os.DirFS("../golden"), time.Now()
	require.NoError(t, fs.WalkDir(golden, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".json" {
			return err
		}
		name := strings.TrimSuffix(path, ".json")
		want := listed[name]
		delete(listed, name)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			raw, err := fs.ReadFile(golden, path)
			require.NoError(t, err)
			synctest.Test(t, func(t *testing.T) {
				// The scenarios' fixed timestamps must be in the past.
				time.Sleep(time.Until(today.AddDate(0, 0, 1).Truncate(time.Hour)))
				got := replayAtDefaultTimings(t, raw)
				assert.Equal(t, strings.Join(want, "\n"), strings.Join(got, "\n"),
					"%s lists the expected differences from Kafka; the actual ones occurred", differencesFile)
			})
		})
		return nil
	}))
	assert.Empty(t, listed, "%s lists scenarios that do not exist", differencesFile)
}

// kafkaHeartbeatInterval matches only Kafka's default, so a configured interval is still compared.
var kafkaHeartbeatInterval = regexp.MustCompile(`("HeartbeatIntervalMillis": )5000\b`)

// replayAtDefaultTimings returns the differences from the recording, as differencesFile lists
// them. A response may come earlier than Kafka's did, but not later.
func replayAtDefaultTimings(t *testing.T, raw []byte) []string {
	sc := new(Scenario)
	require.NoError(t, json.Unmarshal(raw, sc))
	r := startAtDefaultTimings(t, sc)
	defer r.close()
	require.NoError(t, r.start(raw, "0123abcd"))
	if len(sc.Needs) == 0 {
		// The scenario was recorded beside others, which had created the internal topics.
		require.NoError(t, r.ready("setup"))
		require.NoError(t, r.readyTxn("setup"))
	}

	described := make([]string, len(sc.Steps))
	for i, s := range sc.Steps {
		s.Expect = kafkaHeartbeatInterval.ReplaceAll(s.Expect, []byte(`$1"$$any"`))
		if len(s.ElapsedMs) == 2 {
			s.ElapsedMs[0] = 0
		}
		// As on a real clock, each step starts later than the last, and after the broker's work.
		time.Sleep(time.Millisecond)
		r.lastGot = nil
		if err := r.step(s); err != nil {
			described[i] = r.describe(s, err)
		}
	}
	return numberSteps(described)
}

// startAtDefaultTimings starts a broker for the scenario and returns a runner for it. It does not
// use fakekafka.Start, which turns off the cap on empty fetches in a bubble.
func startAtDefaultTimings(t *testing.T, sc *Scenario) *runner {
	const addr = "127.0.0.1:9092"
	network := memnet.New()
	o := broker.Options{
		Network: network, Listen: addr, Seed: 1,
		Bug: func(text string) { t.Error(text) },
		Config: map[string]string{
			"offsets.topic.num.partitions":         "4",
			"transaction.state.log.num.partitions": "4",
		},
	}
	o.UseDefaultFetchCap()
	for name, value := range sc.Needs {
		value, _, _ = strings.Cut(value, " (") // a remark may follow the value
		switch {
		case name == "brokers" && value == "2":
			o.Brokers, o.Racks = 2, []string{"r1", "r2"}
		case name == "brokers", value == "":
		case value == "0" && skippedWait.MatchString(name):
		default:
			o.Config[name] = value
		}
	}
	cluster, err := broker.New(o)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, cluster.Close()) })

	return &runner{
		bootstrap: addr, sc: sc, log: func(string, ...any) {},
		dialContext: func(ctx context.Context, _, addr string) (net.Conn, error) {
			return network.DialContext(ctx, addr)
		},
	}
}

// skippedWait matches the configs of waits that a shortcut removes. Most recordings set them to 0.
// The replay leaves them unset, because setting one turns its shortcut off.
var skippedWait = regexp.MustCompile(`\.(assignment\.interval|initial\.rebalance\.delay)\.ms$`)
