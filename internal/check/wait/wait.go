// Package wait runs every wait of the Go API, so that a rule about waits is written once.
//
// A context form describes its wait with a [Spec] and calls [Runner.Until]. An Await method gets a
// context from [Runner.Limit], calls its context form, and fails the test if that returns an error.
// A wait is woken by the change that it waits for. Only [Poll] polls, because the brokers cannot see
// a change in a database.
//
// Each cluster and each scope has one Runner. A wait that blocks on a channel, such as App.Exited,
// uses [Runner.Run]. progress.Joiners extends a wait that has passed to the processes that are
// still starting.
//
// A condition runs on the control loop, so groups and transactions do not change during it.
// Produce, Fetch and acknowledgements run on other goroutines, and can change a partition
// meanwhile. Each condition must therefore read values that were true at the same moment:
//   - Lag and idleness read what lowers the lag first, and all log ends last.
//   - The states of a share group's records are read under one lock.
//   - Fetching sees one request of each connection (ledger.Instant).
//   - The order of records in several partitions is read again if the topic has grown, until two
//     results agree.
//
// The other conditions read one value, or values that only grow.
package wait

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
)

// Runner runs the waits of one cluster or scope.
type Runner struct {
	Cluster *core.Cluster
	// Ended returns an error if the cluster has closed because its test has ended.
	Ended func() error

	running running
}

// Spec describes one wait.
type Spec struct {
	// Wanted completes "wanted ..." in a failure.
	Wanted string
	// Check evaluates the condition, and describes what it saw. It may leave out a description that
	// is expensive, unless explain is set or the result is Never. It runs on the control loop.
	Check func(explain bool) (result Result, saw string)
	// Changed, if set, makes Check run on the caller's goroutine instead, where it may call the
	// user's code. It runs on the loop, and reports whether Check could have another result now.
	Changed func() bool
	// Drain makes Check count only once the brokers have processed what clients wrote before the
	// wait. A producer with acks=0 returns while its request is still in the socket.
	Drain bool
	// Group is the group that the wait is about, or "". AllGroups means that it is about each group
	// of the scope. Once the wait has passed, a group's next change does not race with its last one.
	Group     string
	AllGroups bool
	// Size is set for a wait for the group's members. Lockstep lets the group grow to that size,
	// unless it is coordinator.AnySize.
	Size *int
	// AwaitsSearch makes the wait continue while a search changes a group. The other waits must not: an
	// application that calls one could block that change.
	AwaitsSearch bool
	// Checker, if set, is the one that Check uses. Check then runs only when it could have another result.
	Checker *progress.Checker
	// Joiners, if set, extends the wait to the processes that may be about to join its group.
	Joiners *progress.Joiners
}

// Result is the state of a condition.
type Result int

// The results.
const (
	NotYet Result = iota
	Met
	Never // no later change can meet it
)

// Condition returns the Check of a condition that always describes what it saw.
func Condition(check func() (ok bool, saw string)) func(bool) (Result, string) {
	return func(bool) (Result, string) { return ResultOf(check()) }
}

// ResultOf returns Met or NotYet, and passes saw through.
func ResultOf(ok bool, saw string) (Result, string) {
	if ok {
		return Met, saw
	}
	return NotYet, saw
}

// Until waits until the condition is met. A condition that is met wins over a context that has ended.
func (r *Runner) Until(ctx context.Context, s Spec) error {
	return r.Run(ctx, func() error {
		e := &evaluation{Runner: r, Spec: s, end: spanOf(ctx).over(), unprocessed: func() []string { return nil }}
		began := time.Now()
		if s.Changed != nil && s.Drain { // Check has effects, so it cannot run before the drain
			if err := r.drain(ctx); err != nil {
				return err
			}
		}
		err := e.await(ctx)
		if err == nil && s.Joiners != nil && s.Joiners.Running && ctx.Err() == nil {
			r.Yield()
			s.Joiners.Blocked = true
			err = e.await(ctx)
		}
		return e.errorOf(err, began)
	})
}

// Yield waits until the other goroutines of the caller's bubble are blocked. It does not use
// synctest.Wait, because a wait can run beside the test, whose own call of it would then panic.
func (r *Runner) Yield() {
	if !bubble.Yield() {
		r.embedded().Journal.NoteTimeLimit("a check continues", bubble.YieldLimit, "goroutines of the bubble are still running")
	}
}

// Drained waits until the brokers have processed what clients have written.
func (r *Runner) Drained(ctx context.Context) error {
	return r.Run(ctx, func() error { return r.drain(ctx) })
}

