package servicetest

import (
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// An event is the kind of disturbance in a subtest.
type event int

const (
	none       event = iota
	deployment       // it excuses duplicates
	incident         // it also excuses an error of an instance
	searched         // each run with a fault is an incident
)

// A subtest plays a workload. The verdict follows in trial.finish.
type subtest struct {
	name  string
	event event
	play  func(*trial)
}

var subtests = []subtest{
	{"Backlog", none, backlog},
	{"Trickle", none, trickle},
	{"ScaleOut", deployment, scaleOut},
	{"RollingRestart", deployment, rollingRestart},
	{"Zombie", incident, zombie},
	{"BrokerRestart", incident, brokerRestart},
	{"Faults", searched, inWaves},
}

// minBacklog lets even a slow service reach the invalid records among its first inputs.
const minBacklog = 10

func backlog(r *trial) {
	r.commitFirstOffsets()
	r.ledger.SendToAll(r.inputFor(2*time.Second, minBacklog, 1200))
	if r.ExactlyOnce && r.transactional {
		r.ledger.SendAborted(10)
		r.ledger.SendToAll(1)
	}
	r.start("a")
	r.awaitDone()
	r.ledger.SendToAll(1) // a full batch must not be its last
	r.awaitDone()
	for _, risk := range r.ledger.Risks() {
		r.t.Log("servicetest: risk: " + risk)
	}
}

func trickle(r *trial) {
	r.needMembers()
	r.ledger.SkipTo(true, sampleSize)
	wasHandled := r.ledger.SendOptional()
	r.start("a")
	deliver := func(send func()) {
		r.g.Only(r.In).AwaitFetching(r.t) // again each time, because another member may have joined
		send()
		r.awaitDone()
	}
	cycle := max(r.latency+r.commitLag, time.Millisecond) // a coarse clock can measure 0
	for range min(max(4*time.Second/cycle, 1), 12) {
		deliver(r.sendOne)
	}
	if r.ledger.SkipTo(false, sampleSize) { // a batch without any result needs its commit too
		deliver(func() { r.ledger.Send(1) })
	}
	r.linger(time.Second+2*r.latency, never) // its timer finds nothing to flush
	deliver(func() { r.ledger.SendToAll(1) })
	if !wasHandled() {
		r.t.Log("servicetest: risk: a new group skipped the input that was sent before its start, as it does if it starts at the latest offset")
	}
}

func scaleOut(r *trial) {
	r.needMembers()
	if _, partitions := r.ledger.Round(); partitions < 2 {
		r.t.Skipf("the input is in only one partition of %s, so a second instance would have no work", r.In)
	}
	r.startWorking("a")
	r.underTraffic(func() {
		r.pileUp()
		r.start("b")
		r.settleFor(4*time.Second, "a", "b") // longer than the usual heartbeat interval
		r.requireRejoins("a", "b")
	})
	r.requireRecovery()
	if owners := r.ledger.Owners(); len(owners) == 1 {
		r.t.Logf("servicetest: cannot check that both instances work, because the assignor gave all input to %s", owners[0])
	}
}

func rollingRestart(r *trial) {
	r.needMembers()
	r.startWorking("a", "b")
	replace := func(name string) {
		mustLeave := !r.staysByDesign(name)
		r.meanwhile(func() { _ = r.apps[name].Stop() })
		if mustLeave {
			r.g.RequireLeft(r.t, name)
		}
		_ = r.apps[name].Restart()
		r.settle("a", "b")
	}
	r.underTraffic(func() {
		r.pileUp()
		replace(r.working("a"))
		second := r.working("b")
		if !r.holdAfterPoll(second) {
			r.pileUp()
		}
		replace(second)
	})
	r.requireRecovery()
}

func zombie(r *trial) {
	r.needMembers()
	r.startWorking("a", "b")
	name := r.working("a")
	r.underTraffic(func() {
		r.pileUp()
		paused := r.apps[name].Process()
		_ = r.g.Member(name).Pause()
		r.linger(time.Second/4, never) // its next write and commit are now held
		paused.Expire()
		// The other instance need not finish the takeover, because the zombie may hold a lock.
		r.linger(r.timeouts.Short, r.ledger.DoneSoFar())
		core.Of(r.k).Embedded().Faults.LiftPauses() // Resume would fail if a restart has ended the pause
		r.settle("a", "b")
	})
}

// brokerRestart has a busy and an idle instance, because an outage reaches them through different calls.
func brokerRestart(r *trial) {
	const outage = 10 * time.Second
	names := []string{"a", "b"}
	if !r.joins { // a second instance would read the same partitions
		names = names[:1]
	}
	r.startWorking(names...)
	idle := map[string]string{"a": "b", "b": "a"}[r.working("a")]
	fetches := r.k.On(fakekafka.Fetch).From(idle).Optional().Delay(outage)
	r.ledger.SendToAll(1) // this ends the fetches that the rule has missed
	r.linger(outage/5, r.ledger.DoneSoFar())
	r.underTraffic(func() {
		r.pileUp()
		r.window += r.ledger.Unhandled() // so that input also arrives during the outage
		fetches.Remove()
		r.meanwhile(func() {
			var wg sync.WaitGroup
			for _, b := range core.Of(r.k).Brokers() {
				wg.Go(func() { _ = r.k.Broker(b.ID).RestartAfter(outage) })
			}
			wg.Wait()
		})
	})
	if r.joins {
		r.settle(names...)
	}
}

// inWaves is the workload of each run of the search. A fault hits the first waves, and the commit of
// a later wave then passes over any record that the service has dropped.
func inWaves(r *trial) {
	wave := r.inputFor(time.Second, 4, 12)
	r.commitFirstOffsets()
	r.ledger.SendToAll(wave)
	r.start("a")
	r.await(func() bool { return r.k.Requests(fakekafka.Fetch).Count() > 0 })
	for range 2 {
		r.linger(time.Second+2*r.latency, r.ledger.HandledSoFar())
		r.ledger.SendToAll(wave)
	}
}

func withFaults(c search.Config) search.Config {
	c.CoreOnly, c.MaxFailures = true, 1
	c.Faults = []schedule.Kind{
		schedule.Stall, schedule.CrashAfter, schedule.CrashBefore, schedule.RejectedWrite,
		schedule.RejectedPartition, schedule.DropConnection, schedule.UnreadablePartition,
	}
	c.Filter = func(f schedule.Fault) bool {
		switch f.Kind {
		case schedule.CrashBefore: // it comes after a write to a database that the search cannot see
			return !schedule.IsEffect(f.Step.API)
		case schedule.DropConnection: // it is the rejected write of a database
			return f.Step.API == fakekafka.External
		}
		return true
	}
	return c
}
