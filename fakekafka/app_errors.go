package fakekafka

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// NoProcessErrors fails the test if a process of [Cluster.Go] returns an error, or a child of
// [Cluster.Exec] exits with a failure. The process is not restarted, and the test's Await calls end at
// once. Without this option, a restart can hide that a service keeps failing. It applies to a cluster
// with its scopes, or to one scope.
//
// An error during [App.Stop] or at the end of the test counts too, unless it only reports the
// cancellation or the signal that stopped the process. A crashed process may return anything. In a
// search of package explore, the option applies only to the runs without faults.
//
// A cluster from [New] has no test to fail, so start its processes in a [Cluster.Scope].
func NoProcessErrors() Option {
	return core.Set(func(o *core.Options) { o.NoProcessErrors = true })
}

// errorsFail reports whether NoProcessErrors applies now. A closed cluster causes errors by itself.
func (k *Cluster) errorsFail() bool {
	return k.core.Options.NoProcessErrors && !k.hasFaults() && k.core.Backend.CheckOpen() == nil
}

// withProcessEnds puts the processes that have failed or finished below the first line of a failure.
// Every wait and assertion calls it last, so that they are the first causes. It returns nil for nil.
func (k *Cluster) withProcessEnds(err error) error {
	if err == nil {
		return nil
	}
	k.apps.mu.Lock()
	all := sorted.ValuesFunc(k.apps.byName, func(a, b *App) int { return strings.Compare(a.name, b.name) })
	k.apps.mu.Unlock()
	var failed, finished []string
	for _, a := range all {
		ends := a.s.Ends()
		if ends.Failures > 0 {
			failed = append(failed, fmt.Sprintf("process %q has failed %s, %s: %s",
				a.name, times(ends.Failures), a.introduceError(ends.Failures), summarize(ends.LastFailure)))
		}
		if ends.IsFinished {
			finished = append(finished, fmt.Sprintf("process %q has finished by itself %s, without an error, and is not running",
				a.name, times(ends.Finishes)))
		}
	}
	return wait.WithCauses(err, few(append(failed, finished...), "processes")...)
}

func (a *App) introduceError(failures int) string {
	switch {
	case a.endedWaits.Load():
		return "which fails the test and ends its Await calls"
	case failures > 1:
		return "most recently with"
	}
	return "with"
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return count(n, "time")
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
