//go:build unix

package sockets

import (
	"runtime"

	"golang.org/x/sys/unix"
)

type handle = int

func poll(fd handle) (ready, hungUp bool) {
	hangUp := unix.PollFd{Events: unix.POLLHUP}.Events // its type differs between systems
	if runtime.GOOS == "linux" {
		hangUp |= 0x2000 // POLLRDHUP, which means what POLLHUP means on macOS
	}
	// macOS reports POLLHUP only to a caller that also asks for POLLIN.
	fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN | hangUp}}
	for {
		if _, err := unix.Poll(fds, 0); err != unix.EINTR {
			return fds[0].Revents&unix.POLLIN != 0, fds[0].Revents&hangUp != 0
		}
	}
}

// hasUnread does not block, because Go's sockets are non-blocking.
func hasUnread(fd handle) bool {
	var b [1]byte
	n, _, _ := unix.Recvfrom(fd, b[:], unix.MSG_PEEK)
	return n > 0
}

const reportsFull = true

func isFull(fd handle) bool {
	ready, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}, 0)
	return ready == 0 && err == nil
}
