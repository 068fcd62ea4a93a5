//go:build !linux

package transport

// tuneLoopback leaves what connections inherit from a listener as the system has it.
func tuneLoopback(uintptr) {}
