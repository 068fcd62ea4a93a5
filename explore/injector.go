package explore

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/bubble"
)

// maxSteps bounds the steps that one run records.
const maxSteps = 10_000

// injector watches the requests of one run, records its steps and fires the scheduled faults.
// Its hooks never block while they hold mu, because that would stop the time of a bubble.
type injector struct {
	*plan
	k        *fakekafka.Cluster
	t        *recorder
	bubbleID bubble.ID

	mu        sync.Mutex
	namer     namer
	clients   map[*fakekafka.Process]*client
	latest    map[string]*fakekafka.Process
	requests  map[uint64]*request // by call ID: steps that await their response
	visits    []visit
	truncated bool
	trace     trace
	fired     Schedule
	undos     []func()      // of temporary faults
	spoiled   bool          // a fault failed halfway, so the outcome of the run means nothing
	takeover  chan struct{} // non-nil while a zombie waits for another process to commit
}

// request is a step on its way through the broker.
type request struct {
	visit
	call     *fakekafka.Call
	client   *client
	fault    Fault // zero if none is scheduled
	line     int   // in the trace
	rejected bool

	responded func() // if set, it is called before the response is sent
}

func newInjector(p *plan, t *recorder) *injector {
	return &injector{
		plan: p, t: t, bubbleID: bubble.Current(),
		namer:    namer{topics: map[[16]byte]string{}, counts: map[Step]int{}},
		clients:  map[*fakekafka.Process]*client{},
		latest:   map[string]*fakekafka.Process{},
		requests: map[uint64]*request{},
		trace:    trace{start: time.Now()},
	}
}

// attach installs the hooks, ahead of any rule of the test.
func (in *injector) attach(k *fakekafka.Cluster) {
	in.k = k
	k.On(fakekafka.AnyAPI).Optional().Before(in.before)
	k.On(fakekafka.AnyAPI).Optional().Observe(in.after)
	for _, f := range in.schedule {
		switch api := f.Step.API; {
		case f.Kind != RetriableError || retriableErrors[api] == 0:
		case api == fakekafka.Fetch:
			k.On(api).Optional().Rewrite(in.rejectFetch)
		default:
			k.On(api).Optional().When(in.isRejected).Fail(retriableErrors[api])
		}
	}
}

func (in *injector) before(c *fakekafka.Call) {
	cl := in.clientOf(c.Process)
	if cl == nil {
		return
	}
	in.awaitResume(c, cl)
	if isFetch(c.API) {
		return
	}
	in.evictAbandoned(c, cl)
	in.resumeZombies(c)
	switch r := in.step(c, cl); {
	case r == nil || r.fault.Kind == "":
	case !r.fault.Kind.spec().after:
		in.fire(r)
	case r.fault.Kind == CrashAfter && isCommit(c.API):
		// The commit wakes the test, which stops the process. Hold its other requests, so that a
		// graceful flush cannot overtake the crash. The timer covers a commit that gets no response.
		time.AfterFunc(time.Second, in.pause(cl))
	}
}

func (in *injector) after(c *fakekafka.Call) {
	cl := in.clientOf(c.Process)
	if cl == nil {
		return
	}
	if isFetch(c.API) {
		in.awaitResume(c, cl)
		in.step(c, cl)
	}
	in.mu.Lock()
	in.namer.learn(c, cl)
	r := in.requests[c.ID]
	if r != nil {
		r.call = c
		in.trace.annotate(r.line, responseDetail(c.Response, in.namer.topics))
		if r.fault.Kind != RetriableError { // rejectFetch runs later
			delete(in.requests, c.ID)
		}
	}
	in.mu.Unlock()
	if r != nil && r.responded != nil {
		r.responded()
	}
	if r != nil && r.fault.Kind != "" && (r.fault.Kind.spec().after || isFetch(c.API)) {
		in.fire(r)
	}
	in.awaitResume(c, cl)
}

// clientOf returns nil for a client that is not a supervised process.
func (in *injector) clientOf(p *fakekafka.Process) *client {
	if p == nil {
		return nil
	}
	in.mu.Lock()
	cl, known := in.clients[p]
	if !known {
		cl = &client{owned: map[string]string{}, joins: map[string]int{}, evictions: map[string]int{}}
		in.clients[p] = cl
		if in.latest[p.Name()] != nil {
			in.trace.add(p.Name(), "restarted", false)
		}
		in.latest[p.Name()] = p
	}
	in.mu.Unlock()
	if !known {
		p.Cleanup(func() { in.skipTimeouts(p) })
	}
	return cl
}

