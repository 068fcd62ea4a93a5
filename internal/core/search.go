package core

import (
	"context"
	"time"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// InSearch returns the fakekafka.Option that attaches a run to a cluster. It must be the last option.
func InSearch(run Run) func(*Target) error {
	return Option(func(o *Options) (err error) {
		o.Search, o.Broker.Retention = run, run.GateRetention
		if storage := &o.Broker.Storage; storage.Path != "" {
			storage.Path, err = run.DataDir(storage.Path)
		}
		return err
	})
}

// Process is a *fakekafka.Process.
type Process = schemas.Process

// Run is one run of a search, as its cluster sees it.
type Run interface {
	// DataDir returns the directory to use in place of the configured one.
	DataDir(configured string) (string, error)
	// Limit replaces context.WithTimeout for the waits of the test.
	Limit(time.Duration) (context.Context, context.CancelFunc)
	// WaitEnded is called when a wait succeeds, or reaches the deadline of its context.
	WaitEnded(expired bool)
	// GateRetention is the cluster's metadata.RetentionGate.
	GateRetention(hasSkipped bool, check func() (isDue bool))
	// HasFaults reports whether the run's schedule has any.
	HasFaults() bool
	// Disturbing reports whether the search has added a member to a group, and the group has yet to
	// recover from it. The control loop is notified when that ends. It may be called on the loop.
	Disturbing() bool
	// Stopping reports whether a process that the search has told to stop is still running. It is
	// notified and may be called like Disturbing.
	Stopping() bool
	// HidesGuests reports whether such members, called guests, have joined a group although the
	// scenario does not list TakePartitions. It stays true after they leave, and may be called on the loop.
	HidesGuests(group string) bool
	// IsGuest reports whether a client ID is that of a guest.
	IsGuest(client string) bool
	// CalledByTest reports whether the caller is the scenario's Test, on its own goroutine.
	CalledByTest() bool
	// Started is called before an incarnation runs.
	Started(p Process, c Controls)
	// ShortTimers is called when an incarnation configures a client with an adapter's short timers.
	ShortTimers(p Process)
	// Exclusive is called when an adapter has to clean up global state after its bubble.
	Exclusive()
	// ScopeEnding is called before the topics and groups of a scope are deleted.
	ScopeEnding(prefix string)
	// Step runs a call to another system.
	Step(p Process, name string, call Call, fn func() error) error
}

// Controls are the operations on an incarnation that only a search uses.
type Controls struct {
	// App is its *fakekafka.App.
	App interface {
		Stop() error
		Crash()
	}
	// Stopping is closed when the test stops, restarts or crashes the application.
	Stopping <-chan struct{}
	// Running reports whether the application runs or will be restarted.
	Running func() bool
	// Crashed reports whether a crash has ended the incarnation.
	Crashed func() bool
	// WaitLimit is the cluster's or scope's limit for one wait.
	WaitLimit time.Duration
	// Redeploy asks the incarnation to stop gracefully. The next one starts when it has ended.
	Redeploy func()
	// MissedStop reports whether the incarnation is a child on Windows that has not handled a request
	// to stop and then exited.
	MissedStop func() bool
	// HasChild reports whether the incarnation has begun to run a command.
	HasChild func() bool
	// RestartAtExit makes the next incarnation start even if this one exits without an error.
	RestartAtExit func()
	// JoinOutcomes returns true for each group that the incarnation has joined, and false for each
	// other group for which it has used up its time to join.
	JoinOutcomes func() map[string]bool
	// ExpectNoJoin keeps the waits for these groups from giving the incarnation that time.
	ExpectNoJoin func(groups []string)
	// Replicate starts a second instance, which ends with the first, and returns its name. It
	// returns "" if the application is stopping or already has one.
	Replicate func() string
}
