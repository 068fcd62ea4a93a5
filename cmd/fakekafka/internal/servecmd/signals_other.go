//go:build !unix

package servecmd

import "os"

func forwardedSignals() []os.Signal { return []os.Signal{os.Interrupt} }

// groupWitness has nothing to do on Windows, where a console sends its events to all its processes.
type groupWitness struct{}

func (*groupWitness) start()                              {}
func (*groupWitness) stop() os.Signal                     { return nil }
func (*groupWitness) reached(*os.Process, os.Signal) bool { return true }
