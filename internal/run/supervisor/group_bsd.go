//go:build unix && !linux

package supervisor

import "syscall"

func dieWithParent(*syscall.SysProcAttr) {}

// onlyZombies is always false, because the init process of these systems reaps orphans.
func (*group) onlyZombies() bool { return false }

// hasOthers is always false, because these systems have no /proc. A worker is noticed only if it
// outlives its script.
func (*group) hasOthers() bool { return false }
