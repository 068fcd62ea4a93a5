//go:build unix

package cputime

import (
	"syscall"
	"time"
)

// Used returns the CPU time of this process, and that of its children that have ended. A time that is
// unknown is 0.
func Used() (self, children time.Duration) {
	return usedBy(syscall.RUSAGE_SELF), usedBy(syscall.RUSAGE_CHILDREN)
}

func usedBy(who int) time.Duration {
	var usage syscall.Rusage
	if syscall.Getrusage(who, &usage) != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
