//go:build !unix && !windows

package supervisor

import (
	"os"
	"os/exec"
)

// group is only the child, because this platform has no process groups.
type group struct{ child *os.Process }

func startGroup(cmd *exec.Cmd) (*group, error) {
	err := cmd.Start()
	return &group{cmd.Process}, err
}

const stopGrace = 0

func (g *group) terminate(os.Signal) bool                     { g.kill(); return true }
func (*group) diedOfRequest(*os.ProcessState, os.Signal) bool { return true }
func (g *group) kill()                                        { _ = g.child.Kill() }
func (*group) running() bool                                  { return false }
func (*group) hasOthers() bool                                { return false }
func (*group) close()                                         {}

func terminated(*os.ProcessState, os.Signal) bool { return true }
func reportsSignal(*os.ProcessState) bool         { return false }

// signalName names the request to stop.
func signalName(os.Signal) string { return "a kill" }