// skipTimeouts expires what ended incarnations have left behind, once a fault has fired.
func (in *injector) skipTimeouts(processes ...*fakekafka.Process) {
	in.mu.Lock()
	clean := len(in.fired) == 0
	in.mu.Unlock()
	for _, p := range processes {
		if !clean && p.Context().Err() != nil {
			p.Expire()
		}
	}
}

func (in *injector) processes() []*fakekafka.Process {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.Collect(maps.Keys(in.clients))
}

// step records a request and finds its fault. It returns nil if the request is not a step.
// The final shutdown has no steps: no later incarnation could recover from a fault there.
func (in *injector) step(c *fakekafka.Call, cl *client) *request {
	if c.Process.Stopping() || c.Process.Context().Err() != nil || in.t.ctx.Err() != nil {
		return nil
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	steps, topics := in.namer.name(c, cl)
	if len(steps) == 0 {
		return nil
	}
	r := &request{call: c, client: cl, visit: visit{
		Step: steps[0], group: cl.group, transactional: cl.transactional, fetchSession: cl.fetchSession,
		severalBrokers: in.brokers > 1, recovering: len(in.fired) > 0, overtaking: cl.delayed > 0,
	}}
	if i := slices.IndexFunc(in.schedule, func(f Fault) bool { return slices.Contains(steps, f.Step) }); i >= 0 {
		r.fault, r.Step = in.schedule[i], in.schedule[i].Step
	}
	if topics {
		r.topic, r.replicated = r.Resource, in.isReplicated(r.Resource)
	}
	if len(in.visits) < maxSteps {
		in.visits = append(in.visits, r.visit)
	} else {
		in.truncated = true
	}
	r.line = -1
	if r.fault.Kind != "" || showInTrace(c.API) {
		r.line = in.trace.add(r.Process, r.phrase()+requestDetail(c.Request, in.namer.topics), false)
	}
	in.requests[c.ID] = r
	return r
}

// fire injects the request's fault. The fault counts from the start, since injection may block.
func (in *injector) fire(r *request) {
	spec := r.fault.Kind.spec()
	if !spec.applies(r.visit) || in.brokers < spec.minBrokers {
		return
	}
	in.mu.Lock()
	in.fired = append(in.fired, r.fault)
	line := in.trace.add("", r.fault.Describe(), true)
	in.mu.Unlock()
	in.endTemporaryFaults()
	effective := spec.inject(in, r)
	// A coordinator that loads its log brings back the members evicted since the last rebalance.
	in.skipTimeouts(in.processes()...)
	if !effective {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.fired = slices.DeleteFunc(in.fired, func(f Fault) bool { return f == r.fault })
		in.trace.annotate(line, " (no effect)")
	}
}

// evictAbandoned skips the session of a member that a client gave up after a fault, for example
// because its JoinGroup response was lost. The group would wait for that member.
func (in *injector) evictAbandoned(c *fakekafka.Call, cl *client) {
	group, abandoned := groupOf(c.Request), false
	in.mu.Lock()
	if joinsAsNew(c.Request, cl) {
		cl.joins[group]++
		// One eviction per fault keeps several consumers of one process from evicting each other.
		abandoned = cl.joins[group] > max(1, in.members[membership{c.Process.Name(), group}]) && cl.evictions[group] < len(in.fired)
		if abandoned {
			cl.evictions[group]++
		}
	}
	in.mu.Unlock()
	if abandoned {
		c.Process.Evict(group)
	}
}

// sleep waits for d, for wake, or for the end of the process or the test.
func (in *injector) sleep(c *fakekafka.Call, d time.Duration, wake <-chan struct{}) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-wake:
	case <-c.Process.Context().Done():
	case <-in.t.ctx.Done():
	}
}

// pause holds the client's requests and responses until resume is called.
func (in *injector) pause(cl *client) (resume func()) {
	resumed := make(chan struct{})
	in.mu.Lock()
	defer in.mu.Unlock()
	cl.resumed = resumed
	return func() { close(resumed) }
}

func (in *injector) awaitResume(c *fakekafka.Call, cl *client) {
	in.mu.Lock()
	resumed := cl.resumed
	in.mu.Unlock()
	if resumed != nil {
		in.sleep(c, virtualLimit, resumed)
	}
}
