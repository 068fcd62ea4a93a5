//go:build unix && !linux

package supervisor

import "syscall"

func dieWithParent(*syscall.SysProcAttr) {}

// onlyZombies is always false, because the init process of these systems reaps orphans.
func (*group) onlyZombies() bool { return false }
