package explore_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// publisher writes the records "1" and "2" of one key. Its test only starts it.
func publisher(promise explore.Promise, run func(p *fakekafka.Process, publish func(value string) error) error) explore.Scenario {
	promise.Topic = "out"
	return explore.Scenario{
		Options:  []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("out", 1)},
		Promises: []explore.Promise{promise}, MaxFaults: 1,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				return run(p, func(value string) error {
					return p.Step("publish", func() error { return k.Topic("out").Produce(fakekafka.KV("k", value)) })
				})
			})
		},
	}
}

func inTurn(_ *fakekafka.Process, publish func(string) error) error {
	if err := publish("1"); err != nil {
		return err
	}
	return publish("2")
}

func ignoringErrors(_ *fakekafka.Process, publish func(string) error) error {
	_, _ = publish("1"), publish("2")
	return nil
}

func concurrently(_ *fakekafka.Process, publish func(string) error) error {
	var wg sync.WaitGroup
	wg.Go(func() { _ = publish("1") })
	time.Sleep(time.Millisecond)
	wg.Go(func() { _ = publish("2") })
	wg.Wait()
	return nil
}

func TestPromisesThatHold(t *testing.T) {
	explore.Run(t, publisher(explore.Promise{Guarantee: explore.AtLeastOnce}, inTurn))
	explore.Run(t, publisher(explore.Promise{Guarantee: explore.OrderPerKey}, inTurn))
	once := publisher(explore.Promise{Guarantee: explore.ExactlyOnce}, concurrently)
	once.Faults = []explore.Kind{explore.Stall, explore.LoseResponse}
	explore.Run(t, once)
}

func TestPromisesThatBreak(t *testing.T) {
	for want, s := range map[string]explore.Scenario{
		"topic out breaks the promise at-least-once: records are missing:\n  - \"k\"=\"1\"": publisher(
			explore.Promise{Guarantee: explore.AtLeastOnce}, ignoringErrors),
		"topic out breaks the promise exactly-once: there are too many records:\n  - \"k\"=\"1\" (2 times instead of 1)": publisher(
			explore.Promise{Guarantee: explore.ExactlyOnce}, inTurn),
		"topic out breaks the promise order-per-key: records are out of order:\n  - key \"k\": \"k\"=\"2\" came before \"k\"=\"1\"": publisher(
			explore.Promise{Guarantee: explore.OrderPerKey}, concurrently),
	} {
		r := explore.Search(t, s)
		require.Len(t, r.Failures, 1, want)
		require.Equal(t, want, r.Failures[0].Message)
		require.True(t, r.Failures[0].Confirmed)
	}
}

func TestPromiseWaitsForLateOutput(t *testing.T) {
	s := publisher(explore.Promise{Guarantee: explore.AtLeastOnce}, func(p *fakekafka.Process, publish func(string) error) error {
		time.Sleep(time.Duration(p.Incarnation()) * 100 * time.Second)
		return inTurn(p, publish)
	})
	explore.Replay(t, s, "crash-before:job/External/publish#1")
}

func TestExactlyOnceWaitsForALateDuplicate(t *testing.T) {
	s := publisher(explore.Promise{Guarantee: explore.ExactlyOnce}, func(_ *fakekafka.Process, publish func(string) error) error {
		for publish("1") != nil {
			time.Sleep(20 * time.Second)
		}
		return nil
	})
	s.Faults = []explore.Kind{explore.LoseResponse}
	require.Len(t, explore.Search(t, s).Failures, 1)
}

