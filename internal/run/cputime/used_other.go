//go:build !unix

package cputime

import "time"

// Used returns zeros, which stand for unknown times. Windows does not add up the time of child
// processes, and that of this process alone would be misleading.
func Used() (self, children time.Duration) { return 0, 0 }
