package servicetest

import (
	"slices"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
)

// This file has the subtest Idle. It gives a service two reasons to keep an old offset: a partition that
// has moved, and a commit that has failed. No input follows, so nothing hides a commit of that offset.

func idle(b *testbed) {
	c, choices := newChurner(b), b.choices()
	b.startWorking("a")
	if slices.Contains(choices.Events, plan.Start) && !c.play(plan.Round{Event: plan.Start}) {
		return
	}
	if slices.Contains(choices.Conditions, plan.FailingCommits) {
		c.rejectCommit()
	}
	if slices.Contains(choices.Events, plan.Quiet) {
		b.rest(b.profile.idleTime(), never)
	}
	b.provokeStaleCommits(min(b.timeouts.Short, longestIdleTime)) // the probe sees no timer if the service also commits each batch
}

const longestIdleTime = 30 * time.Second

// idleTime lets a commit timer fire three times. It exceeds the usual delay of a retry.
func (p *profile) idleTime() time.Duration {
	return min(max(3*(p.latency+p.commitLag)+time.Second, heartbeatTime), longestIdleTime)
}

// rejectCommit fails one commit with an error that the clients pass to the service, and lets the next ones succeed.
func (c *churner) rejectCommit() {
	name := "a"
	if c.hasPeer() { // a restart of instance a would discard the offsets of its former partitions
		name = c.working("b")
	}
	r := c.newRejection()
	c.disturb()
	c.event("one commit of instance %q had failed with UNKNOWN_SERVER_ERROR, the next had succeeded, and the input had then ended", name)
	defer c.onEach(commitAPIs, func(rule *fakekafka.FaultRule) *fakekafka.FaultRule {
		return rule.From(name).When(r.selects).Fail(fakekafka.UnknownServerError)
	})()
	mark := c.checker.Mark()
	c.input.SendToAllValid()
	isDone := c.doneSoFar()
	c.await(func() bool { return r.hasBegun() || isDone() })
	c.input.SendToAll(1) // its commit must come before a retry by the service
	c.awaitRetries(c.handledSoFar())
	c.catchUp(mark)
}

// A rejection selects the first commit of new input, and the attempts of its client to repeat it.
type rejection struct {
	topic    string
	ends     []int64 // of the earlier input
	attempts int

	mu     sync.Mutex
	count  int
	offset decode.Position // of the first attempt
}

func (b *testbed) newRejection() *rejection {
	r := &rejection{topic: b.service.In, attempts: 1}
	if b.profile.requests.IsKafkaGo { // it repeats a commit twice after any error
		r.attempts = 3
	}
	for p := range int32(b.contract.Partitions) {
		r.ends = append(r.ends, b.k.Topic(r.topic).EndOffset(p))
	}
	return r
}

func (r *rejection) hasBegun() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.count > 0
}

// selects delays the first attempt, so that the service can fetch more input before it gets the error.
func (r *rejection) selects(c *fakekafka.Call) bool {
	commit, _ := decode.CommitOf(c.Request)
	attempt := r.attemptOf(commit.Offsets)
	if attempt == 1 {
		time.Sleep(fetchTime)
	}
	return attempt > 0
}

// attemptOf counts a commit, and returns its number from 1 on. It returns 0 for a commit that may pass.
func (r *rejection) attemptOf(offsets []decode.Position) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.IndexFunc(offsets, func(p decode.Position) bool {
		if r.count > 0 {
			return p == r.offset
		}
		return p.Topic == r.topic && p.Index >= 0 && int(p.Index) < len(r.ends) && p.Offset > r.ends[p.Index]
	})
	if i < 0 || r.count == r.attempts {
		return 0
	}
	r.count, r.offset = r.count+1, offsets[i]
	return r.count
}
