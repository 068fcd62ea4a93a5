package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/run/gobuild"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Exec is [Cluster.Go] for a child process. command returns a new, unstarted command for each
// incarnation. Its environment also gets KAFKA_BOOTSTRAP_SERVERS, the incarnation's addresses
// separated by commas, and SCHEMA_REGISTRY_URL if the cluster has a schema registry. A nonzero
// exit status is an error, unless the signal to stop has caused it. The error includes the end of the
// output, unless the test sets Stdout and Stderr. [Build] provides the command of a Go program.
//
// The child does not inherit the variables of an outer "fakekafka run", such as FAKEKAFKA_HTTP_URL.
//
// A report of Go's race detector fails the test, even after a crash or with [RestartOnError]. If the test
// sets Stderr, a race is detected only for a command from Build.
//
// An incarnation lasts until the child's whole process group has exited, so the child may be a
// start script. Stop sends SIGTERM to the group, or the signal of [App.StopSignal]. Crash sends SIGKILL,
// and so do a failure of the child and the death of the test binary. Canceling the context of
// [exec.CommandContext] stops the application too, in place of the command's Cancel. Exec does not work
// with [InMemoryNetwork] or the build tag faketime.
//
// On Windows, Stop sends a console break, which Go reports as [os.Interrupt]. It kills the group
// 2 s later, or at once if the test shares no console with it. That kill does not fail the test.
func (k *Cluster) Exec(name string, command func(p *Process) *exec.Cmd) *App {
	k.helper.Helper()
	var invalid error
	switch {
	case command == nil:
		invalid = errors.New("the function is nil")
	case faketime.Enabled:
		invalid = errors.New("a child process cannot share the clock of the build tag faketime; use Go, or run this test without the tag")
		if k.tb != nil { // each later wait would fail too
			k.tb.Fatalf("fakekafka: Exec(%q): %v", name, invalid)
		}
	case k.InMemory():
		invalid = errors.New("a child process cannot reach an in-memory network; use Start without InMemoryNetwork(), and no Bubble")
	}
	return k.supervise("Exec", name, func(ctx context.Context, p *Process) error {
		cmd := command(p)
		if cmd != nil {
			variables := []string{"KAFKA_BOOTSTRAP_SERVERS=" + strings.Join(p.Addrs(), ",")}
			if registry := k.core.Registry(); registry != nil {
				variables = append(variables, schemas.URLVariable+"="+registry.URL(p))
			}
			addVariables(cmd, variables)
			p.addressIn.Store(placesOf(p.Bootstrap(), cmd))
			defer p.logOutput(cmd)()
		}
		defer p.logUnknownStatus()
		return p.in.RunCommand(ctx, cmd)
	}, invalid)
}

// addVariables adds to the environment of a command. The variables that the test has given to a Program
// take precedence, and those that it has only inherited do not.
func addVariables(cmd *exec.Cmd, variables []string) {
	var given []string
	if inherited := os.Environ(); builds.has(cmd) {
		given = slices.DeleteFunc(slices.Clone(cmd.Env), func(v string) bool { return slices.Contains(inherited, v) })
	}
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool { return core.DescribesBroker(v) && gobuild.WasSetAtStart(v) })
	for _, v := range variables {
		prefix := v[:strings.Index(v, "=")+1]
		if !slices.ContainsFunc(given, func(own string) bool { return strings.HasPrefix(own, prefix) }) {
			cmd.Env = append(cmd.Env, v)
		}
	}
}

// placesOf names the variables and the arguments of a command that contain an address.
func placesOf(address string, cmd *exec.Cmd) (places []string) {
	for _, v := range cmd.Environ() {
		if name, value, _ := strings.Cut(v, "="); strings.Contains(value, address) {
			places = append(places, display.Name(name))
		}
	}
	for i, arg := range cmd.Args {
		if strings.Contains(arg, address) {
			places = append(places, fmt.Sprint("argument ", i))
		}
	}
	return places
}

// StopSignal replaces SIGTERM as the signal that stops the child of [Cluster.Exec], as STOPSIGNAL does in a
// Dockerfile. It applies to every later stop, also that of a restart. It returns a.
//
//	worker := k.Exec("worker", command).StopSignal(os.Interrupt)
//
// It has no effect on Windows, where a child always gets a console break.
func (a *App) StopSignal(signal os.Signal) *App {
	a.k.helper.Helper()
	err := errors.New("the function of Go gets no signal; it stops when its ctx is canceled")
	if a.isChild {
		err = a.s.SetStopSignal(signal)
	}
	_ = a.k.reportError(fmt.Sprintf("StopSignal of process %q", a.name), err)
	return a
}