// drain returns at once on a real cluster, whose sockets cannot be inspected.
func (r *Runner) drain(ctx context.Context) error {
	if b := r.embedded(); b != nil {
		return b.Servers.AwaitDrain(drainLimit(ctx), r.Cluster.Prefix)
	}
	return nil
}

// Run runs a wait that blocks by its own means until ctx ends. It shows the wait to lockstep, and
// reports its end to a search.
func (r *Runner) Run(ctx context.Context, wait func() error) error {
	if b := r.embedded(); b != nil {
		b.CatchUp()
	}
	defer r.running.begin(ctx)()
	err := wait()
	expired := err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded)
	if search := r.Cluster.Options.Search; search != nil && (err == nil || expired) {
		search.WaitEnded(expired)
	}
	return err
}

// embedded returns nil on a real cluster.
func (r *Runner) embedded() *broker.Cluster {
	e, _ := r.Cluster.Backend.(backend.Embedded)
	return e.Cluster
}

// evaluation is a wait in progress.
type evaluation struct {
	*Runner
	Spec
	end         time.Time       // when its time is over, or zero
	unprocessed func() []string // describes the connections that have yet to drain

	result Result
	saw    string
}

// await returns nil once the result is Met or Never. Otherwise it returns why the wait has ended.
func (e *evaluation) await(ctx context.Context) (err error) {
	b, embedded := e.Cluster.Backend, e.embedded()
	decided := func() bool { return e.evaluate(false) }
	if e.Changed != nil {
		for err == nil && !decided() {
			err = cmp.Or(b.Await(ctx, e.Changed), ctx.Err())
		}
		if err != nil && e.evaluate(true) {
			return nil
		}
		return err
	}
	switch {
	case embedded == nil: // a real cluster's sockets cannot be inspected
	case e.Drain:
		e.unprocessed = embedded.Servers.StartDrain(e.Cluster.Prefix).Pending
	default:
		embedded.Servers.AwaitArrivals() // Check may ask whether a client has closed
	}
	if embedded != nil && e.Size != nil {
		err = embedded.Controls.Await(ctx, e.Group, *e.Size, decided)
	} else {
		err = b.Await(ctx, decided)
	}
	if err != nil && errors.Is(err, ctx.Err()) && b.CheckOpen() == nil {
		if embedded != nil && e.Drain { // this waits only if TestFailed has ended ctx
			_ = b.Await(drainLimit(ctx), func() bool { return len(e.unprocessed()) == 0 })
		}
		// Check once more for the full description. The condition may hold by now.
		if b.Look(func() { e.evaluate(true) }); e.result != NotYet && b.Err() == nil {
			return nil
		}
	}
	return err
}

// evaluate reports whether the result is Met or Never. last means that the wait's context has ended.
func (e *evaluation) evaluate(last bool) bool {
	// These come first, so that Check sees the effects of all that they no longer report.
	pending, searchWork := e.unprocessed(), ""
	if e.AwaitsSearch {
		searchWork = e.searchWork(last)
	}
	switch e.check(last); {
	case e.result != Met:
	case len(pending) > 0:
		e.result, e.saw = NotYet, strings.Join(pending, "; ")
	case searchWork != "":
		e.result, e.saw = NotYet, "that state, but "+searchWork
	}
	switch {
	case e.Joiners == nil:
	case e.Joiners.Passes(e.result == Met, e.end, last):
		e.result = Met
	case e.result == Met:
		e.result, e.saw = NotYet, "that state, but a process is starting"
	}
	if e.result == Met {
		e.noteWaitPassed()
	}
	return e.result != NotYet
}

// check calls Check, unless the checker knows that it would fail again.
func (e *evaluation) check(explain bool) {
	if e.Checker == nil {
		e.result, e.saw = e.Check(explain)
		return
	}
	e.result = NotYet
	e.Checker.Evaluate(explain, func() (met bool) {
		e.result, e.saw = e.Check(explain)
		return e.result != NotYet
	})
}

// noteWaitPassed tells the wait's groups. It runs on the loop if there are any.
func (e *evaluation) noteWaitPassed() {
	switch b := e.embedded(); {
	case b == nil:
	case e.AllGroups:
		for _, id := range e.Cluster.GroupIDs() {
			b.Groups.Clients(id).WaitPassed()
		}
	case e.Group != "":
		b.Groups.Clients(e.Group).WaitPassed()
	}
}
