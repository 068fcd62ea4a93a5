package inject

import (
	"maps"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// The plan names a call by its order of arrival. If goroutines make that call at once, the fault
// takes the content of the call that it hits, so that its replays and follow-ups hit the same one.
// Only content that the clean run had too is used, because timestamps and random IDs never recur.

// calls has the contents of a run's External steps. The injector's mutex guards it.
type calls struct {
	seen   map[string]plan.Calls // by name
	varied map[string]bool       // by name: one had a content that the clean run did not have
	counts map[sameCall]int
	lanes  map[laneOf]uint64 // of the last call
}

type sameCall struct {
	process, name string
	content       uint32
}

type laneOf struct {
	client *client
	name   string
}

// count notes a call and returns its name by content, or zero if it has none.
func (c *calls) count(cl *client, name string, call core.Call) schedule.Call {
	if call.Content == 0 {
		return schedule.Call{}
	}
	same := sameCall{cl.process.Name(), name, call.Content}
	if c.counts[same] == 0 && len(c.counts) == schedule.MaxSteps {
		return schedule.Call{}
	}
	c.counts[same]++
	seen := c.seen[name]
	if seen.Contents == nil {
		seen.Contents = map[uint32]bool{}
	}
	last, again := c.lanes[laneOf{cl, name}]
	seen.Contents[call.Content], seen.Concurrent = true, seen.Concurrent || again && last != call.Lane
	c.seen[name], c.lanes[laneOf{cl, name}] = seen, call.Lane
	return schedule.Call{Content: call.Content, Nth: c.counts[same]}
}

func (c *calls) snapshot() map[string]plan.Calls {
	all := map[string]plan.Calls{}
	for name, seen := range c.seen {
		all[name] = plan.Calls{Contents: maps.Clone(seen.Contents), Concurrent: seen.Concurrent}
	}
	return all
}

// newCall returns the request for an External step. The caller holds mu.
func (in *Injector) newCall(cl *client, name string, call core.Call) *request {
	clean := in.Baseline.Calls[name]
	if !clean.Contents[call.Content] {
		in.calls.varied[name] = true
	}
	r := in.newRequest(cl, []schedule.Step{in.namer.count(cl, fakekafka.External, name)}, in.calls.count(cl, name, call))
	if r.fault.Kind != "" && !in.calls.varied[name] && (clean.Concurrent || in.calls.seen[name].Concurrent) {
		r.fault.Call = r.Call
	}
	return r
}

// forCall resolves a fault that names its call by content. The result has the step of v if v is that
// call, and no step if it is not. The caller holds mu.
func (in *Injector) forCall(f schedule.Fault, v schedule.Visit) schedule.Fault {
	if f.Call.Nth == 0 {
		return f
	}
	at := f.Step
	at.Occurrence = v.Occurrence
	switch known := in.Baseline.Calls[f.Step.Resource].Contents; {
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
