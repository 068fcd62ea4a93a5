package search

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/inject"
)

// maxAutomatic is the most runs that the command executes at once unless it is told to.
const maxAutomatic = 16

// pace is how the search starts runs beside each other.
type pace struct {
	// automatic reports that the search chose to execute several runs at once. The user has then not
	// promised that they share nothing.
	automatic bool
	gap       time.Duration // between two starts, so that the runs do not wait for a core
	next      time.Time     // of the next start
	stalls    int           // beside other runs, and not alone
	startOver bool          // the results so far are void
}

// delay returns how long the next run should wait before it starts beside others. The gap suits an idle
// machine. On a busy one, the run also waits while each core has a process that is starting.
func (s *search) delay() time.Duration {
	if wait := time.Until(s.pace.next); wait > 0 || !s.pace.automatic {
		return wait
	}
	const slowest, recheck = 10, 50 * time.Millisecond // a slower start probably hangs
	s.mu.Lock()
	live := slices.Collect(maps.Keys(s.live))
	s.mu.Unlock()
	starting := 0
	for _, in := range live {
		starting += in.BeforeFirstStep(slowest * s.baseline.Startup)
	}
	if starting >= runtime.GOMAXPROCS(0) {
		return recheck
	}
	return 0
}

// track keeps a run in s.live until it ends.
func (s *search) track(in *inject.Run) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.live[in] = true
	in.OnEnd(func(bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.live, in)
	})
}

// trySimultaneous checks that two runs without faults can execute at once, and then lets the search
// do the same. It does nothing unless the command knows of nothing that runs share.
func (s *search) trySimultaneous() bool {
	if s.Command == nil || s.ownParallel {
		return false
	}
	cpu, isolated := s.Command.Isolated()
	if !isolated {
		return false
	}
	s.status("running twice at once without faults, to compare the output")
	var both [2]result
	var wg sync.WaitGroup
	for i := range both {
		wg.Go(func() { both[i] = s.try(attempt{exact: true}) })
	}
	wg.Wait()
	s.uncounted++
	for _, res := range both {
		if res.Ending == inject.Cut { // the search has ended
			return false
		}
		if why := s.disturbed(res); why != "" {
			s.uncounted++
			s.fallBack("two simultaneous runs without faults disturbed each other: " + why + res.workerError())
			return false
		}
	}
	// A start is mostly computation, and about a third of the runs have a second one. The measured
	// time lacks that of descendants which no parent has waited for.
	cpu = max(cpu, s.baseline.Startup) * 4 / 3
	s.Parallel, s.pace = maxAutomatic, pace{automatic: true, gap: cpu / time.Duration(runtime.GOMAXPROCS(0))}
	return true
}

// disturbed returns how a run without faults differs from the first one, or "".
func (s *search) disturbed(res result) string {
	switch {
	case res.Failure != nil:
		return firstLine(res.Failure.Text)
	case res.Ending != inject.Finished:
		return "one did not end"
	case res.Baseline.Starts > s.baseline.Starts:
		return "a worker exited and was started again"
	case s.judge.Compare(res.judged) != nil:
		return "they wrote different records"
	}
	return ""
}

func (s *search) fallBack(why string) {
	s.Parallel, s.pace.automatic, s.pace.gap = 1, false, 0
	s.report.Serial = why
	s.reporter.Notice("continuing with one run at a time, because " + why)
}

// workerError returns a remark with the error that a worker has printed, or "".
func (r result) workerError() string {
	if r.judged == nil || r.judged.WorkerError() == "" {
		return ""
	}
	return " (" + r.judged.WorkerError() + ")"
}

// blameOthers handles a failure that occurred beside other runs and did not recur alone. Those runs
// may also have hidden a failure, so a search that has found none starts over.
func (s *search) blameOthers(res result) {
	if s.pace.automatic {
		s.fallBack(fmt.Sprintf("%q failed beside other runs and passed alone (%s)%s", res.Fired, firstLine(res.Failure.Text), res.workerError()))
		s.pace.startOver = len(s.report.Failures) == 0
	}
}

// noteStall handles a stall that did not recur alone. One may be the application's own.
func (s *search) noteStall() {
	if s.pace.stalls++; s.pace.automatic && s.pace.stalls > 1 {
		s.fallBack("runs stalled beside others and passed alone")
	}
}

func firstLine(text string) string {
	first, _, _ := strings.Cut(text, "\n")
	return first
}
