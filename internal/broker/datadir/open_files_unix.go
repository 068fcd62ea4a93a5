//go:build unix

package datadir

import "syscall"

// descriptorLimit returns how many files the process may open.
func descriptorLimit() uint64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 256 // the lowest common default
	}
	return uint64(limit.Cur)
}
