package progress

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// joinLimit is how long after its start a process delays the waits for a group that has members.
const joinLimit = time.Second

// Joiners extends one wait to the processes that are starting when its condition is first met. If one
// of them joins the group, the condition must be met again. Otherwise the first result counts, so a
// process that never joins, or whose join the test blocks, cannot fail the wait.
type Joiners struct {
	c    *Checker
	id   string
	size int // if positive, only the replacement of a static member in a group of this size counts

	metAt   time.Time       // when the condition was first met
	awaited map[string]bool // the full names of the processes that were starting then
	joined  bool            // one of them has become a member

	// Running means that the wait has passed in a bubble, where an awaited process may still be running.
	// The caller must then let the bubble's goroutines block, set Blocked, and wait again.
	Running, Blocked bool
}

// Joiners returns the Joiners of a wait for a group's lag or fetches, or nil on a real cluster.
func (c *Checker) Joiners(id string) *Joiners {
	if c.broker == nil {
		return nil
	}
	return &Joiners{c: c, id: id}
}

// Replacements returns the Joiners of a wait for n members, or nil. A process that adds a member cannot
// be what such a wait is for, but one that replaces a static member can.
func (c *Checker) Replacements(id string, n int) *Joiners {
	if c.broker == nil || n == 0 {
		return nil
	}
	return &Joiners{c: c, id: id, size: n}
}

// Passes reports whether the wait is over, given whether its condition is met now. end is when the wait's
// time is over, or zero if it has no limit. last means that its context has ended.
func (j *Joiners) Passes(met bool, end time.Time, last bool) bool {
	isFirst := j.metAt.IsZero()
	if isFirst && !met {
		return false
	}
	starting := j.c.broker.Processes.Joiners(j.id)
	if isFirst && len(starting) == 0 {
		return true
	}
	g, _ := j.c.members(j.id)
	members := g.memberProcesses()
	starting = slices.DeleteFunc(starting, func(p process.Joiner) bool {
		return members[p.FullName] || !g.inScope(p.Scope) || g.waitsForAdmission(p.Name)
	})
	if isFirst {
		j.metAt, j.awaited = time.Now(), map[string]bool{}
		for _, p := range starting {
			j.awaited[p.FullName] = true
		}
	}
	for name := range j.awaited {
		j.joined = j.joined || members[name]
	}
	hasOtherSize := j.size > 0 && len(g.Members) != j.size
	if mustBeMet := j.joined && !hasOtherSize && !g.testBlocksRebalance(); mustBeMet && !met {
		return false
	}
	hasRoom := j.size == 0 || slices.ContainsFunc(g.Members, g.isVacant)
	if last || !hasRoom {
		return true
	}
	return !slices.ContainsFunc(starting, func(p process.Joiner) bool { return j.awaited[p.FullName] && j.waitsFor(p, end) })
}

// waitsFor reports whether a process still has time to join. If not, it adds that to the timeline.
func (j *Joiners) waitsFor(p process.Joiner, end time.Time) bool {
	b := j.c.broker
	if bubble.Active() { // a timer would move the clock
		j.Running = !j.Blocked
		if j.Blocked {
			b.Processes.Disregard(p, j.id)
		}
		return false
	}
	limit := joinLimit
	if !end.IsZero() {
		limit = min(limit, j.metAt.Sub(p.Started)+max(0, end.Sub(j.metAt)/2))
	}
	if time.Since(p.Started) < limit {
		j.c.wakeAt(p.Started.Add(limit))
		return true
	}
	j.awaited[p.FullName] = false
	if limit == joinLimit { // otherwise a wait with more time can still cover it
		b.Processes.NoteMissedJoin(p, j.id)
		b.Processes.Disregard(p, j.id)
	}
	b.Journal.NoteTimeLimitIn(p.Scope, "a wait continues", limit.Round(time.Millisecond),
		fmt.Sprintf("process %q has not joined group %s", display.Bounded(p.Name), display.Name(j.id)))
	return false
}

// memberProcesses returns the full names of the processes that have a member.
func (g group) memberProcesses() map[string]bool {
	names := map[string]bool{}
	for _, m := range g.Members {
		if o := g.broker.Groups.OwnerOf(g.ID, m.ID); o != nil && !o.CutOff.Load() {
			names[o.FullName] = true
		}
	}
	return names
}

func (g group) isVacant(m groups.MemberState) bool { return g.clients.Presence(m).IsVacant() }

// testBlocksRebalance reports whether the group is in a rebalance that may need the test to finish.
func (g group) testBlocksRebalance() bool {
	needsTest := func(m groups.MemberState) bool {
		c := g.clients.Client(m.ID)
		return c != nil && (c.Manual || c.Link().Held || c.Link().Paused)
	}
	return len(g.Members) > 0 && !groupstate.Settled(g.State) && (g.testBlocksAssignor() || slices.ContainsFunc(g.Members, needsTest))
}
