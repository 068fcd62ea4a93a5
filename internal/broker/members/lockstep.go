package members

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// In lockstep, a group grows only when the test asks for a size. All other joins are kept from the
// shard.

// admission holds the sizes that the test asks for, and the times that an admission depends on.
type admission struct {
	waits    []*Wait
	expected int // the size that ExpectMembers asks for until the next admission, or 0
	// asked is the latest size that the test asked for since the last wait passed, and askedAt is
	// when it first did. A test that polls with short waits does not restart that time.
	asked   int
	askedAt time.Time

	reactionLimit time.Duration // see Pending
	enterBy       time.Time     // when SecondJoinLimit ends
	unattendedAt  time.Time     // when to emit Unattended; zero unless joins wait and no size is asked for
	due           bool          // the admission waits only for a client's retry

	// These fields decide who enters; see order.go.
	names      []string  // the test has named the clients of the next admission
	lastNames  []string  // the same for the last one
	scope      string    // the prefix that these names may have or omit
	passedOver []Process // the processes that were starting at the last admission
	limit      timeLimit // the limit that has delayed a returning client since then

	// delayedFrom and delayedUntil are the latest period in which a returning client waited for a
	// starting process. While it waits, delayedUntil is in the future.
	delayedFrom, delayedUntil time.Time
}

// size returns the number of members that the test asks for, or 0.
func (a *admission) size() int {
	size := a.expected
	for _, w := range a.waits {
		size = max(size, w.Size)
	}
	return size
}

func (a *admission) ask(wall time.Time, size int) {
	if a.asked != size {
		a.asked, a.askedAt = size, wall
	}
}

// InLockstep reports whether the group is in lockstep.
func (g *Group) InLockstep() bool { return g.controls().Lockstep }

func (g *Group) setLockstep(on bool) {
	groupcontrol.Update(g.table.controls, g.id, func(c *groupcontrol.Controls) { c.Lockstep = on })
}

// BeginLockstep puts the group in lockstep. Admissions wait for [Group.Pending] with reactionLimit.
// Lockstep takes over an earlier ExpectMembers, unless members have joined and wait for more. It
// reports whether it did, in which case the caller cancels the shard's expectation.
func (g *Group) BeginLockstep(sh Shard, reactionLimit time.Duration) (takesOver bool) {
	if g.InLockstep() {
		return false
	}
	g.setLockstep(true)
	g.store()
	g.admission = admission{reactionLimit: reactionLimit}
	if len(g.joined) > 0 { // these members stand for the last admission
		g.admission.passedOver = g.starting()
	}
	expect := g.controls().Expect
	if _, started := sh.Expecting(g.id); started || expect.Missed != "" {
		return false
	}
	g.admission.expected = expect.N
	return true
}

// EndLockstep ends lockstep. A waiting client is told to retry and is not let in, because it may be
// closing, and would then have to finish a rebalance first.
func (g *Group) EndLockstep() []Effect {
	for _, r := range slices.Concat(g.entering, g.waiting) {
		entersNow := r.phase == entering || r.client.Scripted
		switch {
		case r.join == nil:
		case entersNow && r.client.Link().Reachable():
			g.emit(Effect{Kind: Dispatch, Ticket: r.join.Ticket})
		case r.client.Scripted: // it may have left, and must not start over
			g.rejectJoin(r, wire.NotCoordinator)
		default:
			_, code := retryAfter(r.join)
			g.rejectJoin(r, code)
		}
	}
	g.endStaticJoins(Effect{Kind: Dispatch})
	g.waiting, g.entering, g.admission = nil, nil, admission{}
	g.setLockstep(false)
	g.prune()
	return g.takeEffects()
}

// AdmitOnce lets a group in lockstep grow to a size, until the next admission or wait.
func (g *Group) AdmitOnce(wall time.Time, size int) {
	g.admission.expected = size
	g.admission.ask(wall, size)
}

// AdmitsOnce returns the size of the AdmitOnce that is in effect, or 0.
func (g *Group) AdmitsOnce() int { return g.admission.expected }

// CancelAdmitOnce undoes AdmitOnce.
func (g *Group) CancelAdmitOnce() {
	if g.admission.expected > 0 {
		g.admission.expected = 0
		g.ForgetSize()
	}
}

// Admit limits the next admission to the clients with these client IDs or instance IDs. scope is
// the prefix of the group's scope.
func (g *Group) Admit(scope string, names []string) {
	g.admission.scope, g.admission.names = scope, slices.Clone(names)
}

// Named returns the names that Admit has given for the next admission, and those of them that would
// not be among the room clients that it admits.
func (g *Group) Named(wall time.Time, room int) (names, unmatched []string) {
	return g.admission.names, g.admission.unmatched(g.choose(wall, room))
}

// Wait is a wait of the test for a stable group.
type Wait struct{ Size int }

// BeginWait lets a group in lockstep grow to the wait's size until EndWait. It replaces AdmitOnce.
func (g *Group) BeginWait(wall time.Time, w *Wait) {
	if a := &g.admission; g.InLockstep() {
		a.waits, a.expected = append(a.waits, w), 0
		a.ask(wall, w.Size)
	}
}

// EndWait undoes BeginWait.
func (g *Group) EndWait(w *Wait) {
	g.admission.waits = slices.DeleteFunc(g.admission.waits, func(other *Wait) bool { return other == w })
}

// WaitPassed records that any wait for the group has passed, which orders the changes around it.
func (g *Group) WaitPassed() { g.history.last, g.history.races.Refills = Change{}, 0 }

// ForgetSize records that a wait for the group's members has passed. The test's next request for a
// size is a new one, so newcomerGrace begins again. Other waits must not restart that time.
func (g *Group) ForgetSize() { g.admission.asked = 0 }

// Waiting is a client that lockstep keeps out of a group.
type Waiting struct {
	Client  string
	Returns bool // it was a member, and did not ask to leave
	// Excluded means that Admit has left it out of the next admission, or else out of the last one.
	Excluded bool
}

// Waiting returns the clients that lockstep keeps out, in the order in which it would admit them. It
// omits those that are Silent, such as paused ones.
func (g *Group) Waiting(wall time.Time) (all []Waiting) {
	names := g.admission.names
	if names == nil {
		names = g.admission.lastNames
	}
	for _, r := range slices.Concat(g.entering, g.eligible(wall)) {
		excluded := r.phase == waiting && g.admission.omits(names, r)
		all = append(all, Waiting{r.client.ID, r.former != nil, excluded})
	}
	return all
}
