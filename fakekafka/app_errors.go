package fakekafka

import (
	"context"
	"errors"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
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

// adviceOnError returns the line that follows the error with which a process fails the test, or "".
func (k *Cluster) adviceOnError(err error) string {
	const shutdown = "the process failed during its shutdown, where only a cancellation or the signal to stop is accepted"
	failure, isRestartable := errors.AsType[supervisor.RestartableError](err)
	hasOption := k.core.Options.Harness == nil // servicetest has its own rules
	switch {
	case failure.InShutdown && strings.Contains(err.Error(), context.Canceled.Error()):
		return shutdown + "; if the rest of this error only describes the cancellation, put it before the cancellation, without a semicolon or a newline"
	case failure.InShutdown && hasOption:
		return shutdown + "; if the test expects this error, start the cluster or scope with fakekafka.RestartOnError()"
	case failure.InShutdown:
		return shutdown
	case !isRestartable || !hasOption:
		return ""
	case failure.IsCancellation:
		return "the process was not told to stop; if the test has canceled a context of its own, run the service with the ctx of Go instead"
	}
	return "if the service relies on a restart after this error, start the cluster or scope with fakekafka.RestartOnError()"
}
