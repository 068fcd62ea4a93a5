//go:build unix && !linux

package supervisor

import "syscall"

func dieWithParent(*syscall.SysProcAttr) {}
