package servicetest

import (
	"cmp"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/groups"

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

	batch int // the most inputs that a subtest sends at once, however slow the service is

	joins         bool // it is a member of the group, and does not assign partitions itself
	transactional bool
	parallel      int // how many instances may run at once
}

// inputFor returns how many inputs the service handles in d, within bounds.
func (p *profile) inputFor(d time.Duration, minimum, maximum int) int {
	return min(max(int(d/max(p.perRecord, 1)), minimum), maximum)
}

// probe returns an error unless the service can start, handle one record and stop. It sets the profile.
func (s *suite) probe(t *testing.T) error {
	var measuring, stalled atomic.Bool
	_, cpuBefore := cputime.Used()
	err := search.Once(s.searchOf(t, func(r *trial) {
		r.handleFirstRecord(&s.profile)
		measuring.Store(true)
		if !r.measure(&s.profile) {
			stalled.Store(!r.t.Failed())
			r.t.FailNow()
		}
		measuring.Store(false)
	}))
	switch {
	case !measuring.Load() && err != nil:
		return err
	case stalled.Load():
		t.Log("servicetest: cannot measure the pace of the service, because it stalled after its first record")
	default:
		s.laterFailure = err
	}
	s.timeouts.Short = max(s.timeouts.Short, 2*(s.latency+time.Duration(s.batch)*s.perRecord), 2*s.commitLag)
	s.timeouts.Long = max(s.timeouts.Long, s.timeouts.Short) + 2*s.startup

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
	p.commitLag = timed(func() {
		// With only one record, a commit that is one short would look like no commit.
		if !r.linger(3*time.Second/2, r.ledger.DoneSoFar()) {
			r.ledger.SendToAll(1)
		}
		r.awaitDone()
	})
	round, _ := r.ledger.Round()
	p.batch = max(2*round, minBacklog)
	p.joins = slices.ContainsFunc(r.g.History(), func(e fakekafka.Event) bool { return e.Kind == groups.EventJoined })
	p.transactional = r.k.Requests(fakekafka.EndTxn).Count() > 0
}

// measure times growing amounts of input, until the time clearly depends on the amount. It returns false
// if the service stalls. A subtest reports that, so these waits can be brief.
func (r *trial) measure(p *profile) bool {
	p.latency = p.startup
	for _, n := range []int{1, 4, 32} {
		r.sendOne()
		r.ledger.Send(n - 1)
		limit := 2*time.Second + time.Duration(min(n, 4))*p.startup
		r.timeouts = wait.Timeouts{Short: limit, Long: limit}
		began := time.Now()
		if r.pollInput(r.ledger.HandledSoFar()) != "" {
			p.perRecord = cmp.Or(p.perRecord, min(p.startup, time.Second))
			return false
		}
		if n == 1 {
			p.latency = time.Since(began)
			continue
		}
		extra := max(time.Since(began)-p.latency, 0)
		p.perRecord = extra / time.Duration(n-1)
		if extra > 300*time.Millisecond {
			break
		}
	}
	return true
}

func timed(fn func()) time.Duration {
	began := time.Now()
	fn()
	return time.Since(began)
}
