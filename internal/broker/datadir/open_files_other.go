//go:build !unix

package datadir

import "math"

// descriptorLimit returns how many files the process may open. Windows has no practical limit.
func descriptorLimit() uint64 { return math.MaxUint64 }
