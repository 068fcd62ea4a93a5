package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/run/leftovers"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
)

// App controls one instance of an application, which [Cluster.Go] or [Cluster.Exec] has started.
// Messages call the instance a process. An App lasts across restarts, while a [Process] belongs to
// one start, called an incarnation. The methods of App are safe for concurrent use.
type App struct {
	k         *Cluster
	name      string
	isChild   bool                                   // it is from Exec
	run       *func(context.Context, *Process) error // a pointer keeps App comparable
	s         *supervisor.Supervisor
	replica   replica
	current   concurrent.Pointer[Process]
	fatalStop atomic.Value // a string; see noteFatalStop
	errors    atomic.Int64 // errors that the application has returned
	restarts  atomic.Int64 // calls of Restart

	endedWaits  atomic.Bool // it has failed the test, and ended its Await calls
	exitAwaited atomic.Bool // Exited has passed since the test's last Restart
	cleaningUp  atomic.Bool // its test has ended, or has called Close
}

// Go runs an application on a goroutine, as a supervised process. If run returns nil, it is finished.
// An error or a panic fails the test and ends its Await calls. It counts from the moment that run
// ends, even if a stop or a crash follows at once. With [RestartOnError], and in a cluster from [New],
// an error causes a restart instead.
//
// The application is stopped when the test ends. After a stop, run must return nil or a cancellation:
// an error that wraps only [context.Canceled], or whose text ends with that of a cancellation. If
// semicolons or newlines divide the text, as with [errors.Join], each part must name a cancellation.
//
// Each call of run is a new incarnation with its own broker addresses, [Process.Addrs]. The test
// knows all clients that use them by name, in place of their client.id: in [Group.Member],
// [FaultRule.From] and timelines. run must return when ctx is canceled.
//
// A crash cuts the incarnation off from the brokers, but Go cannot kill a goroutine. A crashed
// function can still change memory, files and databases until it returns. Pass [Process.Context] to
// those calls, or use [Cluster.Exec].
func (k *Cluster) Go(name string, run func(ctx context.Context, p *Process) error) *App {
	k.helper.Helper()
	var invalid error
	if run == nil {
		invalid = errors.New("the function is nil")
	}
	return k.supervise("Go", name, run, invalid)
}

func (k *Cluster) supervise(call, name string, run func(context.Context, *Process) error, invalid error) *App {
	k.helper.Helper()
	k.skipIfReal(k.tb)
	if name == "" {
		invalid = errors.New("the name is empty")
	}
	a := &App{k: k, name: name, isChild: call == "Exec", run: &run}
	test := k.core.TestContext(nil) // a cleanup can start a process too
	a.s = supervisor.New(supervisor.Config{
		StopLimit:   k.core.Options.WaitLimit,
		Limit:       k.core.Options.Limit,
		Note:        a.note,
		Fail:        a.fail,
		Describe:    a.describe,
		ErrorsFail:  k.errorsFail,
		RacesFail:   k.tb != nil,
		Closing:     k.isAborting,
		SlowCleanup: a.logSlowCleanup,
		Ending: func() bool {
			return test.Err() != nil || a.cleaningUp.Load() || k.core.Backend.CheckOpen() != nil
		},
		AwaitRestart: func(ctx context.Context) bool {
			h := k.core.Options.Harness
			return h != nil && h.AwaitRestart != nil && h.AwaitRestart(ctx, name)
		},
		Ended: func() {
			if p := a.Process(); p != nil {
				p.link.Ended()
			}
		},
		Open: func(in *supervisor.Incarnation) (supervisor.Program, error) {
			if invalid != nil {
				return supervisor.Program{}, invalid
			}
			return a.open(in)
		},
	})
	if k.reportError(fmt.Sprintf("%s(%q)", call, name), a.s.Restart()) == nil && k.tb != nil {
		concurrent.Append(&k.apps.ofTest, a)
		k.tb.Cleanup(func() {
			k.helper.Helper()
			defer concurrent.Remove(&k.apps.ofTest, a)
			a.stopAtEnd()
			if bubble.Active() { // a bubble panics if it ends before its goroutines
				a.s.AwaitCrashed(bubble.DrainTime)
			}
		})
	}
	return a
}

