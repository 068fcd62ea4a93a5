//go:build long

package wholeservice

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/testkit/soak"
	"github.com/fakekafka/fakekafka/servicetest"
)

// A run is one call of servicetest.Run. It takes place in a child process, because it may fail or skip.
type run struct {
	name   string
	relay  relay
	change func(*testing.T, *servicetest.Service) // may be nil
	only   string                                 // the subtests; all if it is empty
	fails  bool
	skips  int
	want   []string // regular expressions for the output
	not    string   // a regular expression that it must not match; may be empty
	panics bool
	short  bool   // it runs with -short, and skips does not count what that leaves out
	bugs   int    // if it has several
	env    string // a variable for the child; may be empty
	inSoak bool   // only .ci/soak runs it
	// inRealTime makes the run part of the test without the tag faketime, and of no other.
	inRealTime bool
}

const defaultSubtests = 14

const anInput = `input \d+ \(in-\d, offset \d+\) `

const (
	lostInFaults = `problems:\n.*Faults: ` + anInput + `has no output; instance "a" committed past it\n`
	setenvError  = `t.Setenv affects the whole process, but TestWholeService is parallel`
)

func inTurn(_ *testing.T, s *servicetest.Service) { s.Reset = func(testing.TB, *fakekafka.Cluster) {} }

// countClusters returns a function to call for each cluster. It checks how many have run at once.
func countClusters(t *testing.T, atOnce int32) func(testing.TB) {
	var active, most atomic.Int32
	t.Cleanup(func() {
		assert.LessOrEqual(t, most.Load(), atOnce, "clusters at once")
		if faketime.Enabled { // in real time, a busy machine can lower the peak
			assert.Equal(t, atOnce, most.Load(), "clusters at once")
		}
	})
	return func(t testing.TB) {
		for n, seen := active.Add(1), most.Load(); n > seen && !most.CompareAndSwap(seen, n); {
			seen = most.Load()
		}
		t.Cleanup(func() { active.Add(-1) })
	}
}

func callsSetenv(t *testing.T, s *servicetest.Service) {
	start, count := s.Start, countClusters(t, 1)
	s.Start = func(t testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
		count(t)
		t.Setenv("RELAY_LEVEL", "debug")
		return start(t, k, name)
	}
	t.Cleanup(func() { assert.Empty(t, os.Getenv("RELAY_LEVEL")) })
}

func churnWithTLS(t *testing.T, s *servicetest.Service) {
	s.Churn = true
	s.Options = append(s.Options, fakekafka.TLS(nil), fakekafka.Brokers(3), fakekafka.DataDir(t.TempDir()))
}

func skipping(names ...string) func(*testing.T, *servicetest.Service) {
	return func(_ *testing.T, s *servicetest.Service) { s.Skip = names }
}

func strict(_ *testing.T, s *servicetest.Service) { s.Strict = true }

// invalidFirst makes the first input the only invalid one of a relay.
func invalidFirst(_ *testing.T, s *servicetest.Service) {
	input, output := s.Input, s.Output
	s.Input = func(i int) fakekafka.Record { return input(max(7, 10*i+2)) }
	s.Output = func(i int) []fakekafka.Record { return output(max(7, 10*i+2)) }
}

