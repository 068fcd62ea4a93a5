//go:build !linux

package sockets

import "syscall"

// Unread returns 1 if a connection has unread bytes, and otherwise 0. Only Linux counts them.
func Unread(c syscall.Conn) int {
	if HasUnread(c) {
		return 1
	}
	return 0
}
