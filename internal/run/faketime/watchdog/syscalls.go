//go:build faketime && linux && !nonlinux

package watchdog

import (
	"strconv"
	"syscall"
	"time"
	"unsafe"
)

// Monotonic reads the system's monotonic clock, which all processes share.
func Monotonic() time.Duration {
	const clockMonotonic = 1
	var now syscall.Timespec
	_, _, _ = syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockMonotonic, uintptr(unsafe.Pointer(&now)), 0)
	return time.Duration(now.Nano())
}

// Poll waits for at most d of real time, and returns the first descriptor that is readable or has
// been closed by its peer. It returns -1 if there is none. No other goroutine runs meanwhile.
func Poll(d time.Duration, fds ...int) int {
	const pollIn = 1
	type request struct {
		fd             int32
		events, result int16
	}
	requests := make([]request, len(fds))
	for i, fd := range fds {
		requests[i] = request{fd: int32(fd), events: pollIn}
	}
	limit := syscall.NsecToTimespec(int64(d))
	_, _, _ = syscall.RawSyscall6(syscall.SYS_PPOLL,
		uintptr(unsafe.Pointer(&requests[0])), uintptr(len(requests)), uintptr(unsafe.Pointer(&limit)), 0, 0, 0)
	for _, r := range requests {
		if r.result != 0 {
			return int(r.fd)
		}
	}
	return -1
}

// Numbers returns the entries of a directory of /proc that lists threads or descriptors.
func Numbers(dir string) (numbers []int) {
	fd, err := syscall.Open(dir, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(fd)
	var buf [4 << 10]byte
	for {
		n, _ := syscall.ReadDirent(fd, buf[:])
		if n <= 0 {
			return numbers
		}
		_, _, names := syscall.ParseDirent(buf[:n], -1, nil)
		for _, name := range names {
			if number, err := strconv.Atoi(name); err == nil {
				numbers = append(numbers, number)
			}
		}
	}
}

// readHead returns the beginning of a file, or "" if it cannot be read.
func readHead(path string) string {
	fd, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return ""
	}
	defer syscall.Close(fd)
	var buf [1 << 10]byte
	n, _ := syscall.Read(fd, buf[:])
	return string(buf[:max(n, 0)])
}

func fcntl(fd, command, arg int) (int, error) {
	result, _, errno := syscall.RawSyscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(command), uintptr(arg))
	if errno != 0 {
		return -1, errno
	}
	return int(result), nil
}

// memoryOf returns the bytes of a value that has no pointers.
func memoryOf[T any](v *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v)) }