// stopAtEnd stops the application because its test has ended, or has closed the cluster.
func (a *App) stopAtEnd() {
	a.k.helper.Helper()
	a.cleaningUp.Store(true)
	if p := a.Process(); p != nil {
		p.link.BeginCleanup()
	}
	_ = a.Stop()
}

func (a *App) open(in *supervisor.Incarnation) (supervisor.Program, error) {
	if err := a.k.apps.register(a); err != nil {
		return supervisor.Program{}, err
	}
	p := &Process{app: a, in: in}
	p.processHandle = core.NewProcessHandle(a.k.core, p.step, p.suspendStep)
	var err error
	if p.link, err = a.k.embeddedNow().Processes.Open(a.name, a.k.Name(a.name), p, in.ToldToStop, in.Crashed); err != nil {
		return supervisor.Program{}, err
	}
	if a.k.core.Options.Harness != nil && leftovers.KeepsPorts {
		p.link.HandOverPorts(func(count int, release func()) { leftovers.Keep(in.Label, count, release) })
	}
	var previous *process.Link
	if last := a.Process(); last != nil {
		previous = last.link
	}
	p.link.Supervise(previous, process.Supervision{
		Scope:      a.k.core.Prefix,
		Running:    a.s.Running,
		Finished:   a.s.EndedUnasked,
		HasQuit:    a.hasQuit,
		Restarts:   a.restarts.Load(),
		StartLimit: a.k.core.Options.ReactionLimit(),
	})
	concurrent.Store(&a.current, p)
	p.announce()
	return supervisor.Program{
		Run: func(ctx context.Context) error {
			a.k.embeddedNow().RestoreFetchCapAt(ctx)
			if h := a.k.core.Options.Harness; h != nil && h.WrapContext != nil {
				ctx = h.WrapContext(ctx, a.name)
			}
			return (*a.run)(ctx, p)
		},
		AnnounceStop: p.link.AnnounceStop,
		Drain:        p.drain,
		CutOff:       p.cutOff,
		Returned:     p.link.Returned,
		Replaced:     p.link.Replaced,
	}, nil
}

// maxLoggedErrors keeps an application in a restart loop from flooding the test's log.
const maxLoggedErrors = 3

func (a *App) note(kind supervisor.EventKind, event string, err error) {
	if err != nil {
		event += ": " + supervisor.Summary(err)
		if a.k.childPanicsFail() && supervisor.IsGoPanic(err) {
			defer a.fail(err)
		} else if a.k.tb != nil && a.errors.Add(1) <= maxLoggedErrors {
			a.k.tb.Logf("fakekafka: process %q failed: %v", a.name, err)
		}
	}
	if kind != supervisor.Info {
		if fatalStop := a.noteFatalStop(); fatalStop != "" && kind == supervisor.NormalEnd {
			event = "was ended by " + fatalStop
		}
		a.Process().link.RecordEnd(event, kind == supervisor.AbnormalEnd)
		return
	}
	a.k.embeddedNow().Journal.Post(Event{Kind: journal.EventProcess, ClientID: a.k.Name(a.name), Cause: event})
}

func (a *App) fail(err error) {
	k := a.k
	if k.tb == nil {
		return
	}
	// A search reports the whole timeline of a failed run without faults, including what follows a panic.
	if continues := k.core.Options.Search != nil && !k.hasFaults() && !k.errorsFail(); !continues {
		a.endedWaits.Store(true)
		defer k.waits.TestFailed() // some frameworks panic in Error
	}
	if o := k.core.Options; o.Harness != nil || o.Search != nil {
		failure := &core.ProcessFailure{Name: a.name, Summary: supervisor.Summary(err), Panic: supervisor.PanicLine(err)}
		err = symptom.Attach(err, symptom.Symptom{Detail: failure})
	}
	if errors.As(err, new(supervisor.RestartableError)) {
		if line := a.state().Unconnected("it"); line != "" {
			err = fmt.Errorf("%w\n    %s", err, line)
		}
	}
	if advice := a.adviceOnError(err); advice != "" {
		err = fmt.Errorf("%w\n    %s", err, advice)
	}
	defer func() {
		if !k.ended.Load() {
			_ = recover() // Ginkgo records the failure and then panics, which would end the whole suite here
		}
	}()
	k.fail(fmt.Errorf("fakekafka: process %q: %w", a.name, err))
}

