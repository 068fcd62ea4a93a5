//go:build long

package wholeservice

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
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
}

const anInput = `input \d+ \(in-\d, offset \d+\) `

var runs = []run{
	{name: "slow", relay: relay{perRecord: 400 * time.Millisecond}},
	{name: "slower than the default limit", relay: relay{commitDelay: 13 * time.Second}, only: "none", change: func(_ *testing.T, s *servicetest.Service) {
		s.Options = append(s.Options, fakekafka.WaitLimit(time.Minute))
	}},
	{name: "slow start", relay: relay{startup: 14 * time.Second}, only: "Backlog|Trickle|ScaleOut"},
	{name: "commits every 5 s", relay: relay{autoCommits: true, latest: true}, want: []string{`risk: .*acks=1`, `risk: .*latest offset`}},
	{name: "several members", relay: relay{extraMembers: 2, latest: true}},
	{name: "static, and parks", relay: relay{static: true, parks: true}},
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
	{name: "no member", relay: relay{standalone: true}, skips: 4, want: []string{`but does not join it`}},
	{name: "KIP-848", relay: relay{kip848: true}},
	{name: "static KIP-848", relay: relay{kip848: true, static: true}, only: "RollingRestart|Zombie"},
	{name: "TLS, brokers and a data directory", relay: relay{adapter: true}, change: func(t *testing.T, s *servicetest.Service) {
		s.Options = append(s.Options, fakekafka.TLS(nil), fakekafka.Brokers(3), fakekafka.DataDir(t.TempDir()), fakekafka.NoProcessErrors())
	}},
	{name: "one partition in memory", relay: relay{adapter: true}, skips: 1, want: []string{`only one partition of in`},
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

	{name: "wrong first record", fails: true, skips: 7, want: []string{`\$\.n: want 7, got 0`},
		change: func(_ *testing.T, s *servicetest.Service) {
			output := s.Output
			s.Output = func(i int) []fakekafka.Record { return output(i + 7) }
		}},
	{name: "equal outputs", fails: true, want: []string{`outputs of inputs 0 and 1 cannot be told apart`}, skips: 7,
		change: func(_ *testing.T, s *servicetest.Service) {
			s.Output = func(int) []fakekafka.Record { return []fakekafka.Record{fakekafka.AnyRecord()} }
		}},
	{name: "drops a part of a batch", relay: relay{maxBatch: 5}, only: "Backlog", fails: true,
		want: []string{anInput + `has no output; a committed past it`}},
	{name: "sleeps when idle", relay: relay{sleepsWhenIdle: true}, only: "Trickle", fails: true,
		want: []string{anInput + `has no output; .*a owns its partition`}},
	{name: "rebalances forever", relay: relay{leavesAtRevoke: true, returnsEvery: time.Second / 5}, only: "ScaleOut", fails: true,
		want: []string{`wanted a stable group with a and b`}},
	{name: "leaves, and settles by chance", relay: relay{leavesAtRevoke: true, returnsEvery: 2 * time.Second, adapter: true}, only: "ScaleOut", fails: true,
		want: []string{`wanted a stable group with a and b`}},
	{name: "never leaves", relay: relay{neverLeaves: true}, only: "RollingRestart", fails: true, want: []string{`wanted a to have left`}},
	{name: "stops when it has expired", relay: relay{stopsWhenLost: true}, only: "Zombie", fails: true, want: []string{`has finished by itself`}},
	{name: "stops in an outage", relay: relay{stopsAtError: true}, only: "BrokerRestart", fails: true, want: []string{`has finished by itself`}},
	{name: "ignores a rejected write", relay: relay{ignoresRejection: true}, only: "Faults", fails: true,
		want: []string{`FAILURE: .*Produce`, anInput + `has no output; a committed past it`, `replay: .*Faults`}},
}

const runVariable = "WHOLESERVICE_RUN"

func TestWholeService(t *testing.T) {
	if name := os.Getenv(runVariable); name != "" {
		r := runs[slices.IndexFunc(runs, func(r run) bool { return r.name == name })]
		s := r.relay.service()
		if r.change != nil {
			r.change(t, &s)
		}
		t.Setenv(runVariable, "") // it would panic with t.Parallel
		servicetest.Run(t, s)
		return
	}
	var wg sync.WaitGroup // the runs mostly wait, so -parallel would be too low
	for _, r := range runs {
		wg.Go(func() { t.Run(r.name, r.check) })
	}
	wg.Wait()
}

func (r run) check(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.timeout=8m", "-test.run=TestWholeService/("+r.only+")")
	cmd.Env = append(os.Environ(), runVariable+"="+r.name)
	output, err := cmd.CombinedOutput()
	out := string(output)
	t.Log(out)
	require.Equal(t, r.fails, err != nil, "whether it fails")
	assert.Equal(t, r.skips, strings.Count(out, "--- SKIP"), "skipped subtests")
	assert.Empty(t, regexp.MustCompile(`panic: |DATA RACE|explore\.Replay`).FindString(out))
	for _, want := range r.want {
		assert.True(t, regexp.MustCompile(want).MatchString(out), "the output does not match %q", want)
	}
}
