package inject

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// request is a step on its way through the broker or to another system, with its fault.
type request struct {
	step
	call      *fakekafka.Call // nil for an External step
	client    *client
	fault     schedule.Fault // zero if none is scheduled
	faultLine int            // in the trace
	responded func()         // if set, it is called before the response is sent
}

// before is called before the broker handles a request.
func (in *injector) before(c *fakekafka.Call) {
	if in.watcher != nil {
		in.watcher.Arrived(c)
	}
	cl := in.clientOf(c.Process)
	if cl == nil {
		return
	}
	in.rec.noteWrite(c)
	in.awaitResume(cl)
	if in.failsInOutage(cl, c.API, "", c) || in.failsPermanently(cl, c) {
		return
	}
	advancing := advances(in.k, c.Request)
	if advancing {
		in.commitArrived(c, cl)
	}
	if schedule.IsFetch(c.API) {
		in.noteCommit(c, cl, nil)
		return
	}
	in.evictAbandoned(c, cl)
	in.resumeZombies(c, cl)
	in.awaitTakeaway(cl, c.API)
	if schedule.MovesData(c.API) {
		in.beforeDataStep(cl)
	}
	r := in.requestStep(c, cl, advancing)
	in.noteCommit(c, cl, r)
	if r != nil && r.fault.Kind == schedule.CrashAfter && schedule.IsCommit(c.API) {
		in.pauseUntilCrash(cl)
	}
	if advancing || givesUp(c.Request) {
		in.reactToOutage(c, cl)
	}
	if r != nil && r.fault.Kind != "" && !r.fault.Kind.Spec().After {
		in.fire(r)
	}
}

// after is called before the broker sends a response.
func (in *injector) after(c *fakekafka.Call) {
	if in.watcher != nil {
		in.watcher.Handled(c)
	}
	cl := in.clientOf(c.Process)
	if cl == nil {
		return
	}
	in.commitHandled(c, cl)
	in.crashIfDue(c.ID)
	in.noteGroupResponse(c, cl)
	if schedule.IsFetch(c.API) {
		in.awaitResume(cl)
		in.requestStep(c, cl, false)
	}
	if r := in.takeRequest(c, cl); r != nil {
		if r.responded != nil {
			r.responded()
		}
		isFetch := schedule.IsFetch(c.API) // a fetch becomes a step only with its response
		if r.fault.Kind != "" && (r.fault.Kind.Spec().After || isFetch) {
			in.fire(r)
		}
		in.finish(r)
	}
	in.awaitResume(cl)
}

// finish notes the end of a step.
func (in *injector) finish(r *request) {
	in.rec.finish(r.client.incarnation, &r.step)
	in.mu.Lock()
	defer in.mu.Unlock()
	in.awaitGap(r.client)
}

// requestStep records a request and finds its fault. It returns nil if the request is not a step.
func (in *injector) requestStep(c *fakekafka.Call, cl *client, advancing bool) *request {
	if in.inFinalShutdown(cl) {
		return nil
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	steps, topics := in.rec.namer.name(c, cl.incarnation)
	if len(steps) == 0 {
		return nil
	}
	r := in.newRequest(cl, steps, schedule.Call{}, hasSeveralPartitions(c))
	r.call = c
	r.Advances, r.Continues = advancing, cl.noteRecords(c.Response)
	if topics {
		r.Topic = r.Resource
		r.Replicated = in.isReplicated(r.Resource)
	}
	in.rec.begin(cl.incarnation, &r.step, in.rec.describe(c.Request))
	in.requests[c.ID] = r
	return r
}

// takeRequest records a response and returns its request, or nil if that is not a step.
func (in *injector) takeRequest(c *fakekafka.Call, cl *client) *request {
	in.mu.Lock()
	defer in.mu.Unlock()
	r := in.requests[c.ID]
	intact := in.rejected[c.ID] == 0
	delete(in.requests, c.ID)
	delete(in.rejected, c.ID)
	var s *step
	if r != nil {
		r.call = c
		s = &r.step
		intact = intact && !r.failed && !r.fault.Kind.LosesResponse()
	}
	in.rec.noteResponse(c, cl.incarnation, s, intact)
	return r
}

// isReplicated reports whether a topic exists and has followers.
func (in *injector) isReplicated(name string) bool {
	topic := in.k.Topic(name)
	return in.brokers > 1 && topic.Partitions() > 0 && len(topic.Followers(0)) > 0
}
