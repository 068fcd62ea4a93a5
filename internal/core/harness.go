package core

import (
	"context"
	"sync/atomic"
)

// Harness has what package servicetest adds to one cluster. That package prints its own timelines,
// and varies the order of joins on purpose. Errors therefore have no timeline and do not advise
// Lockstep.
type Harness struct {
	// WrapContext, if set, replaces the ctx of each incarnation of a process.
	WrapContext func(ctx context.Context, process string) context.Context
	// AcceptsErrors turns NoProcessErrors off. A panic still fails the test.
	AcceptsErrors atomic.Bool
}
