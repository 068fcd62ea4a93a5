package fakekafka

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
)

// This file describes processes for failure messages.

// processes returns the state of the processes of the cluster or scope, sorted by name. Those of a
// scope's cluster follow.
func (k *Cluster) processes() (all []diagnose.Process) {
	for owner := k; owner != nil; owner = owner.parent {
		owner.apps.mu.Lock()
		apps := sorted.ValuesFunc(owner.apps.byName, func(a, b *App) int { return strings.Compare(a.name, b.name) })
		owner.apps.mu.Unlock()
		for _, a := range apps {
			state := a.state()
			state.Shared = owner != k
			all = append(all, state)
		}
	}
	return all
}

func (a *App) state() diagnose.Process {
	s := diagnose.Process{Name: a.name, Ends: a.s.Ends(), EndsWaits: a.endedWaits.Load(), Running: a.s.Running()}
	s.State.FullName = a.k.Name(a.name)
	p := a.Process()
	if p == nil {
		return s
	}
	s.Incarnation, s.Address = p.Incarnation(), p.Bootstrap()
	s.Connected, s.Crashed = p.link.HasConnected(), p.in.Crashed()
	s.FatalStop, _ = a.fatalStop.Load().(string)
	if p.in.ChildHasStarted() && !p.link.MayHaveConnected() {
		s.AddressIn, _ = p.addressIn.Load().([]string)
	}
	if s.Failures == 0 { // otherwise a cause has the count
		s.State.Restarts = s.Incarnation - 1
	}
	// The error of a failed child already includes its output.
	wasStoppedByHarness := a.k.core.Options.Harness != nil && s.Failures == 0
	if s.Running || s.IsFinished || wasStoppedByHarness {
		s.State.Output = p.in.Output()
	}
	if s.Running && !p.in.HasChild() {
		s.State.Label = p.in.Label
	}
	return s
}

// noteFatalStop is called at the end of an incarnation. If the signal to stop has killed its child, it
// records and returns the signal and the exit status. A child that has left its groups has handled the
// signal, even if it has then raised it again.
func (a *App) noteFatalStop() string {
	p := a.Process()
	stop := p.in.FatalStop()
	if stop.Text == "" || a.cleaningUp.Load() {
		return ""
	}
	m := p.link.Membership()
	if hasEvidence := m == process.Abandoned || (m == process.Unknown && stop.IsCertain); !hasEvidence {
		return ""
	}
	a.fatalStop.Store(stop.Text)
	return stop.Text
}

// describe returns the lines about the application's present state.
func (a *App) describe() string {
	w := diagnose.Wait{For: diagnose.ProcessesOnly, Process: a.k.Name(a.name), Unfinished: true}
	_, _, state := a.k.diagnoseWait(w, nil).Explain(w)
	return state.String()
}

// explainStop calls a function that stops the application, and adds what it was doing if it is stuck.
func (a *App) explainStop(stop func() error) error {
	paused := slices.Contains(a.k.PausedClients(), a.name) // a restart ends the pause
	p := a.Process()
	if p != nil {
		p.link.AnnounceStop()
	}
	wasCanceled := a.s.Ends().IsCanceled
	err := stop()
	if err != nil && wasCanceled {
		err = fmt.Errorf("%w; the cancel of its command's context only asks it to stop: to kill the child, use Crash", err)
	}
	if err != nil && a.k.closing.Load() {
		err = fmt.Errorf("%w; Close stops the processes: to skip that, call Crash first", err)
	}
	if err != nil && paused {
		err = fmt.Errorf("%w; it was paused, so it could not commit or leave: call Resume first, or use Crash", err)
	}
	var stuck *supervisor.StuckError
	if errors.As(err, &stuck) {
		return fmt.Errorf("%w%s%s", err, p.alsoEnded(), stuck.State)
	}
	return err
}
