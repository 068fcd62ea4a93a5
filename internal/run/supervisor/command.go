package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/concurrent"
)

// startError means that a command could not be started. A restart would not help.
type startError struct{ error }

func (e startError) Unwrap() error { return e.error }

var errNilCommand = errors.New("the command is nil")

// RunCommand runs a child process as the work of the incarnation, and returns when the child's whole
// process group has exited. It asks the group to terminate when ctx is canceled. It kills the group
// on a crash, and when the child fails before that. Errors include the end of the output.
func (in *Incarnation) RunCommand(ctx context.Context, cmd *exec.Cmd) error {
	if cmd == nil {
		return startError{errNilCommand}
	}
	if in.hasChild.Store(true); in.Crashed() {
		return nil
	}
	streams, err := connectStreams(cmd)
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
		return startError{err}
	}
	c := &child{group: g}
	concurrent.Store(&in.child, c)
	if in.Crashed() { // the crash came before the child existed
		c.kill()
	}
	defer context.AfterFunc(ctx, c.terminate)()

	err = cmd.Wait()
	if err != nil && ctx.Err() == nil && !in.cfg.Ending() {
		c.kill()
	}
	c.awaitGroup()
	switch output := streams.finish(); {
	case err == nil, ctx.Err() != nil && terminated(cmd.ProcessState):
		return nil
	case output != "":
		return fmt.Errorf("%w; its output ends with:\n%s", err, output)
	}
	return err
}

// child signals a process group until it has exited. After that, its ID may be another group's.
type child struct {
	mu    sync.Mutex
	group *group // nil after it has exited
}

func (c *child) terminate() { c.signal((*group).terminate) }
func (c *child) kill()      { c.signal((*group).kill) }

func (c *child) signal(send func(*group)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.group != nil {
		send(c.group)
	}
}

// awaitGroup waits for the processes that the child has left behind. It polls, because only a
// process's parent is notified of its exit.
func (c *child) awaitGroup() {
	const maxPause = 20 * time.Millisecond
	g := c.group
	for pause := time.Millisecond; g.running(); pause = min(2*pause, maxPause) {
		time.Sleep(pause)
	}
	c.mu.Lock()
	c.group = nil
	c.mu.Unlock()
	g.close()
}
