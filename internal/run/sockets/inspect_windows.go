package sockets

import (
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

type handle = syscall.Handle

var (
	winsock     = windows.NewLazySystemDLL("ws2_32.dll")
	wsaPoll     = winsock.NewProc("WSAPoll")
	ioctlSocket = winsock.NewProc("ioctlsocket")
)

// These constants are from winsock2.h.
const (
	pollErr    = 0x0001
	pollHup    = 0x0002
	pollRdNorm = 0x0100
	fionRead   = 0x4004667f
)

func poll(fd handle) (ready, hungUp bool) {
	p := struct { // WSAPOLLFD
		fd              handle
		events, revents int16
	}{fd: fd, events: pollRdNorm}
	if n, _, _ := wsaPoll.Call(uintptr(unsafe.Pointer(&p)), 1, 0); int32(n) <= 0 {
		return false, false
	}
	return p.revents&pollRdNorm != 0, p.revents&(pollHup|pollErr) != 0
}

func hasUnread(fd handle) bool {
	var n uint32
	_, _, _ = ioctlSocket.Call(uintptr(fd), fionRead, uintptr(unsafe.Pointer(&n))) // a failure leaves n at 0
	return n > 0
}

// WSAPoll does not describe an overlapped write, which is what Go uses.
const reportsFull = false

func isFull(handle) bool { return false }
