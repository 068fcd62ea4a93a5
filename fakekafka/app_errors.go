package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// RestartOnError restarts a process of [Cluster.Go] or [Cluster.Exec] after an error, instead of
// failing the test. Use it for a service that exits on an error and relies on its supervisor. The
// backoff grows from 1 ms to 1 s. The option applies to a cluster with its scopes, or to one scope.
//
// An error during a stop then does not fail the test either, and [App.Err] returns the latest error.
// A panic in the function of [Cluster.Go], and a program that cannot start, still fail the test.
//
//go:noinline
func RestartOnError() Option {
	return core.Set(func(o *core.Options) { o.OnError = core.Restart })
}

// NoProcessErrors makes the error of a process fail the test, which is the default. It undoes an
// earlier [RestartOnError], such as that of a scope's cluster. In a cluster from [New], which has no
// test, the process stays down after an error, and [App.Exited] returns that error.
//
// In a search of package explore, a run with faults always restarts the process.
//
//go:noinline
func NoProcessErrors() Option {
	return core.Set(func(o *core.Options) { o.OnError = core.Fail })
}

// errorsFail reports whether an error ends a process now. A closed cluster causes errors by itself.
func (k *Cluster) errorsFail() bool {
	o := k.core.Options
	fails := o.OnError == core.Fail || (o.OnError == core.FailIfInTest && k.tb != nil)
	if o.Harness != nil {
		fails = !o.Harness.AcceptsErrors.Load()
	}
	return fails && !k.hasFaults() && k.core.Backend.CheckOpen() == nil
}

func (k *Cluster) childPanicsFail() bool {
	h := k.core.Options.Harness
	return h != nil && h.ChildPanicsFail && !k.hasFaults()
}

// adviceOnError returns the lines that follow the error with which a process fails the test, or "".
func (a *App) adviceOnError(err error) string {
	failure, isRestartable := errors.AsType[supervisor.RestartableError](err)
	switch {
	case failure.InShutdown:
		return a.adviceOnShutdown(failure.Error()) + a.Process().alsoEnded()
	case !isRestartable || !a.k.offersRestartOnError():
		return ""
	case failure.IsCancellation:
		return "the process was not told to stop; if the test has canceled a context of its own, run the service with the ctx of Go instead"
	}
	return "if the service relies on a restart after this error, start the cluster or scope with fakekafka.RestartOnError()"
}

// offersRestartOnError is false in servicetest, which has its own rules.
func (k *Cluster) offersRestartOnError() bool { return k.core.Options.Harness == nil }

// closedClient matches the text of franz-go's ErrClientClosed, but not "client closed the connection".
var closedClient = regexp.MustCompile(`\bclient closed($|[^\w ])`)

// adviceOnShutdown chooses the advice by the text of the service's error, which has the output of a child.
func (a *App) adviceOnShutdown(text string) string {
	accepted, succeed := "a cancellation", "return nil"
	if a.isChild {
		accepted, succeed = "the exit status 0 or the signal to stop", "exit with 0"
		text = strings.TrimSpace(text)
		text = text[strings.LastIndexByte(text, '\n')+1:] // earlier lines of its output may have other causes
	}
	rule := "the process failed during its shutdown, where only " + accepted + " is accepted"
	namesCancellation := strings.Contains(text, context.Canceled.Error())
	switch {
	case closedClient.MatchString(text):
		return rule + `; franz-go returns "client closed" for two causes` +
			"\n    if the stop has canceled the context of kgo.WithContext, " + succeed + " for kgo.ErrClientClosed from a poll once that context has ended" +
			"\n    a write or commit with this error is lost: close the client last, and do not pass the context of the stop to kgo.WithContext"
	case namesCancellation && a.isChild:
		return rule + "; if the program only reports the cancellation, exit with 0 instead"
	case namesCancellation:
		return rule + "; if the rest of this error only describes the cancellation, put it before the cancellation, without a semicolon or a newline"
	case a.k.offersRestartOnError():
		return rule + "; if the test expects this error, start the cluster or scope with fakekafka.RestartOnError()"
	}
	return rule
}

// alsoEnded returns an indented line after a line break if the signal to stop has ended other processes
// than the child, or else "".
func (p *Process) alsoEnded() string {
	signal, names := p.in.AlsoEnded()
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("\n    %s goes to the child's whole process group, and has also ended other processes in it (%s); "+
		"if the shutdown needs them, as with a process pool, make them ignore or handle that signal",
		signal, display.OneLine(textfmt.JoinFirst(names, textfmt.MaxItems)))
}