func TestVaryingOutputNamesTheField(t *testing.T) {
	stamped := func(id string) explore.Scenario {
		stamp := 0
		s := publisher(explore.Promise{Guarantee: explore.AtLeastOnce, ID: id}, func(p *fakekafka.Process, publish func(string) error) error {
			return inTurn(p, func(n string) error {
				stamp++
				return publish(fmt.Sprintf(`{"order":{"id":%s},"at":%d}`, n, stamp))
			})
		})
		s.Options, s.Faults = s.Options[1:], []explore.Kind{explore.CrashAfter}
		s.Options = append(s.Options, fakekafka.WaitLimit(time.Minute))
		return s
	}
	text := faketb.Run(t, func(t testing.TB) { explore.Run(t, stamped("")) })
	require.Contains(t, text, `"json:at": 1, then 3`)
	require.Contains(t, text, "set Promise.ID to json:order.id")
	explore.Run(t, stamped("json:order.id"))
}

func TestPromisesThatCannotBeChecked(t *testing.T) {
	tcp := func(p explore.Promise, run func(*fakekafka.Process, func(string) error) error) explore.Scenario {
		s := publisher(p, run)
		s.Options = s.Options[1:]
		return s
	}
	misspelled := tcp(explore.Promise{Guarantee: explore.AtLeastOnce}, inTurn)
	misspelled.Promises[0].Topic = "uot"
	for want, s := range map[string]explore.Scenario{
		"no committed record":  misspelled,
		`guarantee "twice"`:    tcp(explore.Promise{Guarantee: "twice"}, inTurn),
		`record ID "json:"`:    tcp(explore.Promise{Guarantee: explore.AtLeastOnce, ID: "json:"}, inTurn),
		`no header "id"`:       tcp(explore.Promise{Guarantee: explore.AtLeastOnce, ID: "header:id"}, inTurn),
		"key cannot identify":  tcp(explore.Promise{Guarantee: explore.OrderPerKey, ID: "key"}, inTurn),
		"is no order to check": tcp(explore.Promise{Guarantee: explore.OrderPerKey}, func(_ *fakekafka.Process, publish func(string) error) error { return publish("1") }),
	} {
		require.Contains(t, faketb.Run(t, func(t testing.TB) { explore.Run(t, s) }), want)
	}
}

func TestEachRunHasItsOwnDataDir(t *testing.T) {
	dir := t.TempDir()
	seed, err := fakekafka.New(fakekafka.DataDir(dir), fakekafka.Topic("out", 1))
	require.NoError(t, err)
	require.NoError(t, seed.Topic("out").Produce(fakekafka.V("stored")))
	s := publisher(explore.Promise{Guarantee: explore.AtLeastOnce}, ignoringErrors)
	s.Options, s.Parallel = append(s.Options, fakekafka.DataDir(dir)), 2
	require.Contains(t, faketb.Run(t, func(t testing.TB) { explore.Run(t, s) }), "another fakekafka cluster is using it")
	seed.Close()

	copies := t.TempDir()
	t.Setenv("TMPDIR", copies)
	test := s.Test
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		require.Len(t, k.Topic("out").Records(), 1)
		test(t, k)
	}
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1)
	require.Contains(t, r.Failures[0].Message, "records are missing")

	left, err := os.ReadDir(copies)
	require.NoError(t, err)
	require.Empty(t, left)
	require.Len(t, fakekafka.Start(t, fakekafka.DataDir(dir)).Topic("out").Records(), 1)
}

func TestMissingDataDirIsNotCreated(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	s := publisher(explore.Promise{Guarantee: explore.AtLeastOnce}, inTurn)
	s.Options, s.MaxRuns = append(s.Options, fakekafka.DataDir(dir)), 3
	explore.Run(t, s)
	require.NoDirExists(t, dir)
}

func TestHTMLReportIsWritten(t *testing.T) {
	s := publisher(explore.Promise{Guarantee: explore.AtLeastOnce}, ignoringErrors)
	s.HTMLReport, s.MaxFailures = filepath.Join(t.TempDir(), "new", "report.html"), 1
	explore.Search(t, s)
	page, err := os.ReadFile(s.HTMLReport)
	require.NoError(t, err)
	for _, want := range []string{"records are missing", "FAULT", "Rebalance chart", "core:"} {
		require.Contains(t, string(page), want)
	}
}
