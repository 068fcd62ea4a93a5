//go:build (long || e2e) && !unix

package storage

import "testing"

// Windows has no limit on open files and does not remove them.
func (program) testUnix(*testing.T) {}
