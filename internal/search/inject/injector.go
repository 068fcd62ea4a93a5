package inject

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Injector watches the requests and calls of one run, records its steps and fires the scheduled
// faults. Its hooks never block while they hold mu, because that would stop the time of a bubble.
type Injector struct {
	*Config
	dataCopy
	k        *fakekafka.Cluster // set before any process starts; other goroutines read it under mu
	t        *runTB
	bubbleID bubble.ID
	clock    waitClock
	timedOut atomic.Bool // a wait reached its limit

	onDisconnect func(*fakekafka.Call) // may be nil

	mu            sync.Mutex
	namer         namer
	clients       map[*fakekafka.Process]*client
	latest        map[string]*client
	requests      map[uint64]*request            // by call ID: steps that await their response
	rejected      map[uint64]fakekafka.ErrorCode // by call ID
	calls         calls
	progress      progress
	crashes       map[uint64]*request // by call ID: the commits after which a CrashAtProgress is due
	visits        []schedule.Visit
	truncated     bool
	trace         trace
	pending       schedule.Schedule // the faults whose step has not occurred
	fired         schedule.Schedule
	overtook      schedule.Schedule // the stalls that ended in a crash
	outlasted     schedule.Schedule // the stalls and outages that reached their limit
	undos         []func()          // of temporary faults
	spoiled       bool              // a fault failed halfway, so the outcome of the run means nothing
	takeover      chan struct{}     // non-nil while a zombie waits for another process to commit
	adapted       map[string]bool   // the processes that use an adapter's short timers
	excusedStarts int
	behind        bool // see noteBehind
	judged        bool // NoteTimeout has set behind
	exclusive     bool
	took          time.Duration // until Test returned
	chart         []byte
}

// request is a step on its way through the broker or to another system.
type request struct {
	schedule.Visit
	call            *fakekafka.Call // nil for an External step
	client          *client
	fault           schedule.Fault // zero if none is scheduled
	line, faultLine int            // in the trace
	failed          bool           // the application gets an error or no response; guarded by injector.mu
	returnedError   bool           // the function of an External step did; guarded by injector.mu
	span            *span          // of an effect that is among the visits

	responded func() // if set, it is called before the response is sent
}

func newInjector(p *Config, t *runTB) *Injector {
	in := &Injector{
		Config: p, t: t, bubbleID: bubble.Current(), clock: waitClock{start: time.Now()},
		namer:    namer{topics: map[[16]byte]string{}, counts: map[schedule.Step]int{}},
		clients:  map[*fakekafka.Process]*client{},
		latest:   map[string]*client{},
		requests: map[uint64]*request{},
		rejected: map[uint64]fakekafka.ErrorCode{},
		calls:    calls{seen: map[string]plan.Calls{}, counts: map[sameCall]int{}, lanes: map[laneOf]uint64{}, varied: map[string]bool{}},
		crashes:  map[uint64]*request{},
		progress: progress{marks: map[partitionOf]int64{}, records: map[schedule.Step]int{}},
		adapted:  map[string]bool{},
		trace:    trace{start: time.Now()},
	}
	t.injector = in
	return in
}

// attach installs the hooks, ahead of any rule of the test.
func (in *Injector) attach(k *fakekafka.Cluster) {
	in.mu.Lock()
	in.k, in.pending = k, slices.Clone(in.Schedule)
	in.mu.Unlock()
	k.On(fakekafka.AnyAPI).Optional().Before(in.before)
	k.On(fakekafka.AnyAPI).Optional().Observe(in.after)
	for _, f := range in.Schedule {
		switch api, code := f.Step.API, f.ErrorCode(); {
		case code == 0:
		case api == fakekafka.Fetch:
			k.On(api).Optional().Rewrite(in.rejectFetch)
		case f.Kind.RejectsRecords():
			in.attachPermanentError(f)
		default:
			k.On(api).Optional().When(func(c *fakekafka.Call) bool { return in.rejection(c) == code }).Fail(code)
		}
	}
}

func (in *Injector) before(c *fakekafka.Call) {
	cl := in.clientOf(c.Process)
	if cl == nil {
		return
	}
	in.awaitResume(cl)
	if in.failsInOutage(cl, c.API, "", c) || in.failsPermanently(cl, c) {
		return
	}
	advances := in.advances(c)
	if advances {
		in.commitArrived(c, cl)
	}
	if schedule.IsFetch(c.API) {
		in.noteCommit(c, cl, nil)
		return
	}
	in.evictAbandoned(c, cl)
	in.resumeZombies(c, cl)
	if schedule.MovesData(c.API) {
		in.beforeDataStep(cl)
	}
	r := in.requestStep(c, cl, advances)
	in.noteCommit(c, cl, r)
	if r != nil && r.fault.Kind == schedule.CrashAfter && schedule.IsCommit(c.API) {
		in.pauseUntilCrash(cl)
	}
	if advances || givesUp(c.Request) {
		in.reactToOutage(c, cl)
	}
	if r != nil && r.fault.Kind != "" && !r.fault.Kind.Spec().After {
		in.fire(r)
	}
}

// pauseUntilCrash is for a crash that follows a commit. The commit wakes the test, which stops the
// process, and a graceful flush must not overtake the crash. The timer covers a commit that gets no
// response.
func (in *Injector) pauseUntilCrash(cl *client) { time.AfterFunc(time.Second, in.pause(cl)) }

