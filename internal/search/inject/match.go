package inject

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file finds the pending fault of a step.

// newRequest returns the request for one of the steps: the one with a fault, or else the first.
// The caller holds mu.
func (in *injector) newRequest(cl *client, steps []schedule.Step, call schedule.Call) *request {
	r := &request{client: cl, step: step{Visit: cl.visit(steps[0])}}
	r.Call = call
	r.SeveralBrokers = in.brokers > 1
	r.Recovering = len(in.fired) > 0
	for i, f := range in.pending {
		f = in.forCall(in.forClient(f, cl), r.Visit)
		if f.Kind != schedule.CrashAtProgress && slices.Contains(steps, f.Step) {
			r.fault = f
			r.Step, r.scheduled = f.Step, f.Kind
			in.pending = slices.Delete(in.pending, i, i+1)
			break
		}
	}
	return r
}

// forClient moves a fault to the client's process if it may fire there. The caller holds mu.
func (in *injector) forClient(f schedule.Fault, cl *client) schedule.Fault {
	if in.anyInstance && cl.group != "" && in.baseline.Groups[f.Step.Process] == cl.group {
		f.Step.Process = cl.process.Name()
	}
	return f
}

// forCall resolves a fault that names its call by content. The result has the step of v if v is that
// call, and no step if it is not. The caller holds mu.
func (in *injector) forCall(f schedule.Fault, v schedule.Visit) schedule.Fault {
	if f.Call.Nth == 0 {
		return f
	}
	at := f.Step
	at.Occurrence = v.Occurrence
	switch known := in.baseline.Calls[f.Step.Resource].Contents; {
	case !known[f.Call.Content]: // the application or its input has changed
		f.Call = schedule.Call{}
	case at == v.Step && v.Call == f.Call:
		f.Step = at
	case at == v.Step && v.Occurrence >= f.Step.Occurrence && !known[v.Call.Content]: // it has a coarse timestamp
		f.Step, f.Call = at, schedule.Call{}
	default:
		f.Step = schedule.Step{}
	}
	return f
}
