package inject

import (
	"maps"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/plan"
)

// client is one incarnation and what its traffic has revealed about it. The injector's mutex guards
// the fields after started.
type client struct {
	core.Controls
	process *fakekafka.Process
	started time.Time

	group           string
	share           bool // the group is a share group
	transactional   bool
	fetchSession    bool
	firstStep       time.Time
	begun           chan struct{}     // closed at its first step
	writeAfter      time.Duration     // from then until its first Produce
	committed       chan struct{}     // closed when it first commits progress
	commitAfter     time.Duration     // from its start until then
	lastCommit      time.Time         // of progress
	commitWait      time.Duration     // see plan.Baseline.CommitWait
	owned           map[string]string // by member ID: the partitions last acknowledged under KIP-848
	joins           map[string]int    // by group: how often it joined as a new member
	evictions       map[string]int    // by group: how often its abandoned members were evicted
	unfinished      []*request        // its effects that are in progress, or failed and not yet repeated
	history         history
	resumed         chan struct{} // closed at the end of its latest pause
	tookOver        chan struct{} // the takeover during which it was last assigned partitions
	stalls          []*stall
	outage          *outage
	permanentErrors map[string]*permanentError // by topic
	dueSignal       func()                     // see redeploy
}

func (cl *client) ended() bool { return cl.process.Context().Err() != nil }

// Started registers an incarnation.
func (in *Injector) Started(process core.Process, controls core.Controls) {
	p := process.(*fakekafka.Process)
	cl := &client{
		Controls: controls, process: p, started: time.Now(), begun: make(chan struct{}), committed: make(chan struct{}),
		owned: map[string]string{}, joins: map[string]int{}, evictions: map[string]int{}, permanentErrors: map[string]*permanentError{},
	}
	p.Cleanup(func() { in.skipTimeouts(cl) })
	in.mu.Lock()
	defer in.mu.Unlock()
	if previous := in.latest[p.Name()]; previous != nil && !previous.firstStep.IsZero() {
		in.trace.add(p.Name(), "restarted", false)
	}
	in.clients[p], in.latest[p.Name()] = cl, cl
	// A slow start after a fault is part of that fault. The limits keep a restart loop, or a process
	// that hangs at its start, from stopping the clock for long.
	const slowdown, startsPerFault = 10, 2
	if !in.Bubble && in.excusedStarts < startsPerFault*len(in.fired) {
		in.excusedStarts++
		go in.sleep(cl, min(slowdown*in.Baseline.Startup, cl.WaitLimit), cl.begun)
	}
}

// ShortTimers notes that an incarnation uses an adapter.
func (in *Injector) ShortTimers(process core.Process) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.adapted[process.Name()] = true
}

// Exclusive notes that a client cannot run in several bubbles at once.
func (in *Injector) Exclusive() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.exclusive = true
}

// clientOf returns nil for a client that is not a supervised process.
func (in *Injector) clientOf(p *fakekafka.Process) *client {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.clients[p]
}

func (in *Injector) incarnations() []*client {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.Collect(maps.Values(in.clients))
}

// running returns one incarnation of each application that runs or will be restarted.
func (in *Injector) running() (all []*client) {
	seen := map[any]bool{}
	for _, cl := range in.incarnations() {
		if !seen[cl.App] && cl.Running() {
			all = append(all, cl)
		}
		seen[cl.App] = true
	}
	return all
}

// allFinished reports whether no application runs, and one of them has ended without being told to.
func (in *Injector) allFinished() bool {
	return len(in.running()) == 0 && slices.ContainsFunc(in.incarnations(), func(cl *client) bool { return !concurrent.Closed(cl.Stopping) })
}

// skipTimeouts expires what ended incarnations have left behind, once a fault has fired.
func (in *Injector) skipTimeouts(clients ...*client) {
	in.mu.Lock()
	clean := len(in.fired) == 0
	in.mu.Unlock()
	for _, cl := range clients {
		if !clean && cl.ended() {
			cl.process.Expire()
		}
	}
}

// evictAbandoned skips the session of a member that a client gave up after a fault, for example
// because its JoinGroup response was lost. The group would wait for that member.
func (in *Injector) evictAbandoned(c *fakekafka.Call, cl *client) {
	group, abandoned := groupOf(c.Request), false
	in.mu.Lock()
	if joinsAsNew(c.Request, cl) {
		cl.joins[group]++
		// One eviction per fault keeps several consumers of one process from evicting each other.
		expected := max(1, in.Baseline.Members[plan.Membership{Process: c.Process.Name(), Group: group}])
		abandoned = cl.joins[group] > expected && cl.evictions[group] < len(in.fired)
		if abandoned {
			cl.evictions[group]++
		}
	}
	in.mu.Unlock()
	if abandoned {
		c.Process.Evict(group)
	}
}

// sleep is time spent in a fault. It waits for d, for wake, or for the end of the incarnation or the
// test, and reports whether d has passed.
func (in *Injector) sleep(cl *client, d time.Duration, wake <-chan struct{}) bool {
	defer in.clock.stop()()
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-wake:
	case <-cl.process.Context().Done():
	case <-in.t.ctx.Done():
	}
	return false
}

// pause holds the client's requests, responses and calls until resume is called.
func (in *Injector) pause(cl *client) (resume func()) {
	resumed := make(chan struct{})
	in.mu.Lock()
	defer in.mu.Unlock()
	cl.resumed = resumed
	return func() { close(resumed) }
}

// awaitResume is called for every request, response and call.
func (in *Injector) awaitResume(cl *client) {
	in.clock.touch()
	in.mu.Lock()
	resumed := cl.resumed
	in.mu.Unlock()
	if resumed != nil && !concurrent.Closed(resumed) {
		in.sleep(cl, virtualLimit, resumed)
	}
}
