//go:build unix

package clientcmd

import (
	"errors"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

func isBrokenPipe(err error) bool { return errors.Is(err, unix.EPIPE) }

// onPipeClosed calls closed when w is a pipe and its reader has gone. Otherwise "consume -follow |
// head" would end only at the next record. The goroutine lasts as long as the pipe.
func onPipeClosed(w io.Writer, closed func()) {
	f, ok := w.(*os.File)
	if !ok {
		return
	}
	if info, err := f.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return
	}
	fds := []unix.PollFd{{Fd: int32(f.Fd())}}
	go func() {
		for err := error(unix.EINTR); err == unix.EINTR; {
			_, err = unix.Poll(fds, -1)
		}
		if fds[0].Revents&(unix.POLLERR|unix.POLLHUP) != 0 {
			closed()
		}
	}()
}
