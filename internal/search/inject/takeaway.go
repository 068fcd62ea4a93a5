package inject

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/search/guests"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// takeaway is a TakePartitions in progress. Guests join the groups of a process, whose side effects
// wait so that its records stay in flight. The guests keep their partitions for a moment and leave.
// The fault ends when the groups have assigned those partitions again.
type takeaway struct {
	*injector
	client *client
	fault  schedule.Fault
	guests []*guests.Set

	notified, released chan struct{} // the process has learned of the rebalance; its effects may go on
	notify, release    func()        // close those channels
}

// disturbance is what the test's waits and checks know about TakePartitions. They read it on the
// control loop, where they must not wait for the run's mutex.
type disturbance struct {
	mu     sync.Mutex
	active int      // the faults in progress
	groups []string // that guests have joined
}

func (d *disturbance) begin() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.active++
}

func (d *disturbance) reach(group string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.groups = append(d.groups, group)
}

func (d *disturbance) end() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.active--
}

func (d *disturbance) inProgress() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.active > 0
}

func (d *disturbance) reached(group string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Contains(d.groups, group)
}

// noteGroupResponse follows the assignments of a client, and what it knows about a rebalance.
func (in *injector) noteGroupResponse(c *fakekafka.Call, cl *client) {
	heartbeat, _ := c.Response.(*kmsg.HeartbeatResponse)
	assigns, notifies := wire.Assigns(c.Response), heartbeat != nil && heartbeat.ErrorCode != 0
	if !assigns && !notifies {
		return
	}
	group, obstacle := groupOf(c.Request), ""
	if assigns {
		obstacle = guests.Obstacle(core.Of(in.k).Guests(group).Facts())
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	if assigns {
		cl.noteAssignment(group, obstacle)
	}
	if cl.takeaway != nil {
		cl.takeaway.notify()
	}
}

// inGroup returns the report's text for an obstacle to TakePartitions.
func inGroup(group, obstacle string) string {
	return "in group " + textfmt.Printable(group) + ", because " + obstacle
}

// awaitTakeaway holds a side effect while guests are about to take partitions from its process.
func (in *injector) awaitTakeaway(cl *client, api fakekafka.API) {
	in.mu.Lock()
	t := cl.takeaway
	in.mu.Unlock()
	if t != nil && schedule.IsEffect(api) && !concurrent.Closed(t.released) {
		in.hold(cl, virtualLimit, t.released)
	}
}

// takePartitions begins a takeaway in each group of the process that allows one.
func (in *injector) takePartitions(r *request) bool {
	cl := r.client
	t := &takeaway{injector: in, client: cl, fault: r.fault, notified: make(chan struct{}), released: make(chan struct{})}
	t.notify, t.release = sync.OnceFunc(func() { close(t.notified) }), sync.OnceFunc(func() { close(t.released) })
	in.mu.Lock()
	cl.takeaway = t
	in.unproven = append(in.unproven, r.fault)
	in.mu.Unlock()

	in.disturbance.begin()
	resumeClock := in.clock.stop()
	t.join()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		t.run(ctx)
		resumeClock()
		in.disturbance.end()
		core.Of(in.k).Embedded().Loop.Notify()
		close(ended)
	}()
	go func() {
		in.hold(cl, virtualLimit, ended)
		cancel()
	}()
	go t.limitHold()
	// A test that has stopped its application may rely on an empty group.
	cl.process.Cleanup(in.temporary(func() {
		cancel()
		<-ended
	}))
	in.awaitTakeaway(cl, r.API)
	return len(t.guests) > 0
}

func (t *takeaway) join() {
	t.mu.Lock()
	groups, session := sorted.Keys(t.client.obstacles), t.client.session
	t.mu.Unlock()
	for _, group := range groups {
		joined, obstacle := guests.Join(core.Of(t.k).Guests(group), session, t.hidesGuests)
		if obstacle != "" {
			t.noteObstacle(group, obstacle)
			continue
		}
		t.guests = append(t.guests, joined)
		t.disturbance.reach(group)
		t.note("joined group " + textfmt.Printable(group))
	}
}

// brief is the time that a client gets to react to something that it knows.
func (t *takeaway) brief() time.Duration { return min(2*t.limits.Shutdown, time.Second) }

// limitHold releases the side effects of an application that finishes them before it gives up a
// partition.
func (t *takeaway) limitHold() {
	t.hold(t.client, t.limits.Takeover, t.notified)
	if t.hold(t.client, t.brief(), t.released) {
		t.note("stopped holding the side effects of " + t.client.process.Name() + ", although no partition has moved yet")
	}
	t.release()
}

func (t *takeaway) run(ctx context.Context) {
	// each gives all groups together a limited time.
	each := func(limit time.Duration, wait func(*guests.Set, context.Context)) {
		limited, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		for _, g := range t.guests {
			wait(g, limited)
		}
	}
	// Before each rebalance, an application may finish all of its work and wait for two heartbeats.
	const slack = 5 * time.Second
	rebalanceLimit := t.baseline.Took + 2*t.limits.Takeover + slack
	moved := false
	each(rebalanceLimit, func(g *guests.Set, limited context.Context) { moved = t.awaitMove(limited, g) || moved })
	t.notify()
	t.release()
	// The application goes on with records that it no longer owns. In a bubble, waiting for its commit
	// timer costs nothing.
	if moved && t.bubble {
		each(t.limits.Takeover, (*guests.Set).Stay)
	} else if moved {
		each(t.brief(), (*guests.Set).Stay)
	}
	for _, g := range t.guests {
		t.note("left group " + textfmt.Printable(g.Group))
		g.Leave()
	}
	each(rebalanceLimit, func(g *guests.Set, limited context.Context) {
		if g.AwaitRecovery(limited); limited.Err() == context.DeadlineExceeded {
			t.note("stopped waiting for group " + textfmt.Printable(g.Group) + " to assign its partitions again")
		}
		g.Close()
	})
}

// awaitMove reports whether the guests have got partitions, and records the outcome.
func (t *takeaway) awaitMove(ctx context.Context, g *guests.Set) bool {
	taken, obstacle := g.AwaitMove(ctx, t.client.process)
	switch {
	case taken != "":
		t.note("took " + taken)
		t.mu.Lock()
		defer t.mu.Unlock()
		t.unproven = slices.DeleteFunc(t.unproven, func(f schedule.Fault) bool { return f == t.fault })
		return true
	case obstacle != "":
	case ctx.Err() == context.DeadlineExceeded:
		obstacle = "its members did not finish the rebalance in time"
	default:
		obstacle = "the process or the test ended before a partition moved"
	}
	t.noteObstacle(g.Group, obstacle)
	return false
}

func (t *takeaway) note(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rec.trace.add(guests.Name, text, false)
}

func (t *takeaway) noteObstacle(group, obstacle string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.obstacles = append(t.obstacles, inGroup(group, obstacle))
	t.rec.trace.add(guests.Name, "took no partition "+inGroup(group, obstacle), false)
}
