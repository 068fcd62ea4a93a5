package kfake

import (
	"context"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Fault describes requests to fail. A request must match every selector that is set, and only the
// selected topics, partitions or groups fail. Faults apply after control functions, in the order of
// their installation. A fetch that is already waiting meets them when its wait ends.
//
// Some errors fail the whole request, as they do in Kafka. An example is the error of a fetch session.
//
// A failed request has no effect, with two exceptions: NOT_ENOUGH_REPLICAS_AFTER_APPEND for Produce,
// and REQUEST_TIMED_OUT for a write that Kafka may complete after the timeout.
type Fault struct {
	Keys  []kmsg.Key // APIs
	Nodes []int32    // node IDs

	Topic      string
	TopicID    [16]byte // selects only requests that carry the ID
	Partitions []int32
	Group      string
	TxnID      string // fails the whole request, also a Produce or one that names other transactional IDs
	// TopLevel sets the ErrorCode of the response itself. It selects the APIs that have that field,
	// and ignores all selectors but Keys, Nodes and When.
	TopLevel bool

	// Resource is the name of a config resource, quota entity, SCRAM user, log directory or feature,
	// the resource name of an ACL or ACL filter, or the ID of a member in LeaveGroup. UpdateFeatures
	// and AlterReplicaLogDirs fail for all their features or directories.
	Resource string

	Err   *kerr.Error // nil for UNKNOWN_SERVER_ERROR
	Count int         // how many requests to fail: 0 for one, -1 for no limit

	// When, if set, must also return true. It never runs at the same time as a control function or
	// another When.
	When func(kmsg.Request) bool

	// Observe only counts the requests, and lets them succeed.
	Observe bool
}

// FaultHandle counts and removes the faults of one call of [Cluster.Fault].
type FaultHandle struct {
	c      *Cluster
	faults []*activeFault
	rules  []*fakekafka.FaultRule

	controlled []uint64 // controls.controlled at the installation

	mu      sync.Mutex
	hits    int
	changed chan struct{} // closed and replaced when hits changes
}

// Fault installs the faults. If a control function calls it, they also apply to the request
// that the function passes on.
func (c *Cluster) Fault(faults ...Fault) *FaultHandle {
	h := &FaultHandle{c: c, controlled: c.controls.controlledCalls(), changed: make(chan struct{})}
	for _, f := range faults {
		h.faults = append(h.faults, h.activate(f))
	}
	c.intercept()
	for _, f := range h.faults {
		if !f.TopLevel {
			h.rules = append(h.rules, f.addRules()...)
			continue
		}
		c.controls.mu.Lock()
		f.newcomer = arrive()
		c.controls.topLevel = append(c.controls.topLevel, f)
		c.controls.mu.Unlock()
	}
	return h
}

// Hits returns the number of requests that the faults have failed or observed.
func (h *FaultHandle) Hits() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.hits
}

// Wait waits until [FaultHandle.Hits] is at least n. It returns an error if ctx ends or the cluster
// is closed first.
func (h *FaultHandle) Wait(ctx context.Context, n int) error {
	for {
		h.mu.Lock()
		hits, changed := h.hits, h.changed
		h.mu.Unlock()
		if hits >= n {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-h.c.closed:
			return errClosed
		}
	}
}

// Remove ends the faults.
func (h *FaultHandle) Remove() {
	for _, rule := range h.rules {
		rule.Remove()
	}
	cs := &h.c.controls
	cs.mu.Lock()
	defer cs.mu.Unlock()
	cs.topLevel = slices.DeleteFunc(cs.topLevel, func(f *activeFault) bool { return f.h == h })
}

// activeFault is an installed Fault. Several rules may serve it, so it counts requests itself.
type activeFault struct {
	Fault
	h     *FaultHandle
	code  fakekafka.ErrorCode
	topic string // Topic, or the name of TopicID

	newcomer newcomer // of a TopLevel fault; guarded by controls.mu

	// These are guarded by h.mu.
	left   int       // requests to admit; negative for no limit
	recent []verdict // of the latest requests, oldest first
}

// verdict is a fault's decision on one request.
type verdict struct {
	call              uint64
	admitted, counted bool
}

// maxVerdicts is more than the number of requests that a test has in flight.
const maxVerdicts = 1024

func (h *FaultHandle) activate(f Fault) *activeFault {
	f.Keys, f.Nodes, f.Partitions = slices.Clone(f.Keys), slices.Clone(f.Nodes), slices.Clone(f.Partitions)
	a := &activeFault{Fault: f, h: h, code: fakekafka.UnknownServerError, topic: f.Topic, left: f.Count}
	if f.Count == 0 {
		a.left = 1
	}
	if f.Err != nil {
		a.code = fakekafka.ErrorCode(f.Err.Code)
	}
	if f.TopicID != [16]byte{} && f.Topic == "" && !f.TopLevel {
		if info := h.c.TopicIDInfo(f.TopicID); info != nil {
			a.topic = info.Topic
		}
	}
	return a
}

func (f *activeFault) selectsKey(key kmsg.Key) bool {
	return len(f.Keys) == 0 || slices.Contains(f.Keys, key)
}

// admit reports whether the fault applies to a request whose contents it selects. Each request
// uses up Count and is passed to When only once.
func (f *activeFault) admit(call *fakekafka.Call) bool {
	c := f.h.c
	if !f.selectsKey(kmsg.Key(call.API)) || len(f.Nodes) > 0 && !slices.Contains(f.Nodes, int32(call.Broker)) || !c.takeTurn() {
		return false
	}
	defer c.endTurn()
	f.h.mu.Lock()
	if v := f.verdictOn(call); v != nil || f.left == 0 {
		defer f.h.mu.Unlock()
		return v != nil && v.admitted
	}
	f.h.mu.Unlock()
	admitted := f.When == nil || f.When(call.Request)
	f.h.mu.Lock()
	defer f.h.mu.Unlock()
	if admitted && f.left > 0 {
		f.left--
	}
	f.recent = append(f.recent[max(len(f.recent)-maxVerdicts, 0):], verdict{call: call.ID, admitted: admitted})
	return admitted
}

// verdictOn needs h.mu.
func (f *activeFault) verdictOn(call *fakekafka.Call) *verdict {
	for i := range slices.Backward(f.recent) {
		if f.recent[i].call == call.ID {
			return &f.recent[i]
		}
	}
	return nil
}

// count adds an admitted request to Hits, once.
func (f *activeFault) count(call *fakekafka.Call) {
	h := f.h
	h.mu.Lock()
	defer h.mu.Unlock()
	if v := f.verdictOn(call); v != nil {
		if v.counted {
			return
		}
		v.counted = true
	}
	h.hits++
	close(h.changed)
	h.changed = make(chan struct{})
}

// hit admits a request and counts it at once.
func (f *activeFault) hit(call *fakekafka.Call) bool {
	admitted := f.admit(call)
	if admitted {
		f.count(call)
	}
	return admitted
}
