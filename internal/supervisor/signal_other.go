//go:build !unix

package supervisor

import (
	"os"
	"os/exec"
)

func isolate(*exec.Cmd) {}

// terminate kills the child: this platform has no signal for a graceful stop.
func terminate(p *os.Process) { kill(p) }

func kill(p *os.Process) { _ = p.Kill() }

func terminated(*os.ProcessState) bool { return true }