// Stop cancels the application's ctx and waits until it returns. The application stays connected
// meanwhile, so it can flush, commit and leave its group. If it is still running after [WaitLimit],
// Stop crashes it and fails the test. If the application is not running, Stop only marks its end as expected.
// For an application with several members in a group, see [Group.LeaveTogether].
func (a *App) Stop() error {
	a.k.helper.Helper()
	a.k.catchUp()
	err := a.withReplica(func(a *App) error { return a.explainStop(a.s.Stop) })
	return a.k.reportError(fmt.Sprintf("Stop of process %q", a.name), err)
}

// Crash cuts the current incarnation off for good, before it can flush, commit or leave its group.
// It then cancels [Process.Context] and ctx and waits up to a second for the function to return.
// The application stays down until [App.Restart]. Its members and open transactions remain until
// then, until they time out, or until [Process.Expire]. Its ports stay reserved while the function
// runs.
//
// A crash cuts off only the addresses of the [Process]. If no incarnation of a function of [Cluster.Go]
// has used them by the end of the test, and a consumer has connected to the cluster's address between
// the start and the crash, the test fails.
func (a *App) Crash() {
	a.k.catchUp()
	_ = a.withReplica(func(a *App) error {
		a.s.Crash()
		return nil
	})
	a.k.settle()
}

// Restart stops the application if it is running, then starts a new incarnation.
//
// Every restart, also an automatic one, skips the session and transaction timeouts that the
// previous incarnation left behind. A static member that can be taken over keeps its place.
// So does a member whose coordinator is down, except in [BrokerHandle.RestartAfter]. With
// [KafkaTimings] nothing is skipped.
//
// [Cluster.AwaitIdle], [Group.AwaitLag] and [Group.AwaitFetching] wait for the new incarnation to
// rejoin its groups, unless [Group.Lockstep] keeps it out. They do not wait for a process that has
// finished, or that the test has stopped or crashed. The lag of a crashed process's group still
// counts while its member remains. [Cluster.AwaitIdle] also counts that of a finished process's group.
func (a *App) Restart() error {
	a.k.helper.Helper()
	a.k.catchUp()
	a.restarts.Add(1)
	a.exitAwaited.Store(false)
	return a.k.reportError(fmt.Sprintf("Restart of process %q", a.name), a.explainStop(a.s.Restart))
}

// Process returns the latest incarnation, or nil if the application could not be started.
func (a *App) Process() *Process { return concurrent.Load(&a.current) }

// Err returns the most recent error that the application returned or that kept it from starting.
// It ignores a cancellation after a stop, and any error after a crash. With [RestartOnError], it also
// ignores errors after the end of the test.
func (a *App) Err() error { return a.s.Err() }

// Exited waits until the application has returned nil or the test has stopped or crashed it. It
// returns an error if the application cannot start, or if its error has failed the test.
func (a *App) Exited(ctx context.Context) error {
	return a.k.withCauses(a.k.waits.Run(ctx, func() error {
		return a.withReplica(func(a *App) error { return a.exited(ctx) })
	}), diagnose.Wait{For: diagnose.ProcessesOnly, Process: a.k.Name(a.name)}, nil)
}

// hasQuit reports whether the application has finished by itself, and the test has not waited for that.
func (a *App) hasQuit() bool {
	return a.s.Ends().IsFinished && a.s.EndedUnasked() && !a.exitAwaited.Load()
}

func (a *App) exited(ctx context.Context) error {
	done := a.s.Done()
	select {
	case <-done:
	case <-ctx.Done():
	}
	if a.s.Ends().IsFailed {
		return fmt.Errorf("fakekafka: process %q did not finish", a.name) // Exited adds the error
	}
	if concurrent.Closed(done) { // select chooses at random if ctx has ended too
		a.exitAwaited.Store(true)
		return nil
	}
	text := fmt.Sprintf("fakekafka: process %q did not exit", a.name)
	if err := a.Err(); err != nil {
		text += fmt.Sprintf("; its last error was: %v", err)
	}
	return &wait.Error{Text: text, Cause: ctx.Err()}
}

// AwaitExit is [App.Exited] bounded by [WaitLimit]. Use it for a job that finishes by itself.
func (a *App) AwaitExit(tb testing.TB) {
	tb.Helper()
	a.k.await(tb, "", a.Exited)
}
