package sockets

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// Unread returns the number of bytes that a connection has received and that have not been read.
func Unread(c syscall.Conn) (n int) {
	inspect(c, func(fd handle) bool {
		n, _ = unix.IoctlGetInt(fd, unix.SIOCINQ) // it is 0 after an error
		return n > 0
	})
	return n
}
