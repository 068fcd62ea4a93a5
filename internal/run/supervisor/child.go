package supervisor

import (
	"cmp"
	"fmt"
	"os"
	"sync"
	"time"
)

// stopState is how far the stop of a process group has got.
type stopState int

const (
	notAsked stopState = iota
	asked
	handled // the group has handled the request and exited
	killed
)

// child signals a process group until it has exited. After that, its ID may be another group's.
type child struct {
	cfg *Config

	mu    sync.Mutex
	group *group // nil after it has exited
	state stopState
	grace *time.Timer // may be nil
	sent  os.Signal   // nil until it is asked

	hadOthers bool // the group had other processes when it was asked to stop
	outlived  bool // other processes were still running when the child had exited

	alsoEnded []string // see Incarnation.AlsoEnded
}

// terminate asks the group to stop. Where a program may ignore that, it kills the group after a
// grace period, or at once if the request cannot be delivered.
func (c *child) terminate() {
	isStrict, signal := c.cfg.errorsFail(), c.cfg.stopSignal()
	c.mu.Lock()
	c.hadOthers = isStrict && c.group != nil && c.group.hasOthers()
	if c.hadOthers {
		c.alsoEnded = c.group.othersEndedBy(signal)
	}
	if c.group != nil && c.state == notAsked && c.group.terminate(signal) {
		c.state, c.sent = asked, signal
		if grace := c.cfg.stopGrace; grace > 0 {
			c.grace = time.AfterFunc(grace, func() { c.killBecause(fmt.Sprintf("it did not exit within %s of the console break", grace)) })
		}
	}
	undelivered := c.state == notAsked
	c.mu.Unlock()
	if undelivered {
		c.killBecause("it shares no console with this process, so it cannot receive a console break")
	}
}

func (c *child) killBecause(reason string) {
	c.mu.Lock()
	alive := c.group != nil && c.state != killed
	c.mu.Unlock()
	if alive {
		c.cfg.Note(Info, "was killed, because "+reason, nil)
		c.kill()
	}
}

func (c *child) kill() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.group != nil {
		c.state = killed
		c.group.kill()
	}
}

// awaitGroup waits for the processes that the child has left behind. It polls, because only a
// process's parent is notified of its exit.
func (c *child) awaitGroup(exit *os.ProcessState) stopState {
	const maxPause = 20 * time.Millisecond
	g := c.group
	defer g.close()
	outlived := false
	for pause := time.Millisecond; g.running(); pause = min(2*pause, maxPause) {
		outlived = true
		time.Sleep(pause)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.group, c.outlived = nil, outlived
	if c.grace != nil {
		c.grace.Stop()
	}
	if c.state == asked && !g.diedOfRequest(exit, c.sent) {
		c.state = handled
	}
	return c.state
}

// signal returns the signal that has asked the group to stop, or would have.
func (c *child) signal() os.Signal {
	chosen := c.cfg.stopSignal()
	c.mu.Lock()
	defer c.mu.Unlock()
	return cmp.Or(c.sent, chosen)
}

// hasWorkers reports whether the child is known to have run other processes. Call it after awaitGroup.
func (c *child) hasWorkers() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hadOthers || c.outlived
}

// unknownStatus says why the child's exit status may not be that of its worker, or returns "".
// Call it after awaitGroup.
func (c *child) unknownStatus(exit *os.ProcessState) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	stoppedOnWindows := c.cfg.stopGrace > 0 && c.state != notAsked
	switch {
	case exit == nil:
	case stoppedOnWindows && (!exit.Success() || c.state != handled):
		return fmt.Sprintf("on Windows, a failure looks the same as the effect of a console break or a kill (%s)", exit)
	case c.outlived || (c.hadOthers && !exit.Exited()):
		return "its command has started other processes, and has ended without reporting their status; " +
			"a start script can run its worker with exec"
	}
	return ""
}
