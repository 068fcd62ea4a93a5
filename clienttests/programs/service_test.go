//go:build long && unix

package programs

import (
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

const caseVariable = "PROGRAMS_CASE"

var serviceCases = map[string]struct {
	subtests  string
	command   func(relay *fk.Program, p *fk.Process) *exec.Cmd
	want      []string // regular expressions for the report
	needsRace bool
}{
	"a race after a restart in a run with faults": {
		subtests: "Faults", needsRace: true,
		command: func(relay *fk.Program, p *fk.Process) *exec.Cmd {
			if p.Incarnation() > 1 {
				return relay.Command("race")
			}
			return relay.Command("none")
		},
		want: []string{`has found a data race between main.go:\d+ and main.go:\d+`, `relay/main.go:\d+`},
	},
	"no handler": {
		subtests: "RollingRestart",
		command:  func(relay *fk.Program, _ *fk.Process) *exec.Cmd { return relay.Command("no handler") },
		want:     []string{`was ended by SIGTERM \(signal: terminated\); it must handle`, `a: .*the relay has started`},
	},
	"no handler in a static member": {
		subtests: "CleanStop",
		command: func(relay *fk.Program, p *fk.Process) *exec.Cmd {
			return relay.Env("RELAY_INSTANCE=" + p.Name()).Command("no handler")
		},
		want: []string{`was ended by SIGTERM \(signal: terminated\); it must handle`},
	},
	"no connection": {
		subtests: "none",
		command: func(*fk.Program, *fk.Process) *exec.Cmd {
			return exec.Command("sh", "-c", "echo waiting for kafka:9092; exec sleep 1000")
		},
		want: []string{`has not connected to its address 127\S+, which it was given in KAFKA_BOOTSTRAP_SERVERS`, `waiting for kafka:9092`},
	},
}

// TestService runs only as a child of TestReportOnAProgram, because it fails.
func TestService(t *testing.T) {
	c, isChild := serviceCases[os.Getenv(caseVariable)]
	if !isChild {
		return
	}
	relay := fk.Build(t, "testdata/relay")
	servicetest.Run(t, servicetest.Service{
		Options: []fk.Option{fk.Topic("in", 2), fk.Topic("out", 2)},
		Start: func(_ testing.TB, k *fk.Cluster, name string) *fk.App {
			return k.Exec(name, func(p *fk.Process) *exec.Cmd { return c.command(relay, p) })
		},
		Group: "g", In: "in", Out: "out", Strict: c.subtests == "CleanStop",
		Input:  func(i int) fk.Record { return fk.V(fmt.Sprint(i)) },
		Output: func(i int) []fk.Record { return []fk.Record{fk.V(fmt.Sprint(i))} },
	})
}

func TestReportOnAProgram(t *testing.T) {
	t.Parallel()
	for name, c := range serviceCases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestService$/^"+c.subtests+"$")
			cmd.Env = append(cmd.Environ(), caseVariable+"="+name)
			if c.needsRace {
				if info, _ := debug.ReadBuildInfo(); !slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"}) {
					t.Skip("needs cgo for the race detector")
				}
				cmd.Env = append(cmd.Env, "GOFLAGS="+os.Getenv("GOFLAGS")+" -race") // for the child's Build
			}
			out, err := cmd.CombinedOutput()
			require.Error(t, err, "%s", out)
			for _, want := range c.want {
				require.Regexp(t, want, string(out))
			}
		})
	}
}
