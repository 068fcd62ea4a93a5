package inject

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// An application loses data when a commit overtakes a side effect. This file tracks both.

// maxUnfinished bounds the effects that are tracked per incarnation.
const maxUnfinished = 64

// begin notes the start of a step, and returns an unfinished effect that it overtakes, preferably one
// with a fault. A failed effect counts until the next step with its name, which is the earliest that
// can be its retry; history finds the commits after that. The caller holds mu.
func (cl *client) begin(r *request) (overtaken schedule.Step) {
	cl.unfinished = slices.DeleteFunc(cl.unfinished, func(e *request) bool {
		return e.failed && e.API == r.API && e.Resource == r.Resource
	})
	if len(cl.unfinished) > 0 {
		faulty := slices.IndexFunc(cl.unfinished, func(e *request) bool { return e.fault.Kind != "" })
		overtaken = cl.unfinished[max(faulty, 0)].Step
	}
	if (schedule.IsEffect(r.API) || r.fault.Kind == schedule.Delay) && len(cl.unfinished) < maxUnfinished {
		cl.unfinished = append(cl.unfinished, r)
	}
	return overtaken
}

// finish notes the end of a step. An effect that failed stays unfinished until its retry.
func (in *Injector) finish(r *request) {
	in.mu.Lock()
	defer in.mu.Unlock()
	r.client.history.end(r.span, r.failed || r.returnedError)
	if cl := r.client; !r.failed {
		cl.unfinished = slices.DeleteFunc(cl.unfinished, func(e *request) bool { return e == r })
	}
}

// advances reports whether a request commits progress. Some clients commit their unchanged
// position on a timer.
func (in *Injector) advances(c *fakekafka.Call) bool {
	switch req := c.Request.(type) {
	case *kmsg.OffsetCommitRequest:
		g := in.k.Group(req.Group)
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				if committed, _ := g.Committed(t.Topic, p.Partition); p.Offset > max(committed, 0) {
					return true
				}
			}
		}
	case *kmsg.EndTxnRequest:
		return req.Commit
	case *kmsg.ShareAcknowledgeRequest:
		return len(req.Topics) > 0
	case *kmsg.ShareFetchRequest:
		return slices.ContainsFunc(req.Topics, func(t kmsg.ShareFetchRequestTopic) bool {
			return slices.ContainsFunc(t.Partitions, func(p kmsg.ShareFetchRequestTopicPartition) bool {
				return len(p.AcknowledgementBatches) > 0
			})
		})
	}
	return false
}

// commitArrived is called before the broker handles a commit of progress.
func (in *Injector) commitArrived(c *fakekafka.Call, cl *client) {
	in.mu.Lock()
	if !concurrent.Closed(cl.committed) {
		close(cl.committed)
		cl.commitAfter = time.Since(cl.started)
	}
	if since := cmp.Or(cl.lastCommit, cl.firstStep); !since.IsZero() {
		cl.commitWait = max(cl.commitWait, time.Since(since))
	}
	cl.lastCommit = time.Now()
	stalled := len(cl.stalls) > 0
	for _, s := range cl.stalls {
		s.overtake(c.ID)
	}
	in.mu.Unlock()
	if stalled {
		in.clock.noteAnswer()
		in.pauseUntilCrash(cl)
	}
}
