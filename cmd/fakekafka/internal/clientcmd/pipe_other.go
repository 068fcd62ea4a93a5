//go:build !unix

package clientcmd

import (
	"errors"
	"io"
	"syscall"
)

// isBrokenPipe recognizes ERROR_BROKEN_PIPE and ERROR_NO_DATA of Windows.
func isBrokenPipe(err error) bool {
	return errors.Is(err, syscall.Errno(109)) || errors.Is(err, syscall.Errno(232))
}

// onPipeClosed does nothing: here only a write shows that a pipe's reader has gone.
func onPipeClosed(io.Writer, func()) {}
