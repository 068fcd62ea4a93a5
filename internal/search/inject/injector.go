package inject

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// injector fires the scheduled faults of one run. It intercepts the requests and calls of the
// application, and passes them to the recorder, which names the steps that the faults refer to.
type injector struct {
	rec   *recorder
	t     *capture.T
	clock *waitClock
	k     *fakekafka.Cluster // set under mu, before any process starts

	// Copied from the Config.
	limits      plan.Limits
	baseline    plan.Baseline
	brokers     int
	anyInstance bool
	bubble      bool
	hidesGuests bool
	watcher     Watcher // may be nil

	mu            *sync.Mutex // see Run.mu; it guards the fields below
	clients       map[*fakekafka.Process]*client
	requests      map[uint64]*request            // by call ID: steps that await their response
	rejected      map[uint64]fakekafka.ErrorCode // by call ID
	crashes       map[uint64]*request            // by call ID: the commits after which a CrashAtProgress is due
	pending       schedule.Schedule              // the faults whose step has not occurred
	fired         schedule.Schedule
	overtook      schedule.Schedule // the stalls that ended in a crash
	reachedLimit  schedule.Schedule // the stalls and outages that reached their limit
	redeployed    []*incarnation    // those that a fault has told to stop
	undos         []func()          // of temporary faults
	invalid       bool              // a fault failed halfway, so the outcome of the run means nothing
	takeover      chan struct{}     // non-nil while a zombie waits for another process to commit
	untimedStarts int               // the starts after a fault that have stopped the clock
	unproven      schedule.Schedule // see Result.Unproven
	obstacles     []string          // why a TakePartitions has not moved a partition
	failedPolls   failedPolls

	disturbance disturbance
	stopping    atomic.Int32 // the stops that the test's waits continue for
}

func newInjector(p *Config, rec *recorder, t *capture.T, clock *waitClock) *injector {
	return &injector{
		rec: rec, t: t, clock: clock, mu: rec.mu,
		limits: p.Limits, baseline: p.Baseline, brokers: p.Brokers, anyInstance: p.AnyInstance, bubble: p.Bubble,
		hidesGuests: !p.ChecksMembers,
		watcher:     p.Watcher,
		clients:     map[*fakekafka.Process]*client{},
		requests:    map[uint64]*request{},
		rejected:    map[uint64]fakekafka.ErrorCode{},
		crashes:     map[uint64]*request{},
	}
}

// attach installs the hooks, ahead of any rule of the test.
func (in *injector) attach(k *fakekafka.Cluster, faults schedule.Schedule) {
	in.mu.Lock()
	in.k = k
	in.pending = slices.Clone(faults)
	in.mu.Unlock()
	k.On(fakekafka.AnyAPI).Optional().Before(in.before)
	k.On(fakekafka.AnyAPI).Optional().Observe(in.after)
	for _, f := range faults {
		switch api, code := f.Step.API, f.ErrorCode(); {
		case code == 0:
		case f.Kind == schedule.UnreadablePartition:
			k.On(api).Optional().Rewrite(in.failOnePartition)
		case api == fakekafka.Fetch:
			k.On(api).Optional().Rewrite(in.rejectFetch)
		case f.Kind.RejectsRecords():
			in.attachPermanentError(f)
		default:
			k.On(api).Optional().When(func(c *fakekafka.Call) bool { return in.rejection(c) == code }).Fail(code)
		}
	}
	if in.watcher == nil {
		return
	}
	// Rules apply in the order of their creation, so these two see what the faults have left.
	k.On(fakekafka.Produce).Optional().Before(in.watcher.Released)
	if faults.HasKind(schedule.UnreadablePartition) {
		k.On(fakekafka.Fetch).Optional().Observe(in.watcher.Fetched)
	}
}

// fire injects the request's fault. The fault counts from the start, since injection may block.
func (in *injector) fire(r *request) {
	spec := r.fault.Kind.Spec()
	if !spec.Applies(r.Visit) || in.brokers < spec.MinBrokers {
		return
	}
	in.mu.Lock()
	in.fired = append(in.fired, r.fault)
	r.faultLine = in.rec.trace.add("", r.fault.Describe(), true)
	in.mu.Unlock()
	in.endTemporaryFaults()
	effective := actions[r.fault.Kind](in, r)
	// A coordinator that loads its log brings back the members evicted since the last rebalance.
	in.skipTimeouts(in.rec.all()...)
	if !effective {
		in.withdraw(r)
	}
}

// withdraw notes that the request's fault has had no effect.
func (in *injector) withdraw(r *request) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.fired = slices.DeleteFunc(in.fired, func(f schedule.Fault) bool { return f == r.fault })
	in.rec.trace.annotate(r.faultLine, " (no effect)")
}

// succeeded reports whether a call to the cluster worked, and keeps its error from failing the run.
func (in *injector) succeeded(err error) bool {
	if err != nil {
		in.t.Retract(err)
	}
	return err == nil
}

// restored is like succeeded for a call that undoes a fault. If it fails, the run is discarded.
func (in *injector) restored(err error) bool {
	if in.succeeded(err) {
		return true
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.invalid = true
	return false
}

// temporary registers the undoing of a fault. It runs once: when the caller calls the result, before
// the next fault, or at the end of the run. A stall that overlapped a failover would destroy data.
func (in *injector) temporary(undo func()) func() {
	undo = sync.OnceFunc(undo)
	in.t.Cleanup(undo)
	in.mu.Lock()
	defer in.mu.Unlock()
	in.undos = append(in.undos, undo)
	return undo
}

func (in *injector) endTemporaryFaults() {
	in.mu.Lock()
	undos := in.undos
	in.mu.Unlock()
	for _, undo := range undos {
		undo()
	}
}
