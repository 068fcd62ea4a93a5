//go:build !linux

package transport

import "syscall"

// hungUp is not known here: see closedByPeer.
func hungUp(syscall.Conn) bool { return false }
