package servicetest

import (
	"strings"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/run/leftovers"
)

// Run tests a service in these subtests, each on its own cluster:
//
//	Backlog         enough input to fill batches waits for the start
//	Trickle         single records arrive, so timers must flush and commit
//	ScaleOut        a second instance joins a working group
//	RollingRestart  two instances stop with work in progress, and are replaced
//	Zombie          an instance is paused until it expires, and resumes
//	BrokerRestart   connections are refused for 10 seconds
//	BrokenWrites    writes lose their connection, while commits work
//	Faults          a search tries stalls, crashes, rejected writes and failed fetches
//
// In each, every input must get its result. Except in BrokenWrites, it must also be committed, and
// there must be no other output. A duplicate fails the first two subtests, and an error of an
// instance fails the first four.
//
// Those are all that go test -short runs. Otherwise these run too:
//
//	BusyJoin        an instance joins while the other has a deep backlog, and slow or failing work
//	Idle            after a rebalance and a failed commit, it is idle and stops; no offset may move back
//	OddInput        a tombstone, a truncated value or a missing field must not stop the service
//	LongOutage      it must recover from an outage of 50 seconds
//	Acks            it must write with acks=all
//	Churn           one instance runs through rounds that each combine input, slow or failing
//	                requests, and an event such as a rebalance
//
// So do four parts of other subtests, which [Service.Skip] can name:
//
//	MoreFaults        Faults also tries outages, lost responses and the HTTP status 503
//	LongBrokenWrites  the writes of BrokenWrites fail for 12 seconds instead of 3
//	HeldCalls         ScaleOut and RollingRestart also hold a call to a store during their event
//	AimedCrash        after a subtest that sees a commit ahead of its result, an instance crashes there
//
// Strict adds what a correct service may decline:
//
//	AbortedInput      it must ignore aborted transactions, and cross gaps in the offsets
//	NewGroup          it must handle the input that was waiting before its first start
//	CleanStop         it must repeat nothing after a clean stop
//	StopWithoutStore  it must stop within 30 seconds while its store is down
//	StopInOutage      and while the brokers are down; this is a part of LongOutage
//
// With the field Churn, that subtest has about a dozen rounds instead of four, and commits must also advance
// under steady input. LongChurn then adds all combinations, disturbances of minutes, and leaks. It needs
// -tags faketime.
//
// Run first sends a few records to measure the service's pace. If the first of them gets no correct
// result, Run reports that and skips the subtests. If a result is missing or wrong without any
// disturbance, it skips the unfinished disturbances. A failure that loses nothing skips no subtest.
//
// The subtests run concurrently; [Service.Setup] limits how many. They run one at a time if Reset or
// Stored is set outside Setup, or if the first cluster sees a call of t.Setenv or t.Chdir. Run returns
// when all have ended.
func Run(t *testing.T, service Service) {
	t.Helper()
	s, err := newSuite(t, service)
	if err != nil {
		t.Fatalf("servicetest: %v", err)
	}
	defer s.cancel()
	defer leftovers.Sweep()

	subtests := service.subtests()
	if !s.probe() {
		for _, sub := range subtests {
			t.Run(sub.name, func(t *testing.T) {
				if s.runs.left > 0 {
					s.runs.add(s.runsOf(sub))
				}
				t.Skip("the probe has failed before its first result")
			})
		}
		s.summarize()
		return
	}
	if s.profile.instances > 2 { // the subtests that mostly wait must not wait for their turn too
		sorted.Stable(subtests, func(a, b subtest) int { return int(b.cost.fixed/longOutageTime - a.cost.fixed/longOutageTime) })
	}
	var wg sync.WaitGroup
	slots := make(chan struct{}, (s.profile.instances+1)/2) // a subtest has up to two instances
	for _, sub := range subtests {
		slots <- struct{}{}
		done := func() {}
		if sub.runner == ownCluster { // a search admits each of its runs
			done = s.admit()
		}
		wg.Go(func() {
			defer func() { <-slots }()
			defer done()
			t.Run(sub.name, func(t *testing.T) { s.run(t, sub) })
		})
	}
	wg.Wait()
	s.summarize()
}

func (s *suite) summarize() {
	t := s.t
	t.Helper()
	if s.runs.left > 0 {
		t.Error("servicetest: " + s.explainDeadline())
	}
	if summary := s.report.Summary(); summary != "" {
		t.Error("servicetest: " + strings.TrimSuffix(summary, "\n"))
	}
	if risks := s.report.Risks(); risks != "" {
		t.Log("servicetest: " + strings.TrimSuffix(risks, "\n"))
	}
}
