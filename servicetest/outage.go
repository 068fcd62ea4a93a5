package servicetest

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file has the workloads that stop a busy instance while the brokers or its store are down.

const (
	longOutageTime   = 50 * time.Second // franz-go retries for up to 45 s
	defaultStopLimit = 30 * time.Second // the default of Kubernetes
)

// franzLeave is the function in which franz-go's Close waits for the brokers.
const franzLeave = goroutines.FranzGo + "pkg/kgo.(*Client).LeaveGroupContext"

// longOutage stops the busy instance and starts it again, while the idle one must outlast the outage.
func longOutage(b *testbed) {
	outage(b, longOutageTime, func(busy string) {
		isTimed := b.service.runs(stopInOutageName)
		if !isTimed && !b.service.runs("Faults") { // the user accepts neither a slow stop as a failure, nor a crash
			return
		}
		b.linger(time.Second, never) // its requests have begun to fail
		b.event("instance %q was told to stop during an outage of %s, and was then started again", busy, longOutageTime)
		b.stopOrKill(busy, func() {
			if isTimed {
				b.reportSlowStop(busy, "the brokers were unreachable", stopInOutageName)
			}
		})
		_ = b.apps[busy].Restart()
		b.event("all brokers refused connections for %s", longOutageTime)
	})
}

func stopWithoutStore(b *testbed) {
	b.startWorking("a")
	b.disturb()
	b.event(`instance "a" was told to stop while all its calls failed, and was then started again`)
	send := b.input.Prepare(b.profile.wave())
	repair := b.impose(plan.Round{Condition: plan.FailingCalls}, 0)
	func() {
		defer repair()
		send()
		b.linger(time.Second+b.profile.latency, never) // its calls have begun to fail
		b.stopOrKill("a", func() { b.reportSlowStop("a", "its store was down", "StopWithoutStore") })
	}()
	b.restart("a")
	b.input.SendToAllValid() // its commit passes over any input that the service has dropped
}

// stopOrKill stops an instance as Kubernetes does. After the limit, it calls late and crashes the instance.
func (b *testbed) stopOrKill(name string, late func()) {
	app, stopped := b.apps[name], make(chan struct{})
	b.isStopped[name] = true
	defer delete(b.isStopped, name)
	go func() {
		defer close(stopped)
		_ = app.Stop()
	}()
	b.t.Cleanup(func() { <-stopped })
	if !b.linger(b.stopLimit, func() bool { return concurrent.Closed(stopped) }) {
		late()
		b.note(report.Note{Text: fmt.Sprintf("%s; it was killed after %s", b.observer.LatestNote(), b.stopLimit)})
		app.Crash()
	}
	<-stopped
}

// reportSlowStop reports an instance that is still stopping. skip is the name that accepts that.
func (b *testbed) reportSlowStop(name, while, skip string) {
	p := &report.Problem{
		Kind: verdict.SlowStop, Instance: name, Signature: skip,
		Headline: fmt.Sprintf("instance %q has not returned within %s of its stop, which began while %s", name, b.stopLimit, while),
		Facts:    []string{fmt.Sprintf("to accept a slower stop, put a WaitLimit above %s in Service.Options, or add %q to Service.Skip", b.stopLimit, skip)},
	}
	if label, _ := core.Of(b.k).Resources(b.apps[name].Process()); label.IsIn(franzLeave) && skip == stopInOutageName {
		p.Cause = report.SlowCloseOfFranzGo
	}
	w := diagnose.Wait{For: diagnose.ProcessesOnly, Process: b.k.Name(name), Unfinished: true}
	b.reportWait(p, nil, w, nil)
}
