//go:build faketime && linux && !nonlinux

package faketime

import (
	"os"
	"runtime/debug"

	"golang.org/x/sys/unix"

	"github.com/fakekafka/fakekafka/internal/run/faketime/watchdog"
)

// The descriptors 1 and 2 are pipes to the watchdog. A program that opens /dev/stdout or /dev/stderr
// gets one of them, and Go polls it. The clock would run freely whenever that pipe is full.

// A fileID identifies an open file.
type fileID struct{ device, inode uint64 }

func idOf(stat *unix.Stat_t) fileID { return fileID{uint64(stat.Dev), stat.Ino} }

var outputPipes = map[fileID]bool{}

func prepareOutput() {
	for _, fd := range []int{1, 2} {
		var stat unix.Stat_t
		if unix.Fstat(fd, &stat) == nil {
			outputPipes[idOf(&stat)] = true
		}
	}
	barrier := os.NewFile(uintptr(watchdog.CrashBarrier), "crash barrier")
	defer barrier.Close()
	_ = debug.SetCrashOutput(barrier, debug.CrashOptions{}) // without it, a panic's text may follow the exit
}

// blockIfOutput makes writes to a descriptor of such a pipe wait in the kernel, which stops the clock.
// Until a scan has found the descriptor, only the pipe's size keeps them from waiting.
func blockIfOutput(fd int, stat *unix.Stat_t) {
	if outputPipes[idOf(stat)] {
		_ = unix.SetNonblock(fd, false) // it may have been closed
	}
}
