package inject

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file finds the pending fault of a step.

// newRequest returns the request for one of the steps: the one with a fault, or else the first.
// divisible is set for a Produce with several partitions. The caller holds mu.
func (in *injector) newRequest(cl *client, steps []schedule.Step, call schedule.Call, divisible bool) *request {
	r := &request{client: cl, step: step{Visit: cl.visit(steps[0])}}
	r.Call = call
	if divisible {
		r.Parts = steps
	}
	r.SeveralBrokers = in.brokers > 1
	r.Recovering = len(in.fired) > 0
	in.confirmGaps(steps)
	for i, f := range in.pending {
		f = in.forCall(in.forClient(f, cl), r.Visit)
		if at := slices.IndexFunc(steps, func(s schedule.Step) bool { return firesAt(f, s, divisible) }); at >= 0 {
			r.fault = f
			r.Step, r.scheduled = steps[at], f.Kind
			in.pending = slices.Delete(in.pending, i, i+1)
			break
		}
	}
	return r
}

func firesAt(f schedule.Fault, s schedule.Step, divisible bool) bool {
	switch f.Kind {
	case schedule.CrashAtProgress, schedule.RestartBefore: // they have triggers of their own
		return false
	case schedule.RejectedPartition, schedule.RejectedLastPartition:
		return divisible && s.Reaches(f.Step)
	}
	return s == f.Step
}

// forClient moves a fault to the client's process if it may fire there. The caller holds mu.
func (in *injector) forClient(f schedule.Fault, cl *client) schedule.Fault {
	inSameGroup := cl.group != "" && in.baseline.Groups[f.Step.Process] == cl.group
	// The default faults imply this kind only for a child, because a function may call log.Fatal.
	mayEndTest := f.Kind == schedule.UnreadablePartition && in.baseline.Children[f.Step.Process] && !cl.HasChild()
	if in.anyInstance && inSameGroup && !mayEndTest {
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
