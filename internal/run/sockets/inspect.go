package sockets

import "syscall"

// The functions of this file never block and consume nothing. They report false for a socket that
// this process has closed.

// HasBacklog reports whether a connection is waiting for a listener to accept it.
func HasBacklog(l syscall.Conn) bool {
	return inspect(l, func(fd handle) bool {
		ready, _ := poll(fd)
		return ready
	})
}

// HungUp reports whether the peer has closed or reset a connection, even if data is unread. Wine
// reports a close only after all data has been read.
func HungUp(c syscall.Conn) bool {
	return inspect(c, func(fd handle) bool {
		_, hungUp := poll(fd)
		return hungUp
	})
}

// HasUnread reports whether a connection has received data that has not been read.
func HasUnread(c syscall.Conn) bool { return inspect(c, hasUnread) }

// IsFull reports whether the peer of a connection must read before much more can be written. Only Unix
// systems report that.
func IsFull(c syscall.Conn) (full, isKnown bool) { return inspect(c, isFull), reportsFull }

func inspect(c syscall.Conn, check func(fd handle) bool) (result bool) {
	if raw, err := c.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { result = check(handle(fd)) }) // fails only on a closed socket
	}
	return result
}
