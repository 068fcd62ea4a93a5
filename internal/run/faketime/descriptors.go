//go:build faketime && linux && !nonlinux

package faketime

import (
	"slices"

	"golang.org/x/sys/unix"
)

const descriptors = "/proc/self/fd"

// A descriptorSet notices new descriptors with one system call: poll reports those that are not open.
type descriptorSet struct {
	isOpen    []bool // by descriptor
	polls     []unix.PollFd
	isIgnored map[int]bool
}

// IgnoreDescriptor keeps the clock from inspecting a socket that carries no data, because each tick
// costs time for each descriptor. Call end before you close it.
func IgnoreDescriptor(fd int) (end func()) {
	clock.Lock()
	defer clock.Unlock()
	s := &clock.sockets.open
	if s.isIgnored == nil {
		s.isIgnored = map[int]bool{}
	}
	s.isIgnored[fd] = true
	return func() {
		clock.Lock()
		defer clock.Unlock()
		delete(s.isIgnored, fd)
		if fd < len(s.polls) {
			s.polls[fd].Fd, s.isOpen[fd] = int32(fd), false
		}
	}
}

func (s *descriptorSet) has(fd int) bool { return fd < len(s.isOpen) && s.isOpen[fd] }

// reset makes the set equal to those of the descriptors that are still open.
func (s *descriptorSet) reset(fds []int) {
	const spare = 32 // the kernel assigns the lowest unused number
	size := slices.Max(append(fds, 0)) + spare
	s.isOpen, s.polls = make([]bool, size), make([]unix.PollFd, size)
	for fd := range size {
		s.polls[fd].Fd = int32(fd)
	}
	for _, fd := range fds {
		s.isOpen[fd] = true
		if s.isIgnored[fd] {
			s.polls[fd].Fd = -1 // poll skips it
		}
	}
	s.hasGrown() // the list includes the descriptor through which it was read
}

// hasGrown removes the descriptors that have been closed, and reports whether any other has been opened.
func (s *descriptorSet) hasGrown() (hasGrown bool) {
	if _, err := unix.Poll(s.polls, 0); err != nil {
		return true
	}
	for fd, p := range s.polls {
		if p.Revents&unix.POLLNVAL != 0 {
			s.isOpen[fd] = false
		} else if !s.isOpen[fd] {
			hasGrown = true
		}
	}
	return hasGrown
}
