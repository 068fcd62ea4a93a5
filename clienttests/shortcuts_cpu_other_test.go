//go:build !linux

package clienttests

import "time"

// clientCPU is measured only on Linux.
func clientCPU(*jvm) time.Duration { return 0 }