var runs = []run{
	{name: "slow", relay: relay{perRecord: 400 * time.Millisecond}, only: "Backlog|Trickle|ScaleOut"},
	{name: "slower than the default limit", relay: relay{commitDelay: 13 * time.Second}, only: "none", change: func(_ *testing.T, s *servicetest.Service) {
		s.Options = append(s.Options, fakekafka.WaitLimit(time.Minute))
	}},
	{name: "slow start", relay: relay{startup: 14 * time.Second}, only: "Backlog|Trickle|ScaleOut"},
	{name: "commits every 5 s", relay: relay{autoCommits: true, latest: true}, change: skipping("Acks"), skips: 1,
		want: []string{`risk: .*latest offset`}},
	{name: "several members", relay: relay{extraMembers: 2, latest: true}},
	{name: "static, and parks", relay: relay{static: true, parks: true}},
	{name: "static under KIP-848, and fails at its error", relay: relay{static: true, kip848: true, failsAtUnreleased: true}},
	{name: "static under KIP-848, and never leaves", relay: relay{static: true, kip848: true, neverLeaves: true}, only: "RollingRestart"},
	{name: "static, with a start that outlasts its session", relay: relay{static: true, startup: 7 * time.Second, session: 6 * time.Second}, only: "RollingRestart"},
	{name: "restarts while it is paused", only: "Zombie", change: func(_ *testing.T, s *servicetest.Service) {
		s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
				go func() {
					for ; ctx.Err() == nil; pause(ctx, 50*time.Millisecond) {
						if slices.Contains(k.PausedClients(), name) {
							p.Crash()
						}
					}
				}()
				return relay{}.run(ctx, p)
			})
		}
	}},
	{name: "no member", relay: relay{standalone: true}, skips: 5, want: []string{`but does not join it`}},
	{name: "TLS, brokers and a data directory", inRealTime: true, short: true, relay: relay{adapter: true}, change: func(t *testing.T, s *servicetest.Service) {
		s.Options = append(s.Options, fakekafka.TLS(nil), fakekafka.Brokers(3), fakekafka.DataDir(t.TempDir()), fakekafka.NoProcessErrors())
	}},
	{name: "one partition in memory", inRealTime: true, short: true, relay: relay{adapter: true}, skips: 1, want: []string{`only one partition of in`},
		change: func(_ *testing.T, s *servicetest.Service) {
			s.Options = append(s.Options[1:], fakekafka.Topic("in", 1), fakekafka.InMemoryNetwork())
		}},
	{name: "one at a time after Reset", only: "Backlog|Trickle|ScaleOut", change: func(t *testing.T, s *servicetest.Service) {
		var active, resets atomic.Int32
		s.Reset = func(t testing.TB, _ *fakekafka.Cluster) {
			resets.Add(1)
			assert.EqualValues(t, 1, active.Add(1))
			t.Cleanup(func() { active.Add(-1) })
		}
		t.Cleanup(func() { assert.EqualValues(t, 4, resets.Load()) })
	}},
	{name: "four at a time with Setup", change: func(t *testing.T, s *servicetest.Service) {
		count, whole := countClusters(t, 4), *s
		s.Start, s.Input, s.Output = nil, nil, nil
		s.Setup = func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
			count(t)
			assert.True(t, s.Options == nil && s.Setup == nil && s.Start == nil, "each copy is new")
			s.Start, s.Input, s.Output = whole.Start, whole.Input, whole.Output
		}
	}},
	{name: "Setenv", only: "Backlog|Trickle|Faults", change: callsSetenv, want: []string{`in turn, because t.Setenv affects the whole process`}},
	{name: "waits for its minimum bytes", inRealTime: true, short: true, relay: relay{minBytes: 1 << 20}, only: "Faults",
		want: []string{`may take about .*\n.*each fetch waits up to 2s for a minimum of 1048576 bytes; .*lower MinBytes`}},
	{name: "has lowered its minimum bytes", inRealTime: true, short: true, relay: relay{minBytes: 1}, only: "Faults", not: `each fetch waits`},
	{name: "parks in envelopes with a counter", relay: relay{hasInvalid: true}, only: "Backlog|RollingRestart|Faults", want: []string{`[1-9]\d+ parked`}},
	{name: "strict, with TLS, brokers and a data directory", relay: relay{isStrict: true, adapter: true, hasInvalid: true}, skips: 1, // it has no store
		change: func(t *testing.T, s *servicetest.Service) {
			s.Strict = true
			s.Options = append(s.Options, fakekafka.TLS(nil), fakekafka.Brokers(3), fakekafka.DataDir(t.TempDir()))
		}, want: []string{`PASS: TestWholeService/LongOutage`}},
	{name: "accepted risks", relay: relay{autoCommits: true, latest: true}, only: "Acks|NewGroup|CleanStop", skips: 2,
		change: func(_ *testing.T, s *servicetest.Service) { s.Strict, s.Skip = true, []string{"Acks", "NewGroup"} }},
	{name: "exits at a lost write", relay: relay{exitsAtLostWrite: true}, only: "BrokenWrites"},
	{name: "an HTTP status needs MoreFaults", relay: relay{ignoresStatus: true}, only: "Faults", change: skipping("MoreFaults"), skips: 1},
	{name: "-short reports the rest as skipped", relay: relay{ignoresStatus: true, autoCommits: true}, short: true,
		want: []string{`SKIP: TestWholeService/Acks`, `SKIP: TestWholeService/MoreFaults`, `SKIP: TestWholeService/Churn`}},
	{name: "a slow stop in an outage needs Strict", only: "LongOutage"},
	{name: "accepted slow stop, by its name", only: "Outage", skips: 1,
		change: func(_ *testing.T, s *servicetest.Service) { s.Strict, s.Skip = true, []string{"StopInOutage"} }},
	{name: "stops while its store is down", change: sink{retries: true}.strictly, only: "StopWithoutStore", want: []string{`PASS: TestWholeService/StopWithoutStore`}},
	{name: "a dropped batch needs HeldCalls", only: "ScaleOut|HeldCalls", skips: 1, change: func(t *testing.T, s *servicetest.Service) {
		sink{dropsAtRevoke: true}.replace(t, s)
		s.Skip = []string{"HeldCalls"}
	}},
	{name: "drops stale input", relay: relay{hasInvalid: true, dropsStale: true}, only: "BrokenWrites", want: []string{` 1 parked`}, change: invalidFirst},
	{name: "parks its first input with acks=all", relay: relay{hasInvalid: true}, change: invalidFirst, only: "Acks"},
	{name: "a clean stop of one member", change: strict, only: "CleanStop", not: `cannot check`},
	{name: "a clean stop with a late member", relay: relay{extraMembers: 1, commitDelay: 400 * time.Millisecond}, change: strict, only: "CleanStop",
		want: []string{`cannot check for duplicates`}},
	{name: "a clean stop of two members", only: "CleanStop", want: []string{`cannot check for duplicates`},
		change: func(t *testing.T, s *servicetest.Service) {
			s.Strict = true
			withFunction(func(ctx context.Context, p *fakekafka.Process) error {
				var members errgroup.Group
				for range 2 {
					members.Go(func() error { return relay{}.run(ctx, p) })
				}
				return members.Wait()
			})(t, s)
		}},
	{name: "accepted error at shutdown", relay: relay{failsAtShutdown: true}, only: "ScaleOut|Faults",
		change: func(_ *testing.T, s *servicetest.Service) { s.Skip = []string{"RollingRestart"} }},
	{name: "accepted slow stop", only: "LongOutage", change: func(_ *testing.T, s *servicetest.Service) {
		s.Strict, s.Options = true, append(s.Options, fakekafka.WaitLimit(2*time.Minute))
	}},
	{name: "churn, with TLS, brokers and a data directory", inRealTime: true, relay: relay{adapter: true, hasInvalid: true}, only: "Churn", skips: 1,
		change: churnWithTLS, want: []string{`PASS: TestWholeService/Churn`, `CGO_ENABLED=0 go test -tags faketime`}},
	{name: "held calls", inRealTime: true, change: sink{}.replace, only: "ScaleOut|RollingRestart", want: []string{`(?s)(inputs, .*){4}`}},

	{name: "Setenv under a parallel test", fails: true, skips: defaultSubtests, want: []string{setenvError}, change: func(t *testing.T, s *servicetest.Service) {
		callsSetenv(t, s)
		t.Parallel()
	}},
	{name: "wrong first record", fails: true, skips: defaultSubtests, want: []string{`\$\.n: want 7, got 0`},
		change: func(_ *testing.T, s *servicetest.Service) {
			output := s.Output
			s.Output = func(i int) []fakekafka.Record { return output(i + 7) }
		}},
	{name: "equal outputs", fails: true, want: []string{`outputs of inputs 0 and 1 cannot be told apart`}, skips: defaultSubtests,
		change: func(_ *testing.T, s *servicetest.Service) {
			s.Output = func(int) []fakekafka.Record { return []fakekafka.Record{fakekafka.AnyRecord()} }
		}},
	{name: "drops a part of a batch", relay: relay{maxBatch: 5}, only: "Backlog", fails: true,
		want: []string{anInput + `has no output; instance "a" committed past it`}},
	{name: "sleeps when idle", relay: relay{sleepsWhenIdle: true}, only: "Trickle", fails: true,
		want: []string{anInput + `has no output; .*instance "a" owns its partition`}},
	{name: "rebalances forever", relay: relay{leavesAtRevoke: true, returnsEvery: time.Second / 5}, only: "ScaleOut", fails: true,
		want: []string{`wanted a stable group with a and b`}},
	{name: "leaves, and settles by chance", relay: relay{leavesAtRevoke: true, returnsEvery: 2 * time.Second, adapter: true}, only: "ScaleOut", fails: true,
		want: []string{`wanted a stable group with a and b`}},
	{name: "never leaves", relay: relay{neverLeaves: true}, only: "RollingRestart", fails: true, want: []string{`wanted a to have left`}},
	{name: "stops when it has expired", relay: relay{stopsWhenLost: true}, only: "Zombie", fails: true, want: []string{`servicetest: instance "[ab]" has finished by itself`}},
	{name: "stops in an outage", inRealTime: true, relay: relay{stopsAtError: true}, only: "BrokerRestart", fails: true, want: []string{`servicetest: instance "[ab]" has finished by itself`}},
	{name: "ignores a rejected write", inRealTime: true, relay: relay{ignoresRejection: true}, only: "Faults", fails: true,
		want: []string{`event: .*Produce`, anInput + `has no output; instance "a" committed past it`, `replay: .*Faults`}},
	{name: "loses a dead letter, and only one subtest runs", relay: relay{hasInvalid: true, parksOnlyAtFirst: true}, only: "RollingRestart", fails: true,
		want: []string{anInput + `has no dead letter`}},
	{name: "one bug in every subtest", relay: relay{writesTwice: true}, change: func(_ *testing.T, s *servicetest.Service) { s.ExactlyOnce = true },
		fails: true, want: []string{`1 problem, in the probe, .*Backlog`, `FAIL: TestWholeService/Faults`}},
	{name: "drops a lost write", relay: relay{dropsLostWrite: true}, only: "BrokenWrites", fails: true,
		want: []string{anInput + `has no output; instance "a" committed past it`, `event: .*write had lost its connection`}},
	{name: "drops a lost dead letter, after a slow probe", relay: relay{hasInvalid: true, parksSlowly: true, dropsLostLetter: true}, only: "BrokenWrites", fails: true,
		want: []string{`input 7 .* has no dead letter`, `event: each write of a dead letter`}},

	// The rest is beyond -short.
	{name: "resends a write", relay: relay{resendsWrites: true}, only: "BrokenWrites", fails: true, want: []string{`duplicate output, although ExactlyOnce`},
		change: func(_ *testing.T, s *servicetest.Service) { s.ExactlyOnce = true }},
	{name: "hangs while its store is down", change: sink{retries: true, ignoresStop: true}.strictly, only: "StopWithoutStore", fails: true,
		want: []string{`has not returned within 30s of its stop, which began while its store was down`, `add "StopWithoutStore" to Service.Skip`}},
	{name: "drops a batch at a stop", inRealTime: true, change: sink{dropsAtStop: true}.replace, only: "RollingRestart", fails: true,
		want: []string{anInput + `has no effect in the store; instance "[ab]" committed past it`}},
	{name: "drops a batch in a rebalance", change: sink{dropsAtRevoke: true}.replace, only: "ScaleOut", fails: true,
		want: []string{anInput + `has no effect in the store; instance "[ab]" committed past it`, `add "HeldCalls" to Service.Skip`}},
	{name: "repeats an old effect", change: sink{repeatsInB: true}.replace, only: "ScaleOut", fails: true,
		want: []string{`duplicate effect.*\s+event: instance "b" had started`, `afterwards:\s+sink_test.go:\d+: failed: true`}},
	{name: "ignores a status", relay: relay{ignoresStatus: true}, only: "Faults", fails: true,
		want: []string{`add "MoreFaults" to Service.Skip`, anInput + `has no output`, `event: a received 503`}},
	{name: "fails at a tombstone", relay: relay{failsAtTombstone: true}, only: "OddInput", fails: true,
		want: []string{`process "a": no value\n.*event: a record with a null value \(a tombstone\) had arrived: "key-\d"=null`}},
	{name: "reads aborted input", change: strict, only: "AbortedInput", fails: true, want: []string{`although its transaction was aborted`, `it needs the isolation level read_committed`}},
	{name: "waits at a gap", relay: relay{isStrict: true, waitsAtGap: true}, only: "AbortedInput", fails: true, want: []string{`event: .*gaps from compaction`},
		change: func(_ *testing.T, s *servicetest.Service) {
			s.Strict, s.Options = true, append(s.Options, fakekafka.WaitLimit(5*time.Second))
		}},
	{name: "skips early input", relay: relay{latest: true, extraMembers: 1}, change: strict, only: "NewGroup", fails: true,
		want: []string{`input 0 .* has no output`, `auto.offset.reset=earliest`}},
	{name: "repeats after a stop", relay: relay{autoCommits: true, skipsFinalCommit: true}, change: strict, only: "CleanStop", fails: true,
		want: []string{`has a duplicate output, although its instance had finished it before a clean stop`}},
	{name: "hangs in an outage", change: strict, only: "LongOutage", fails: true, want: []string{`has not returned within 30s of its stop`, `ProduceSync`, `WaitLimit above 30s`}},
	{name: "weak acks", relay: relay{autoCommits: true}, only: "Acks", fails: true, want: []string{`add "Acks" to Service.Skip`, `writes to out with acks=1.*; use acks=all`}},
	{name: "parks its first input with weak acks", relay: relay{hasInvalid: true, parksWeakly: true}, change: invalidFirst, only: "Acks", fails: true,
		want: []string{`writes to dead with acks=1.*; use acks=all`}},
	{name: "compares no order", relay: relay{changesKeys: true}, only: "Backlog", fails: true, want: []string{`servicetest: cannot check Service.Ordered`}},

	// A failure that loses nothing hides no loss.
	{name: "a loss and a missing leave", relay: relay{ignoresRejection: true, neverLeaves: true}, change: inTurn, only: "RollingRestart|Faults",
		fails: true, bugs: 2, want: []string{lostInFaults + `.*RollingRestart: .*wanted a to have left`}},
	{name: "a loss and an exit", relay: relay{ignoresRejection: true, stopsWhenLost: true}, change: inTurn, only: "Zombie|Faults",
		fails: true, bugs: 2, want: []string{lostInFaults + `.*Zombie: .*has finished by itself`}},
	{name: "a loss and a missing commit", relay: relay{ignoresRejection: true, commitsOneShort: true}, only: "Faults",
		fails: true, bugs: 2, want: []string{lostInFaults + `.*the probe: .*is not committed`}},
	{name: "a loss and a duplicate", relay: relay{ignoresRejection: true, writesTwice: true}, only: "Backlog|Faults",
		fails: true, bugs: 2, want: []string{lostInFaults + `.*the probe, (Backlog, Faults|Faults, Backlog): .*has a duplicate output`}},
	{name: "a loss and an error at shutdown", relay: relay{ignoresRejection: true, failsAtShutdown: true}, only: "Faults",
		fails: true, bugs: 2, want: []string{lostInFaults + `.*the probe: .*at shutdown`}},
}

