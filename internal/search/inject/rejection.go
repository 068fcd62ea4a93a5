package inject

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// permanentError makes one topic reject the writes of one incarnation. As in an outage, the later
// writes are not steps. For the kinds that reject once, it rejects only the first write, or one of its
// partitions, and times the others. For UnreadablePartition, it times the fetches with records.
type permanentError struct {
	fault    schedule.Fault
	attempts int
	last     time.Time // of the latest attempt
	over     chan struct{}

	cameWithRecords bool // a Fetch has failed for one partition and delivered another
}

func newPermanentError(f schedule.Fault) *permanentError {
	return &permanentError{fault: f, last: time.Now(), over: make(chan struct{})}
}

func (e *permanentError) once() bool { return e.fault.Kind != schedule.PermanentError }

// attachPermanentError installs the rule for a permanent error. The other topics of a request are
// served, so that the application can park its records.
func (in *injector) attachPermanentError(f schedule.Fault) {
	topic := f.Step.Resource
	if topic == "" { // no step has this name
		return
	}
	if f.Kind.RejectsPartition() {
		choose := slices.Min[[]int32]
		if f.Kind == schedule.RejectedLastPartition {
			choose = slices.Max
		}
		// The rejected batch does not reach the log, so its sequence numbers stay unused, as on Kafka.
		core.Of(in.k).FailOnePartition(topic, choose, wire.Code(f.ErrorCode()), func(call uint64) bool {
			in.mu.Lock()
			defer in.mu.Unlock()
			return in.rejectedInPart(call) == topic && in.requests[call].fault.Kind == f.Kind
		})
		return
	}
	in.k.On(fakekafka.Produce).Topic(topic).Optional().When(func(c *fakekafka.Call) bool {
		in.mu.Lock()
		defer in.mu.Unlock()
		rejectsAll := in.rejected[c.ID] == f.ErrorCode() && in.rejectedInPart(c.ID) == ""
		return rejectsAll && in.clients[c.Process].permanentErrors[topic] != nil
	}).Fail(f.ErrorCode())
}

// rejectedInPart returns the topic of which a call loses one partition, or "". The caller holds mu.
func (in *injector) rejectedInPart(call uint64) string {
	if r := in.requests[call]; r != nil && r.fault.Kind.RejectsPartition() {
		return r.Resource
	}
	return ""
}

// hasSeveralPartitions reports whether a request is a Produce that can fail in part.
func hasSeveralPartitions(c *fakekafka.Call) bool { return len(decode.Batches(c.Request)) > 1 }

// rejectPermanently begins a permanent error of a Produce.
func (in *injector) rejectPermanently(r *request) bool {
	e := newPermanentError(r.fault)
	in.mu.Lock()
	r.client.permanentErrors[r.Resource] = e
	in.mu.Unlock()
	text := "is restarted, and its writes are accepted again"
	if e.once() {
		text = "is restarted, in case it has stopped at the rejected write"
	}
	in.restartAfter(r, e, text)
	return in.reject(r)
}

// failsPermanently reports whether a request writes to a topic that rejects it, and marks it for
// the rule.
func (in *injector) failsPermanently(cl *client, c *fakekafka.Call) bool {
	if c.API != fakekafka.Produce {
		return false
	}
	in.mu.Lock()
	topics, _ := in.rec.namer.topicsOf(c)
	for _, topic := range topics {
		switch e := cl.permanentErrors[topic]; {
		case e == nil || concurrent.Closed(e.over):
		case e.once():
			e.last = time.Now()
		default:
			in.rejected[c.ID] = e.fault.ErrorCode()
			e.attempts++
			e.last = time.Now()
			attempts := e.attempts
			in.mu.Unlock()
			in.slowDown(cl, attempts, e.over)
			return true
		}
	}
	in.mu.Unlock()
	return false
}
