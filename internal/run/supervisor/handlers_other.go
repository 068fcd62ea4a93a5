//go:build !linux

package supervisor

import "os"

// othersEndedBy finds none, because only Linux has /proc. On Windows, no status after a stop is a failure.
func (*group) othersEndedBy(os.Signal) []string { return nil }