const runVariable = "WHOLESERVICE_RUN"

var allRuns = flag.Bool("all-runs", false, "also run in real time what usually runs in virtual time")

// TestWholeService runs most rows in virtual time, where a busy machine cannot change a verdict.
func TestWholeService(t *testing.T) {
	if name := os.Getenv(runVariable); name != "" {
		all := slices.Concat(runs, churnRuns, crashRuns, reportRuns, causeRuns, riskRuns, batchRuns, encodedRuns, letterRuns, []run{panics})
		r := all[slices.IndexFunc(all, func(r run) bool { return r.name == name })]
		s := r.relay.service()
		if r.change != nil {
			r.change(t, &s)
		}
		if r.change == nil {
			t.Setenv(runVariable, "") // it would panic if Run called t.Parallel
		}
		servicetest.Run(t, s)
		return
	}
	t.Run(panics.name, func(t *testing.T) { // without -v, a panic discards the log
		out, err := panics.command(t).CombinedOutput()
		require.Error(t, err)
		require.Regexp(t, `OddInput was a record with a null value \(a tombstone\): "key-\d"=null`, string(out))
	})
	checkAll(t, slices.DeleteFunc(slices.Concat(runs, reportRuns, causeRuns, riskRuns, batchRuns, encodedRuns, letterRuns), func(r run) bool {
		if faketime.Enabled {
			return r.inRealTime
		}
		return !r.inRealTime && !*allRuns
	}))
}

