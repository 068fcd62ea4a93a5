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
	// BeforeStep, if set, is called before each call of a process to another system. It may block. Its
	// error replaces the call.
	BeforeStep func(p Process, name string, call Call) error
	// AwaitRestart, if set, is called before the restart of a failed process. It may block until ctx ends.
	// If it returns true, it replaces the usual backoff.
	AwaitRestart func(ctx context.Context, process string) bool
	// AcceptsErrors replaces Options.OnError.
	AcceptsErrors atomic.Bool
	// ChildPanicsFail makes the panic of a Go child fail a run without faults, even if errors do not.
	ChildPanicsFail bool
}

// ProcessFailure is the detail of the symptom with which a process fails the test of a Harness or a search.
type ProcessFailure struct {
	Name    string
	Summary string // the error in one line
	Panic   string // the first line of a child's panic, or ""
}
