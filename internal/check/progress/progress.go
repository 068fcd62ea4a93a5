// Package progress defines when a group is caught up. The waits for a stable, fetching, drained or
// idle group are views of that one definition, which docs/reference/groups.md states for users:
//
//   - It covers every partition of every topic that the group reads (topics.go), unless the test
//     names the topics (only.go).
//   - It counts the records that the group can receive and has not committed (lag.go).
//   - It reads the present: metadata that the group has yet to act on (stable.go), and the fetches
//     that are going on (fetching.go).
//   - What is unknown or about to change is not done (controls.go, processes.go, joiners.go, steps.go).
//   - Nor is input that a service has yet to find (input.go), or may not read (lockouts.go).
//
// A wait evaluates its condition only when the reason for its last failure has ended (obstacle.go).
//
// All methods of a Checker run on the control loop. On a real cluster they use only what Kafka's
// admin APIs show.
package progress

import (
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// Checker evaluates the conditions of one wait or assertion.
type Checker struct {
	b      backend.Backend
	broker *broker.Cluster // nil on a real cluster
	scope  string          // the prefix of the scope's names
	began  ledger.Stamp
	only   ledger.Topics

	reactionLimit time.Duration
	wakeUps       map[int64]bool // the timers that wakeAt has started
	patterns      patterns
	lastReasons   map[reasonsKey]lastReasons
	notedFetches  map[string]bool // the members for which fetchesShared has added a row to the timeline

	// See obstacle.go.
	isBrief    bool        // the current evaluation describes nothing, and may leave an obstacle
	obstacle   func() bool // may be nil
	nextWakeUp time.Time   // the first that the current evaluation has asked for, or zero
	snapshots  map[string]revised
}

// NewChecker returns a Checker for a wait that begins now. reactionLimit is how long it allows for
// something that an application may or may not do.
func NewChecker(b backend.Backend, scope string, reactionLimit time.Duration) *Checker {
	c := &Checker{b: b, scope: scope, reactionLimit: reactionLimit, wakeUps: map[int64]bool{}}
	c.lastReasons, c.notedFetches, c.snapshots = map[reasonsKey]lastReasons{}, map[string]bool{}, map[string]revised{}
	if e, ok := b.(backend.Embedded); ok {
		c.broker, c.began = e.Cluster, e.Groups.Ledger().Stamp()
	}
	return c
}

func (c *Checker) inScope(name string) bool { return strings.HasPrefix(name, c.scope) }

// mayStillReact reports whether clients are still within their time to react to something. It has
// the wait evaluated again when that time is over.
func (c *Checker) mayStillReact(to time.Time) bool { return c.isBefore(to.Add(c.reactionLimit)) }

// isBefore reports whether a time is in the future, and then has the wait evaluated again at that time.
func (c *Checker) isBefore(end time.Time) bool {
	if !time.Now().Before(end) {
		return false
	}
	c.wakeAt(end)
	return true
}

// wakeAt has the wait evaluated again just after a time.
func (c *Checker) wakeAt(at time.Time) {
	if c.nextWakeUp.IsZero() || at.Before(c.nextWakeUp) {
		c.nextWakeUp = at
	}
	if !c.wakeUps[at.UnixNano()] {
		c.wakeUps[at.UnixNano()] = true
		time.AfterFunc(time.Until(at)+time.Millisecond, c.broker.Loop.Notify)
	}
}

// Absence says why a group has no state.
func Absence(b backend.Backend, id string) string {
	_, why := absence(b, id)
	return why
}

// absence is like Absence, and also reports whether the group is known to have no members.
func absence(b backend.Backend, id string) (isEmpty bool, why string) {
	if b.Unled(id) {
		return false, "nothing, as the group's coordinator is not running: it is loaded again when a broker that can lead its partition of __consumer_offsets starts"
	}
	switch kind, hasMembers := b.UnsupportedGroup(id); {
	case hasMembers:
		return false, "a " + kind + " group with members; fakekafka cannot check such a group on a real cluster"
	case kind != "":
		return true, "an empty " + kind + " group; fakekafka cannot check such a group on a real cluster"
	}
	return true, "no such group"
}

// group is a snapshot of a group that exists.
type group struct {
	*Checker
	groups.State
	ledger  *ledger.Group  // nil on a real cluster; has no fetches or commits of a share group
	clients *members.Group // nil on a real cluster
	forWait bool           // its lag decides a wait; see unfetched
}

func (c *Checker) group(id string) (g group, ok bool) {
	g.Checker = c
	if g.State, ok = c.b.GroupState(id); ok && c.broker != nil {
		g.ledger, _ = c.broker.Groups.Ledger().Group(id)
		g.clients = c.broker.Groups.Clients(id)
	}
	return g, ok
}