func checkAll(t *testing.T, runs []run) {
	atOnce := 8 // in real time the runs mostly wait, so -parallel would be too low
	if faketime.Enabled {
		atOnce = runtime.NumCPU()
	}
	var wg sync.WaitGroup
	slots := make(chan struct{}, atOnce)
	for _, r := range runs {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			t.Run(r.name, r.check)
		})
	}
	wg.Wait()
}

var panics = run{name: "panics at a tombstone", relay: relay{panicsAtTombstone: true}, only: "OddInput"}

func (r run) command(t *testing.T, flags ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(flags, fmt.Sprint("-test.short=", r.short), "-test.timeout=8m", "-test.run=TestWholeService/("+r.only+")")...)
	cmd.Env = append(os.Environ(), runVariable+"="+r.name)
	if r.env != "" {
		cmd.Env = append(cmd.Env, r.env)
	}
	return cmd
}

func (r run) check(t *testing.T) {
	if r.inSoak {
		soak.Only(t)
	}
	output, err := r.command(t, "-test.v").CombinedOutput()
	out := string(output)
	t.Log(out)
	require.Equal(t, r.fails, err != nil, "whether it fails")
	assert.Equal(t, r.skips, strings.Count(out, "--- SKIP")-strings.Count(out, "-short leaves it out"), "skipped subtests")
	assert.Equal(t, r.panics, strings.Contains(out, "panic: "), "whether it panics")
	if r.not != "" {
		assert.NotRegexp(t, r.not, out)
	}
	assert.Empty(t, regexp.MustCompile(`DATA RACE|explore\.Replay|Scenario\.|no progress`).FindString(out))
	assert.LessOrEqual(t, strings.Count(out, setenvError), 1)
	if r.fails {
		const maxLines = 60
		assert.LessOrEqual(t, strings.Count(out, "\n")-strings.Count(out, "=== "), max(r.bugs, 1)*maxLines, "lines")
	}
	for _, want := range r.want {
		assert.True(t, regexp.MustCompile(want).MatchString(out), "the output does not match %q", want)
	}
}
