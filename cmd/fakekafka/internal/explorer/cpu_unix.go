//go:build unix

package explorer

import (
	"syscall"
	"time"
)

// childrenCPU returns the CPU time of the child processes that have ended.
func childrenCPU() time.Duration {
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage) != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
