package explore

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/promise"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/schemas"
)

// output is what a run wrote to the topics of its promises.
type output struct {
	records map[string][]fakekafka.Record // by topic
	idled   bool                          // the cluster became idle after the test
}

// checkPromises lets the applications finish, stops them and fails the run for a broken promise.
// The first run has no reference yet, so it only records its output.
func (in *injector) checkPromises() {
	var out output
	if running := in.running(); len(running) > 0 {
		// Some applications never reach a lag of 0. Then the output alone decides.
		if in.references == nil || in.baseline.output.idled {
			out.idled = in.awaitIdle(running[0].WaitLimit)
		}
		in.awaitOutput(running[0].WaitLimit)
	}
	for _, cl := range in.running() {
		_ = cl.App.Stop() // it fails the run itself
	}
	out.records = in.readOutput()
	in.mu.Lock()
	in.output = out
	in.mu.Unlock()
	if !in.judge {
		return
	}
	for i, p := range in.Promises {
		if text := p.violation(in.references[i], out.records[p.Topic]); text != "" {
			in.t.add(message{text: text})
		}
	}
}

func (in *injector) readOutput() map[string][]fakekafka.Record {
	records := map[string][]fakekafka.Record{}
	for _, p := range in.Promises {
		if topic := in.k.Topic(p.Topic); records[p.Topic] == nil && topic.Partitions() > 0 {
			records[p.Topic] = promise.Decoded(core.Of(in.k).Registry(), topic.ReadCommitted().Records())
		}
	}
	return records
}

// awaitIdle reports whether the cluster became idle. It gives up early if the output is complete
// and the processes are at rest, because some clients never repeat a failed commit.
func (in *injector) awaitIdle(waitLimit time.Duration) bool {
	whole, cancel := in.Limit(waitLimit)
	defer cancel()
	for whole.Err() == nil {
		before, _ := in.requestSteps()
		part, cancel := in.Limit(waitLimit / 5)
		err := in.k.Idle(part)
		expired := part.Err() != nil
		cancel()
		after, starting := in.requestSteps()
		if err == nil || !expired || in.references != nil && after == before && !starting && in.outputComplete() {
			return err == nil
		}
	}
	return false
}

// requestSteps counts the steps that are requests, and reports whether a process has yet to begin.
func (in *injector) requestSteps() (n int, starting bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for step, count := range in.namer.counts {
		if step.API != fakekafka.External && step.API != fakekafka.Metadata {
			n += count
		}
	}
	for _, cl := range in.latest {
		starting = starting || cl.firstStep.IsZero() && !cl.ended()
	}
	return n, starting
}

// awaitOutput waits for records that are written after their commit, for example from an outbox.
func (in *injector) awaitOutput(waitLimit time.Duration) {
	in.mu.Lock()
	external := slices.ContainsFunc(in.visits, func(v visit) bool {
		return v.API == fakekafka.External && !strings.HasPrefix(v.Resource, schemas.StepPrefix) // a registry is no outbox
	})
	in.mu.Unlock()
	if !in.inMemory && !external {
		waitLimit /= 5 // a lost record costs this long, and a client's backoff is shorter
	}
	ctx, cancel := in.Limit(waitLimit)
	defer cancel()
	if in.references == nil {
		in.awaitSettled(ctx)
		return
	}
	in.poll(ctx, in.outputComplete)
	if len(in.schedule) > 0 && slices.ContainsFunc(in.Promises, func(p Promise) bool { return p.Guarantee == ExactlyOnce }) {
		in.awaitSettled(ctx) // an outbox sends its duplicate at its next poll
	}
}

// outputComplete reports whether no record of the references is missing.
func (in *injector) outputComplete() bool {
	records := in.readOutput()
	for i, p := range in.Promises {
		if !in.judge { // the records may differ, which the caller explains
			if len(records[p.Topic]) < len(in.baseline.output.records[p.Topic]) {
				return false
			}
		} else if in.references[i].Missing(records[p.Topic]) != "" {
			return false
		}
	}
	return true
}

// awaitSettled waits until every topic has records and none has been added for a while.
func (in *injector) awaitSettled(ctx context.Context) {
	quiet := 2 * time.Second
	if in.bubble {
		quiet = time.Minute
	} else if in.result().shortTimers {
		quiet = 300 * time.Millisecond
	}
	quiet = max(quiet, in.baseline.writeAfter*3/2)
	total, since := 0, time.Now()
	in.poll(ctx, func() bool {
		records, n := in.readOutput(), 0
		for _, p := range in.Promises {
			if len(records[p.Topic]) == 0 {
				return false
			}
			n += len(records[p.Topic])
		}
		if n != total {
			total, since = n, time.Now()
		}
		return time.Since(since) >= quiet
	})
}

// poll returns when done is true, no application runs any more, or ctx has ended.
func (in *injector) poll(ctx context.Context, done func() bool) {
	longest := 100 * time.Millisecond
	if in.bubble {
		longest = 5 * time.Second
	}
	for pause := time.Millisecond; !done() && len(in.running()) > 0; pause = min(2*pause, longest) {
		if concurrent.ClosedWithin(ctx.Done(), pause) {
			return
		}
	}
}
