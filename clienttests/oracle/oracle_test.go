//go:build long

// Package oracle checks the group assertions, getters and waits against what real clients see.
//
// A seed selects a client, an application and a history of steps. The application may start at the
// latest offset, never commit, seek, or be slow. After each change, the test waits until the clients
// have settled and compares fakekafka's results with the truth. The truth comes only from the
// clients' callbacks, polls and requests and from the test's own actions, with these exceptions:
//
//   - A removed member owns nothing, until a reload undoes its removal.
//   - A static restart is neither a move nor an interruption.
//   - A lost record need not be reported if a client has fetched on from it, or has chosen an offset
//     to which a response with the record leads. The requests of a correct application are the same.
//
// A check that says "cannot check" about a correct application fails the history, unless
// doubts_test.go lists the case as an exception.
//
// To run it:
//
//	go test -tags long ./clienttests/oracle -seeds 2000 -timeout 1h    # a long run
//	go test -tags long ./clienttests/oracle -first 17 -seeds 1 -v      # one seed, with its record
package oracle

import (
	"flag"
	"fmt"
	"runtime/debug"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const defaultSeeds = 48

var (
	seeds      = flag.Int("seeds", defaultSeeds, "number of histories")
	first      = flag.Int("first", 0, "seed of the first history")
	concurrent = flag.Int("concurrent", 36, "number of histories that run at once over TCP")
	limit      = flag.Duration("limit", time.Minute, "time after which a wait counts as stuck")
	only       = flag.String("client", "", "run only the seeds whose profile name contains this text")
)

func TestHistories(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // the heap is small, and collections were a fifth of the CPU time
	var seen coverage
	tcp, bubbles := make(chan int, *seeds), make(chan int, *seeds)
	for seed := *first; seed < *first+*seeds; seed++ {
		if p := profileOf(seed); p.selected() && p.bubble {
			bubbles <- seed
		} else if p.selected() {
			tcp <- seed
		}
	}
	close(tcp)
	close(bubbles)

	var workers sync.WaitGroup
	work := func(queue chan int, run func(*testing.T, func(*testing.T))) {
		workers.Go(func() {
			for seed := range queue {
				t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
					run(t, func(t *testing.T) { runHistory(t, seed, &seen) })
				})
			}
		})
	}
	// A history in a bubble never waits, so several of them would starve the others. Those over TCP
	// mostly wait, so more of them run at once than t.Parallel would allow.
	work(bubbles, synctest.Test)
	for range *concurrent {
		work(tcp, func(t *testing.T, f func(*testing.T)) { f(t) })
	}
	workers.Wait()

	t.Log("coverage:\n", seen.String())
	if !t.Failed() && *first == 0 && *only == "" && seen.count("history") >= availableSeeds(defaultSeeds) {
		seen.requireComplete(t)
	}
}

// availableSeeds returns how many of the first n seeds this build can run.
func availableSeeds(n int) (available int) {
	for seed := range n {
		if profileOf(seed).selected() {
			available++
		}
	}
	return available
}

const stepsPerHistory = 9

func runHistory(t *testing.T, seed int, seen *coverage) {
	seen.add("history")
	w := newWorld(t, seed, seen)
	defer w.close()
	seen.add("client: " + w.name)
	w.begin()
	for range stepsPerHistory {
		w.run(w.nextStep())
	}
	w.runDeliverySteps()
	for _, s := range []step{dropStep, pauseStep} {
		if s.allowed(w) {
			w.run(s)
		}
	}
	if w.lib.overlaps && w.protocol == eager {
		w.run(overlapStep)
	}
}
