package explore_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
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

// biller turns each order in "in" into an invoice in "out". If the call for a rate fails, it calls
// failed instead, which can park records in "dlq". The third order is never valid.
func biller(promise explore.Promise, failed func(order fakekafka.Record, park func(fakekafka.Record))) explore.Scenario {
	promise.Topic = "out"
	return explore.Scenario{
		Options:  []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 1), fakekafka.Topic("out", 1), fakekafka.Topic("dlq", 1)},
		Promises: []explore.Promise{promise}, MaxFaults: 1, Faults: []explore.Kind{explore.DropConnection},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic("in").Produce(fakekafka.KV("k", `{"id":1}`), fakekafka.KV("k", `{"id":2}`), fakekafka.KV("k", "invalid"))
			park := func(r fakekafka.Record) { k.Topic("dlq").Produce(r.With("error", "no rate")) }
			k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				for i, order := range k.Topic("in").Records() {
					if p.Step("rate", func() error { return nil }) != nil {
						failed(order, park)
					} else if i == 2 {
						park(order)
					} else {
						k.Topic("out").Produce(fakekafka.KV("k", fmt.Sprintf(`{"invoice":{"id":%d}}`, i+1)))
					}
				}
				return nil
			})
		},
	}
}

func TestDeadLetters(t *testing.T) {
	type park = func(fakekafka.Record)
	parks := func(order fakekafka.Record, park park) { park(order) }
	twice := func(order fakekafka.Record, park park) { park(order); park(order) }
	for _, g := range []explore.Guarantee{explore.AtLeastOnce, explore.ExactlyOnce, explore.OrderPerKey} {
		r := explore.Search(t, biller(explore.Promise{Guarantee: g, DeadLetter: "unused, dlq"}, parks))
		require.Empty(t, r.Failures, g)
		require.Contains(t, r.String(), "in 2 runs that passed, a fault sent records to a dead-letter topic")
	}
	r := explore.Search(t, biller(explore.Promise{Guarantee: explore.LastPerKey, DeadLetter: "dlq"}, parks))
	require.Empty(t, r.Failures)
	require.Contains(t, r.String(), "in 1 run, the last value of a key could not be checked")

	atLeastOnce := explore.Promise{Guarantee: explore.AtLeastOnce, DeadLetter: "dlq"}
	explore.Run(t, biller(atLeastOnce, twice))
	for _, c := range []struct {
		scenario explore.Scenario
		want     []string
	}{
		{biller(explore.Promise{Guarantee: explore.AtLeastOnce}, parks), []string{"missing records are in topic dlq", "Promise.DeadLetter"}},
		{biller(atLeastOnce, func(fakekafka.Record, park) {}), []string{"records are missing:", `parks are missing from dlq:`}},
		{biller(atLeastOnce, func(_ fakekafka.Record, park park) { park(fakekafka.KV("k", `{"id":1}`)) }), []string{`{"invoice":{"id":2}}`}},
		{biller(atLeastOnce, func(_ fakekafka.Record, park park) { park(fakekafka.V("failed")) }), []string{"could not be matched", "set Promise.ID"}},
		{biller(explore.Promise{Guarantee: explore.ExactlyOnce, DeadLetter: "dlq"}, twice), []string{"0 written and 2 parked"}},
	} {
		r := explore.Search(t, c.scenario)
		require.NotEmpty(t, r.Failures, c.want)
		for _, want := range c.want {
			require.Contains(t, r.String(), want)
		}
	}
}

// counter publishes the counts that its function returns, and then keeps running.
func counter(g explore.Guarantee, counts func(incarnation int) []string) explore.Scenario {
	return publisher(explore.Promise{Guarantee: g}, func(p *fakekafka.Process, publish func(string) error) error {
		for _, count := range counts(p.Incarnation()) {
			if err := publish(count); err != nil {
				return err
			}
			time.Sleep(20 * time.Second)
		}
		for !p.Stopping() {
			time.Sleep(time.Second)
		}
		return nil
	})
}

func TestLastPerKey(t *testing.T) {
	afterCrash := func(g explore.Guarantee, counts ...string) string {
		s := counter(g, func(incarnation int) []string { return [][]string{{"1", "3"}, counts}[incarnation-1] })
		s.Filter = func(f explore.Fault) bool { return f.String() == "crash-after:job/External/publish#1" }
		r := explore.Search(t, s)
		require.Equal(t, 1, r.Passed+r.Failed)
		return r.String()
	}
	require.Contains(t, afterCrash(explore.LastPerKey, "2", "2", "2", "2", "2", "3"), "0 failures", "the wait outlasts intermediate values")
	require.Contains(t, afterCrash(explore.LastPerKey, "3", "4"), `key "k": "4" instead of "3"`)
	require.Contains(t, afterCrash(explore.LastPerKey, "2"), `key "k": "2" instead of "3"`)
	require.Contains(t, afterCrash(explore.ExactlyOnce, "2", "3"), "use the promise last-per-key")
	require.NotContains(t, afterCrash(explore.ExactlyOnce, "3", "4"), "last-per-key")
}

func TestCleanRunsWithDifferentIntermediateValues(t *testing.T) {
	search := func(g explore.Guarantee, last func(run int) string) string {
		runs := 0
		s := publisher(explore.Promise{Guarantee: g}, func(p *fakekafka.Process, publish func(string) error) error {
			runs++
			return errors.Join(publish(fmt.Sprint(-runs)), publish(last(runs)))
		})
		s.Options, s.Faults = s.Options[1:], []explore.Kind{explore.CrashAfter}
		return faketb.Run(t, func(t testing.TB) { explore.Run(t, s) })
	}
	same := func(int) string { return "3" }
	require.Empty(t, search(explore.LastPerKey, same))
	require.Contains(t, search(explore.AtLeastOnce, same), "use the promise last-per-key")
	require.Contains(t, search(explore.LastPerKey, strconv.Itoa), "the last values differ")
}
