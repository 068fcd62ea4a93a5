package core

import (
	"errors"
	"sync/atomic"
)

// Call tells a search which call an External step is, among those with its name.
type Call struct {
	Content uint32 // a hash of at most [ContentBits] bits, or 0 if the content is unknown
	Lane    uint64 // the goroutine or connection; the calls of one lane have a fixed order
	HTTP    bool   // the caller turns [ErrUnavailable] into a response
	// HidesTimeout means that an HTTP call has yet to reach a transport that may have its own timeout.
	HidesTimeout bool
	// Withheld, if not nil, is set before a fault holds or fails the call ahead of its effect.
	Withheld *atomic.Bool
	// IsAbandoned, if not nil, reports whether the context or the connection of the call has ended.
	IsAbandoned func() bool
}

// ErrUnavailable is the result of an HTTP step that is not forwarded and gets the status 503.
var ErrUnavailable = errors.New("503 Service Unavailable (injected by explore)")

// ContentBits is small, so that a report reveals little about the content.
const ContentBits = 24

// ProcessHandle is embedded in *fakekafka.Process.
type ProcessHandle struct {
	cluster *Cluster
	step    *stepFunc // a pointer keeps a Process comparable
	suspend *suspendFunc
	exit    *exitHooks
}

type stepFunc = func(name string, call Call, fn func() error) error

type suspendFunc = func(name string) (resume func())

// NewProcessHandle returns the handle of a process.
func NewProcessHandle(c *Cluster, step stepFunc, suspend suspendFunc) ProcessHandle {
	return ProcessHandle{c, &step, &suspend, new(exitHooks)}
}

func (h *ProcessHandle) coreProcess() *ProcessHandle { return h }

type processHolder interface{ coreProcess() *ProcessHandle }

// InRun reports whether a search watches the steps of a process.
func InRun(p processHolder) bool { return p.coreProcess().cluster.Options.Search != nil }

// Step is fakekafka.Process.Step with a description of the call. It leaves [AwaitServer] to fn.
func Step(p processHolder, name string, call Call, fn func() error) error {
	return (*p.coreProcess().step)(name, call, fn)
}

// SuspendStep makes waits ignore one step with that name. The step's function must be running from
// this call until the only call of resume.
func SuspendStep(p processHolder, name string) (resume func()) {
	return (*p.coreProcess().suspend)(name)
}
