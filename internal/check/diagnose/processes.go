package diagnose

import (
	"fmt"
	"runtime"
	"strings"

	"github.com/fakekafka/fakekafka/internal/check/instances"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Process is the state of a supervised process, or of an instance of the HTTP API.
type Process struct {
	Name string
	supervisor.Ends
	State     instances.Process
	Shared    bool // it belongs to the cluster of the scope
	EndsWaits bool // its failure has failed the test
	Running   bool // it runs or is about to be restarted
	// FatalStop is the signal and the exit status of the latest stop that has killed its child, or "".
	FatalStop string
	// AddressIn names the variables and arguments with the Address of a child that has never connected.
	// It is nil for any other process.
	AddressIn []string

	// These fields describe its latest incarnation.
	Incarnation int
	Address     string
	Connected   bool // a client has connected to it at some time
	Crashed     bool
}

// Ends lists the processes that have failed or finished. It concerns every failure.
func Ends(all []Process) Cause {
	var failed, finished []string
	for _, p := range all {
		if p.Failures > 0 {
			failed = append(failed, p.DescribeFailures())
		}
		if p.IsFinished && !p.Shared {
			finished = append(finished, fmt.Sprintf("process %q has finished by itself %s, without an error, and is not running%s",
				p.Name, textfmt.Times(p.Finishes), p.unconnectedClause()))
		}
	}
	return Certain.Of("processes", append(failed, finished...)...)
}

// DescribeFailures returns the line of [Ends] for a process that has failed.
func (p Process) DescribeFailures() string {
	who := fmt.Sprintf("process %q", p.Name)
	if p.Shared {
		who += " of the shared cluster"
	}
	return fmt.Sprintf("%s has failed %s, %s: %s%s", who, textfmt.Times(p.Failures), p.introduceError(), summarize(p.LastFailure), p.unconnectedClause())
}

// Unconnected returns a sentence about the address of a child that has never connected, or "".
func (p Process) Unconnected(subject string) string {
	if p.AddressIn == nil {
		return ""
	}
	return fmt.Sprintf("%s has not connected to its address %s, which it was given in %s", subject, p.Address, textfmt.JoinFirst(p.AddressIn, textfmt.MaxItems))
}

func (p Process) unconnectedClause() string {
	if p.AddressIn == nil {
		return ""
	}
	return "; " + p.Unconnected("it")
}

// FatalStops returns a line for each process whose stop has killed it. Such a process has neither
// flushed, committed nor left its groups, which can fail any later check. It considers only the process
// with a full name, unless that is empty.
func (c Cluster) FatalStops(only string) (lines []string) {
	var advice string
	if runtime.GOOS != "windows" { // it has no other signal
		advice = c.Broker.Audience.Pick("; if it handles another signal, choose that with StopSignal", "")
	}
	for _, p := range c.Processes {
		if p.FatalStop != "" && (only == "" || only == p.State.FullName) {
			lines = append(lines, fmt.Sprintf("process %q was ended by %s; it must handle that signal, and close its clients before it exits%s",
				p.Name, p.FatalStop, advice))
		}
	}
	return lines
}

// absentProcesses lists the processes that have not connected, or are down. It omits those
// in [Ends].
//
// The operating system refuses connections to an old address, so the broker cannot see that a client
// still uses one. The lines say which address is valid instead.
func (c Cluster) absentProcesses() []Cause {
	var unconnected, down []string
	for _, p := range c.Processes {
		who := fmt.Sprintf(c.Broker.Audience.Pick("process %q", "instance %q"), display.Bounded(p.Name))
		switch {
		case p.Shared || p.Failures > 0 || p.IsFinished || p.Incarnation == 0:
		case !p.Running && p.Crashed:
			down = append(down, fmt.Sprintf("%s has crashed and was not started again, so its address %s refuses connections", who, p.Address))
		case p.IsCanceled:
			down = append(down, who+" was stopped, because the context of its command was canceled")
		case !p.Running:
			down = append(down, who+" was stopped and not started again")
		case p.Connected:
		case p.AddressIn != nil:
			unconnected = append(unconnected, p.Unconnected(who))
		case p.Incarnation > 1:
			unconnected = append(unconnected, fmt.Sprintf("%s has not connected since its restart: its address is now %s, and the earlier one refuses connections", who, p.Address))
		case c.InMemory:
			unconnected = append(unconnected, fmt.Sprintf("%s has not connected to its address %s yet, which only DialContext can reach", who, p.Address))
		default:
			unconnected = append(unconnected, fmt.Sprintf("%s has not connected to its address %s yet", who, p.Address))
		}
	}
	return []Cause{Possible.Of("processes", unconnected...), Possible.Of("processes", down...)}
}

func (p Process) introduceError() string {
	switch {
	case p.EndsWaits && !p.Shared:
		return "which fails the test and ends its Await calls"
	case p.Failures > 1:
		return "most recently with"
	}
	return "with"
}

// summarize returns the first and the last line of an error's text. The output of a child ends with
// the reason for its exit.
func summarize(text string) string {
	const maxLineBytes = 300
	all := strings.Split(strings.TrimSpace(text), "\n")
	text = textfmt.Truncate(all[0], maxLineBytes)
	if len(all) > 1 {
		text += " … " + textfmt.Truncate(strings.TrimSpace(all[len(all)-1]), maxLineBytes)
	}
	return display.OneLine(text)
}
