package servicetest

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/run/cputime"
	"github.com/fakekafka/fakekafka/internal/search"
)

// A profile is what a first run has shown about the service. It sizes the workloads.
type profile struct {
	startup   time.Duration // from the start to the first result
	latency   time.Duration // from a single input to its result
	commitLag time.Duration // from the first result to its commit
	perRecord time.Duration // what each further input adds to latency

	joins         bool // it is a member of the group, and does not assign partitions itself
	transactional bool
	parallel      int // how many instances may run at once
}

// inputFor returns how many inputs the service handles in d, within bounds.
func (p *profile) inputFor(d time.Duration, least, most int) int {
	return min(max(int(d/max(p.perRecord, 1)), least), most)
}

// probe returns an error unless the service can start, handle one record and stop. It sets the profile.
func (s *suite) probe(t *testing.T) error {
	var measuring atomic.Bool
	_, cpuBefore := cputime.Used()
	err := search.Once(s.searchOf(t, func(r *trial) {
		r.handleFirstRecord(&s.profile)
		measuring.Store(true)
		r.measure(&s.profile)
		measuring.Store(false)
	}))
	if err != nil && !measuring.Load() { // the subtests repeat a later failure, each under its own name
		return err
	}
	if err != nil {
		t.Log("servicetest: cannot measure the pace of the service, because it stalled or failed after its first record")
	}
	s.patience.Short = max(s.patience.Short, 2*s.latency, 2*s.commitLag)
	s.patience.Long = max(s.patience.Long, s.patience.Short) + 2*s.startup

	// Too many children that are expensive to start, such as JVMs, would starve each other.
	const cpuPerCore, maxParallel = 4 * time.Second, 16
	_, cpu := cputime.Used()
	s.parallel = min(1+runtime.GOMAXPROCS(0)*int(cpuPerCore/max(cpu-cpuBefore, time.Millisecond)), maxParallel)
	if s.Reset != nil || s.Stored != nil {
		s.parallel = 1
	}
	return nil
}

func (r *trial) handleFirstRecord(p *profile) {
	r.ledger.CheckOutputs(sampleSize)
	r.commitFirstOffsets()
	r.sendOne()
	p.startup = timed(func() {
		r.start("a")
		r.awaitResults()
	})
	p.commitLag = timed(r.awaitDone)
	p.joins = len(r.g.State().Members) > 0
	p.transactional = r.k.Requests(fakekafka.EndTxn).Count() > 0
}

// measure times growing amounts of input, until the time clearly depends on the amount.
func (r *trial) measure(p *profile) {
	// A service that gets stuck fails in a subtest, so this wait can be brief.
	handle := func(n int) time.Duration {
		limit := 2*time.Second + time.Duration(min(n, 4))*p.startup
		r.patience = wait.Patience{Short: limit, Long: limit}
		return timed(r.awaitResults)
	}
	p.latency, p.perRecord = p.startup, p.startup
	r.sendOne()
	p.latency = handle(1)
	for _, n := range []int{4, 32} {
		r.ledger.Send(n)
		extra := max(handle(n)-p.latency, 0)
		p.perRecord = extra / time.Duration(n-1)
		if extra > 300*time.Millisecond {
			return
		}
	}
}

func timed(fn func()) time.Duration {
	began := time.Now()
	fn()
	return time.Since(began)
}
