package inject

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// outage fails one kind of step of one incarnation until the application reacts. The attempts that
// it fails are not steps, so later steps keep their names however often the client retries.
type outage struct {
	fault     schedule.Fault
	commit    string // if the step is a commit, what it commits
	attempts  int
	topics    []string // the other topics whose writes it has failed
	sawCommit bool
	over      chan struct{}
}

// outage fails the request and its retries.
func (in *injector) outage(r *request) bool {
	in.beginOutage(r)
	if r.call == nil {
		return in.disconnect(r)
	}
	return in.reject(r)
}

// outageAfter loses the response and fails the retries.
func (in *injector) outageAfter(r *request) bool {
	in.beginOutage(r)
	return in.disconnect(r)
}

func (in *injector) beginOutage(r *request) {
	cl := r.client
	o := &outage{fault: r.fault, over: make(chan struct{})}
	in.mu.Lock()
	in.endOutage(cl, "another outage began")
	cl.outage = o
	if r.call != nil {
		o.commit = in.rec.describe(r.call.Request)
	}
	in.mu.Unlock()
	go func() {
		expired := in.hold(cl, in.limits.Outage, o.over)
		in.mu.Lock()
		defer in.mu.Unlock()
		switch {
		case cl.outage != o:
		case expired:
			in.reachedLimit = append(in.reachedLimit, o.fault)
			in.endOutage(cl, "it reached its limit")
		default:
			in.endOutage(cl, "the process ended")
		}
	}()
}

// endOutage ends the client's outage, if it has one. The caller holds mu.
func (in *injector) endOutage(cl *client, why string) {
	if o := cl.outage; o != nil {
		cl.outage = nil
		close(o.over)
		in.clock.noteObservable()
		retries := fmt.Sprintf("%d failed retries", o.attempts)
		if o.attempts == 1 {
			retries = "1 failed retry"
		}
		in.rec.trace.add(cl.process.Name(), fmt.Sprintf("the outage ended after %s: %s", retries, why), false)
	}
}

// reactToOutage ends the outage for a request that commits or gives up. It ignores the first commit
// that leaves a lag, which may only cover records from before the outage.
func (in *injector) reactToOutage(c *fakekafka.Call, cl *client) {
	in.mu.Lock()
	o := cl.outage
	in.mu.Unlock()
	if o == nil {
		return
	}
	commit, ok := decode.CommitOf(c.Request)
	partial := ok && !commit.Transactional && in.leavesLag(commit)
	in.mu.Lock()
	defer in.mu.Unlock()
	if partial && !o.sawCommit {
		o.sawCommit = true
	} else if cl.outage == o {
		in.endOutage(cl, "the application moved on")
	}
}

func (in *injector) leavesLag(commit decode.Commit) bool {
	offsets := map[decode.Partition]int64{}
	for _, o := range commit.Offsets {
		offsets[o.Partition] = o.Offset
	}
	return slices.ContainsFunc(in.k.Group(commit.Group).LagByPartition(), func(l fakekafka.PartitionLag) bool {
		return l.Lag > 0 && offsets[decode.Partition{Topic: l.Topic, Index: l.Partition}] < l.EndOffset
	})
}

// givesUp reports whether a request shows that the application has abandoned its transaction or
// left its group.
func givesUp(req kmsg.Request) bool {
	if end, ok := req.(*kmsg.EndTxnRequest); ok {
		return !end.Commit
	}
	// The leave of a share or streams member does not count. The end of an outage decides which
	// requests are steps, so counting it would change what existing replay strings mean.
	_, leaves := wire.LeaveOf(req)
	key := wire.Key(req.Key())
	return leaves && key != wire.ShareGroupHeartbeat && key != wire.StreamsGroupHeartbeat
}

// freeAttempts is how many retries an outage fails at once. Later ones take longer and longer, so
// that a retry loop without a backoff neither stops the time of a bubble nor occupies a core.
const freeAttempts = 50

// failsInOutage reports whether an outage fails a request, or a call with this name if c is nil.
// An outage of Produce covers all topics, as that of a broker would, so a dead-letter topic does
// not hide it.
func (in *injector) failsInOutage(cl *client, api fakekafka.API, name string, c *fakekafka.Call) bool {
	in.mu.Lock()
	o := cl.outage
	affected := o != nil && o.fault.Step.API == api && (c != nil || o.fault.Step.Resource == name)
	if !affected || concurrent.Closed(cl.Stopping) {
		in.mu.Unlock()
		return false
	}
	if c != nil && in.rec.describe(c.Request) != o.commit {
		in.endOutage(cl, "the application moved on")
		in.mu.Unlock()
		return false
	}
	if c != nil {
		in.rejected[c.ID] = o.fault.ErrorCode()
		in.traceFailedWrite(cl, c)
	}
	o.attempts++
	attempts := o.attempts
	in.mu.Unlock()
	in.slowDown(cl, attempts, o.over)
	return true
}

// traceFailedWrite shows the first write to each other topic that the client's outage fails. It is no
// retry, and may be an attempt to park a record. The caller holds mu.
func (in *injector) traceFailedWrite(cl *client, c *fakekafka.Call) {
	topics, _ := in.rec.namer.topicsOf(c)
	for _, topic := range topics {
		if o := cl.outage; c.API == fakekafka.Produce && topic != o.fault.Step.Resource && !slices.Contains(o.topics, topic) {
			o.topics = append(o.topics, topic)
			in.rec.trace.add(cl.process.Name(), "Produce ("+textfmt.Printable(topic)+") failed in the outage", false)
		}
	}
}

func (in *injector) slowDown(cl *client, attempts int, over <-chan struct{}) {
	if attempts > freeAttempts {
		in.sleep(cl, time.Duration(attempts-freeAttempts)*time.Millisecond, over)
	}
}
