package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"runtime"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// startError means that a command could not be started. A restart would not help.
type startError struct{ error }

func (e startError) Unwrap() error { return e.error }

var (
	errNilCommand      = errors.New("the command is nil")
	errCanceledCommand = errors.New("the context of the command was canceled before its restart; give each command a new context, or use exec.Command")
)

// RunCommand runs a child process as the work of the incarnation, and returns when the child's whole
// process group has exited. It asks the group to terminate when ctx is canceled. It kills the group
// on a crash, when the child fails before that, and on Windows when the group does not react to
// the request. The cancel of the command's own context stops the application. Errors include the end of
// the output.
func (in *Incarnation) RunCommand(ctx context.Context, cmd *exec.Cmd) error {
	if cmd == nil {
		return startError{errNilCommand}
	}
	if cmd.Err != nil {
		return startError{cmd.Err}
	}
	if in.hasChild.Store(true); in.Crashed() {
		return nil
	}
	stopAtCancel(cmd, in.stopByContext)
	streams, err := connectStreams(cmd, &in.output)
	if err != nil {
		return startError{err}
	}
	// Linux sends the parent-death signal when the thread that started the child exits.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	g, err := startGroup(cmd)
	streams.closeChildEnds()
	if err != nil {
		streams.finish()
		if errors.Is(err, context.Canceled) {
			// The first start runs at the same time as the test, which may cancel the context at once.
			if in.Number == 1 || ctx.Err() != nil || in.cfg.Ending() {
				in.stopByContext()
				return nil
			}
			err = errCanceledCommand
		}
		return startError{err}
	}
	c := &child{group: g, cfg: in.cfg}
	concurrent.Store(&in.child, c)
	if in.Crashed() { // the crash came before the child existed
		c.kill()
	}
	defer context.AfterFunc(ctx, c.terminate)()

	err = cmd.Wait()
	failed := err != nil && ctx.Err() == nil && !in.cfg.Ending()
	if failed {
		c.kill()
	}
	reached := c.awaitGroup(cmd.ProcessState)
	in.handledStop.Store(reached == handled)
	if reached == asked {
		in.diedOfStop.Store(FatalStop{
			Text:      fmt.Sprintf("%s (%s)", signalName(c.signal()), cmd.ProcessState),
			IsCertain: !c.hasWorkers() && !reportsSignal(cmd.ProcessState),
		})
	}
	killedByStop := reached == killed && !failed
	stopped := ctx.Err() != nil && (killedByStop || terminated(cmd.ProcessState, c.signal()))
	streams.finish()
	var failure error
	if err != nil && !stopped {
		failure = in.output.explain(err)
	}
	if race := in.output.race(cmd, streams.observesStderr); race != nil {
		if cmd.ProcessState.ExitCode() != raceStatus && !in.Crashed() {
			race.then = failure
		}
		if in.race = race; in.cfg.RacesFail {
			return race
		}
	}
	if failure != nil {
		return failure
	}
	if !in.Crashed() {
		in.unknownStatus = c.unknownStatus(cmd.ProcessState)
	}
	return nil
}

// stopByContext begins the stop of the application, because the context of its command was canceled.
// A later Stop limits the time that it takes.
func (in *Incarnation) stopByContext() {
	if in.alive.Err() != nil || in.running.Err() != nil { // the command may have the incarnation's own context
		return
	}
	if !in.cfg.Ending() {
		in.cfg.Note(Info, "was told to stop, because the context of its command was canceled", nil)
	}
	in.program.AnnounceStop()
	in.term.cancel(errContextCanceled)
}

// UnknownStatus says why a worker may have failed although RunCommand has reported no failure, or
// returns "". Only the caller of RunCommand may call it.
func (in *Incarnation) UnknownStatus() string { return in.unknownStatus }

// Race returns the data race of the incarnation's child, or nil. Only the caller of RunCommand may call it.
func (in *Incarnation) Race() error { return in.race }

// FatalStop describes a request to stop that has ended a child instead of being handled.
type FatalStop struct {
	Text string // the signal and the exit status
	// IsCertain is false if a worker may have handled the request. A start script can die while its worker
	// stops, and a JVM reports the signal in its status after its shutdown hooks too.
	IsCertain bool
}

// FatalStop returns the zero value unless the request to stop has ended the incarnation's child.
func (in *Incarnation) FatalStop() FatalStop {
	stop, _ := in.diedOfStop.Load().(FatalStop)
	return stop
}

// AlsoEnded returns the request to stop, and the names of the other processes of the child's group that
// it has ended. They are known only on Linux, and only with Config.ErrorsFail.
func (in *Incarnation) AlsoEnded() (signal string, names []string) {
	c := concurrent.Load(&in.child)
	if c == nil {
		return "", nil
	}
	signal = signalName(c.signal())
	c.mu.Lock()
	defer c.mu.Unlock()
	return signal, c.alsoEnded
}

// MissedStop reports whether the incarnation is a child on Windows that has not handled a request
// to stop and then exited. The code that it runs for SIGTERM on other systems is then untested.
func (in *Incarnation) MissedStop() bool { return in.mayIgnoreStop() && !in.handledStop.Load() }

// mayIgnoreStop reports whether a correct program can ignore the request to stop. A JVM responds
// to the console break of Windows with a thread dump.
func (in *Incarnation) mayIgnoreStop() bool { return in.cfg.stopGrace > 0 && in.hasChild.Load() }
