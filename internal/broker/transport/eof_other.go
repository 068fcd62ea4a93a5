//go:build !linux && !darwin

package transport

import "syscall"

// endOfInput is not known here: the reader of the connection finds it out.
func endOfInput(syscall.Conn) bool { return false }