func (in *Injector) after(c *fakekafka.Call) {
	cl := in.clientOf(c.Process)
	if cl == nil {
		return
	}
	in.commitHandled(c, cl)
	in.crashIfDue(c.ID)
	if schedule.IsFetch(c.API) {
		in.awaitResume(cl)
		in.requestStep(c, cl, false)
	}
	in.mu.Lock()
	in.namer.learn(c, cl)
	r := in.requests[c.ID]
	if req, ok := c.Request.(*kmsg.ProduceRequest); ok && in.rejected[c.ID] == 0 && (r == nil || !r.failed && !r.fault.Kind.LosesResponse()) {
		cl.history.succeed(success{api: fakekafka.Produce, records: recordsIn(req)})
	}
	delete(in.requests, c.ID)
	delete(in.rejected, c.ID)
	if r != nil {
		r.call = c
		in.trace.annotate(r.line, responseDetail(c.Response, in.namer.topics))
	}
	in.mu.Unlock()
	if r != nil {
		if r.responded != nil {
			r.responded()
		}
		if r.fault.Kind != "" && (r.fault.Kind.Spec().After || schedule.IsFetch(c.API)) {
			in.fire(r)
		}
		in.finish(r)
	}
	in.awaitResume(cl)
}

// inFinalShutdown reports whether a client has no more steps. No later incarnation could recover
// from a fault there.
func (in *Injector) inFinalShutdown(cl *client) bool {
	return cl.process.Stopping() || cl.ended() || in.t.ctx.Err() != nil
}

// requestStep records a request and finds its fault. It returns nil if the request is not a step.
func (in *Injector) requestStep(c *fakekafka.Call, cl *client, advances bool) *request {
	if in.inFinalShutdown(cl) {
		return nil
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	steps, topics := in.namer.name(c, cl)
	if len(steps) == 0 {
		return nil
	}
	r := in.newRequest(cl, steps, schedule.Call{})
	r.call, r.Advances = c, advances
	if topics {
		r.Topic, r.Replicated = r.Resource, in.isReplicated(r.Resource)
	}
	in.record(r, requestDetail(c.Request, in.namer.topics))
	in.requests[c.ID] = r
	return r
}

// newRequest returns the request for one of the steps: the one with a fault, or else the first.
// The caller holds mu.
func (in *Injector) newRequest(cl *client, steps []schedule.Step, call schedule.Call) *request {
	r := &request{client: cl, line: -1, Visit: schedule.Visit{
		Step: steps[0], Incarnation: cl.process.Incarnation(), Call: call,
		Group: cl.group, Share: cl.share, Transactional: cl.transactional,
		FetchSession: cl.fetchSession, SeveralBrokers: in.Brokers > 1, Recovering: len(in.fired) > 0,
	}}
	for i, f := range in.pending {
		if f = in.forCall(in.forClient(f, cl), r.Visit); f.Kind != schedule.CrashAtProgress && slices.Contains(steps, f.Step) {
			r.fault, r.Step, in.pending = f, f.Step, slices.Delete(in.pending, i, i+1)
			break
		}
	}
	r.Overtakes = cl.begin(r)
	return r
}

// forClient moves a fault to the client's process if it may fire there. The caller holds mu.
func (in *Injector) forClient(f schedule.Fault, cl *client) schedule.Fault {
	if in.AnyInstance && cl.group != "" && in.Baseline.Groups[f.Step.Process] == cl.group {
		f.Step.Process = cl.process.Name()
	}
	return f
}

// record adds a request to the steps and the trace. The caller holds mu.
func (in *Injector) record(r *request, detail string) {
	if cl := r.client; cl.firstStep.IsZero() {
		cl.firstStep = time.Now()
		close(cl.begun)
	} else if r.API == fakekafka.Produce && cl.writeAfter == 0 {
		cl.writeAfter = max(1, time.Since(cl.firstStep))
	}
	if len(in.visits) < schedule.MaxSteps {
		if schedule.IsEffect(r.API) {
			r.span = r.client.history.begin(len(in.visits))
		}
		in.visits = append(in.visits, r.Visit)
	} else {
		in.truncated = true
	}
	if r.fault.Kind != "" || showInTrace(r.API) {
		r.line = in.trace.addStep(r.Step, detail, r.fault.Kind != "")
	}
}

// fire injects the request's fault. The fault counts from the start, since injection may block.
func (in *Injector) fire(r *request) {
	spec := r.fault.Kind.Spec()
	if !spec.Applies(r.Visit) || in.Brokers < spec.MinBrokers {
		return
	}
	in.mu.Lock()
	in.fired = append(in.fired, r.fault)
	r.faultLine = in.trace.add("", r.fault.Describe(), true)
	in.mu.Unlock()
	in.endTemporaryFaults()
	effective := actions[r.fault.Kind](in, r)
	// A coordinator that loads its log brings back the members evicted since the last rebalance.
	in.skipTimeouts(in.incarnations()...)
	if !effective {
		in.withdraw(r)
	}
}

// withdraw notes that the request's fault has had no effect.
func (in *Injector) withdraw(r *request) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.fired = slices.DeleteFunc(in.fired, func(f schedule.Fault) bool { return f == r.fault })
	in.trace.annotate(r.faultLine, " (no effect)")
}

// note adds an event to the trace. If fault is set, the trace always shows the steps around it.
func (in *Injector) note(cl *client, text string, fault bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.trace.add(cl.process.Name(), text, fault)
}
