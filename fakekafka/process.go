package fakekafka

import (
	"context"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
)

// Process is one incarnation of an [App]: it lasts from a start to the next exit or crash.
type Process struct {
	processHandle
	app  *App
	in   *supervisor.Incarnation
	link *process.Link

	addressIn atomic.Value // the result of placesOf for its command, if it has one
	lateDials atomic.Int64 // by franz-go and kafka-go, after the incarnation has ended
}

// Name returns the name given to [Cluster.Go] or [Cluster.Exec].
func (p *Process) Name() string { return p.app.name }

// Incarnation returns 1 for the application's first start, 2 after its first restart, and so on.
func (p *Process) Incarnation() int { return p.in.Number }

// Addrs returns the addresses at which this incarnation reaches the brokers. They require the same
// TLS and SASL settings as [Cluster.Addrs], and stop working when the incarnation ends.
func (p *Process) Addrs() []string { return p.link.Addrs() }

// Bootstrap returns the first of [Process.Addrs].
func (p *Process) Bootstrap() string { return p.Addrs()[0] }

// Context is canceled when the incarnation crashes or exits. Unlike the ctx of [Cluster.Go], it
// stays valid during a graceful stop.
func (p *Process) Context() context.Context { return p.in.Context() }

// Stopping reports whether [App.Stop] was called, so that no incarnation will follow this one.
func (p *Process) Stopping() bool { return p.in.Stopping() }

// Crash crashes this incarnation. Unlike [App.Crash] it does not wait, and the application is
// restarted. Call it from a fault rule or from the application to crash at an
// exact point. It does nothing if the incarnation has ended.
//
// The restart waits up to a second for the crashed function to return.
func (p *Process) Crash() { p.in.Crash() }

// Cleanup registers fn to run when this incarnation has exited or crashed, before the next one
// starts and before [App.Stop] returns. Use it for what the death of a real process causes, such as
// releasing a database lock. Functions run in reverse order and must not call methods of the App.
// A panic in fn fails the test, and the other functions still run.
//
// [App.Stop], [App.Crash] and a restart wait for fn. If it takes over a second, the test's log shows
// where it was registered. The incarnation is already disconnected when fn runs, so a Kafka client
// that fn closes can retry for a minute. Close it with defer instead.
func (p *Process) Cleanup(fn func()) {
	var location string
	if !goroutines.CalledByLibrary() { // a location in package external, for example, would mislead
		location = p.app.k.callSite()
	}
	p.in.Cleanup(fn, location)
}

// Evict removes the incarnation's members from the given groups, or from all groups if none is
// given, as their session timeouts would. It returns how many it removed.
func (p *Process) Evict(groups ...string) int {
	p.app.k.catchUp()
	defer p.app.k.settle()
	return p.link.Evict(p.app.k.scopedNames(groups))
}

// Expire evicts the incarnation's members, aborts its open transactions and releases the records
// that it has acquired, as their timeouts would. The clock does not move, so other clients keep
// theirs.
func (p *Process) Expire() {
	p.app.k.catchUp()
	p.link.Expire()
	p.app.k.settle()
}

// InMemory reports whether the cluster was started with [InMemoryNetwork].
func (k *Cluster) InMemory() bool { return k.core.Options.Memory != nil }

// cutOff disconnects the incarnation, and records a crash that had nothing to disconnect.
func (p *Process) cutOff() {
	k := p.app.k
	p.link.CutOff()
	if p.in.Crashed() && !k.isAborting() {
		// The crash of a child kills its clients. A search or servicetest can crash a process before it connects.
		isTestsOwnCrash := !k.hasFaults() && k.core.Options.Harness == nil
		p.link.Crashed(isTestsOwnCrash && !p.app.isChild)
	}
}

// reportBypasses reports, at the test's end, the crashed processes that have never used their addresses.
func (k *Cluster) reportBypasses() {
	k.tb.Helper()
	processes := k.embeddedNow().Processes
	defer processes.ForgetNames(k.core.Prefix)
	for _, b := range processes.Bypasses() {
		switch {
		case b.Scope != k.core.Prefix:
		case b.FailsTest:
			k.errorf("fakekafka: %s", b.Message)
		default:
			k.tb.Log("fakekafka: " + b.Message)
		}
	}
}
