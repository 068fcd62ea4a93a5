//go:build !unix

package main

import "os"

func forwardedSignals() []os.Signal { return []os.Signal{os.Interrupt} }

// sentByTerminal is always true on Windows, where a console sends its events to all its processes.
func sentByTerminal(os.Signal) bool { return true }
