package judge

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/explore/internal/inject"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/promise"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/schemas"
)

// Finish lets the applications finish, stops them and fails the run for a broken promise.
// The first run has no reference yet, so it only records its output.
func (r *Run) Finish(*inject.Injector) {
	if len(r.promises) == 0 {
		return
	}
	var out output
	if running := r.in.Running(); len(running) > 0 {
		// Some applications never reach a lag of 0. Then the output alone decides.
		if r.references == nil || r.first.idled {
			out.idled = r.awaitIdle(running[0].WaitLimit)
		}
		r.awaitOutput(running[0].WaitLimit)
	}
	for _, cl := range r.in.Running() {
		_ = cl.App.Stop() // it fails the run itself
	}
	out.records = r.readOutput()
	r.mu.Lock()
	r.output = out
	r.mu.Unlock()
	if !r.confirmed {
		return
	}
	for i, p := range r.promises {
		if text := p.violation(r.references[i], out.records[p.Topic]); text != "" {
			r.in.Fail(text)
		}
	}
}

func (r *Run) readOutput() map[string][]fakekafka.Record {
	records := map[string][]fakekafka.Record{}
	for _, p := range r.promises {
		if topic := r.in.Cluster().Topic(p.Topic); records[p.Topic] == nil && topic.Partitions() > 0 {
			records[p.Topic] = promise.Decoded(core.Of(r.in.Cluster()).Registry(), topic.ReadCommitted().Records())
		}
	}
	return records
}

// awaitIdle reports whether the cluster became idle. It gives up early if the output is complete
// and the processes are at rest, because some clients never repeat a failed commit.
func (r *Run) awaitIdle(waitLimit time.Duration) bool {
	whole, cancel := r.in.Limit(waitLimit)
	defer cancel()
	for whole.Err() == nil {
		before, _ := r.in.RequestSteps()
		part, cancel := r.in.Limit(waitLimit / 5)
		err := r.in.Cluster().Idle(part)
		expired := part.Err() != nil
		cancel()
		after, starting := r.in.RequestSteps()
		if err == nil || !expired || r.references != nil && after == before && !starting && r.outputComplete() {
			return err == nil
		}
	}
	return false
}

// awaitOutput waits for records that are written after their commit, for example from an outbox.
func (r *Run) awaitOutput(waitLimit time.Duration) {
	external := r.in.Visited(func(v schedule.Visit) bool {
		return v.API == fakekafka.External && !strings.HasPrefix(v.Resource, schemas.StepPrefix) // a registry is no outbox
	})
	if !r.in.InMemory && !external {
		waitLimit /= 5 // a lost record costs this long, and a client's backoff is shorter
	}
	ctx, cancel := r.in.Limit(waitLimit)
	defer cancel()
	if r.references == nil {
		r.awaitSettled(ctx)
		return
	}
	r.poll(ctx, r.outputComplete)
	if len(r.in.Schedule) > 0 && slices.ContainsFunc(r.promises, func(p Promise) bool { return p.Guarantee == ExactlyOnce }) {
		r.awaitSettled(ctx) // an outbox sends its duplicate at its next poll
	}
}

// outputComplete reports whether no record of the references is missing.
func (r *Run) outputComplete() bool {
	records := r.readOutput()
	for i, p := range r.promises {
		if !r.confirmed { // the records may differ, which the caller explains
			if len(records[p.Topic]) < len(r.first.records[p.Topic]) {
				return false
			}
		} else if r.references[i].Missing(records[p.Topic]) != "" {
			return false
		}
	}
	return true
}

// awaitSettled waits until every topic has records and none has been added for a while.
func (r *Run) awaitSettled(ctx context.Context) {
	quiet := 2 * time.Second
	if r.in.Bubble {
		quiet = time.Minute
	} else if r.in.Observed().ShortTimers {
		quiet = 300 * time.Millisecond
	}
	quiet = max(quiet, r.in.Baseline.WriteAfter*3/2)
	total, since := 0, time.Now()
	r.poll(ctx, func() bool {
		records, n := r.readOutput(), 0
		for _, p := range r.promises {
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
func (r *Run) poll(ctx context.Context, done func() bool) {
	longest := 100 * time.Millisecond
	if r.in.Bubble {
		longest = 5 * time.Second
	}
	for pause := time.Millisecond; !done() && len(r.in.Running()) > 0; pause = min(2*pause, longest) {
		if concurrent.ClosedWithin(ctx.Done(), pause) {
			return
		}
	}
}
