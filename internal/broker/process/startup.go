package process

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// Supervision describes the application that an incarnation belongs to.
type Supervision struct {
	Scope string // the prefix of its scope's names
	// Running reports whether the application runs or will be restarted.
	Running func() bool
	// Restarts counts how often the test has restarted it.
	Restarts int64
	// StartLimit is how long an incarnation can count as starting. Some applications use Kafka only
	// on demand, and some restart as a standby.
	StartLimit time.Duration
}

// startup tracks whether an incarnation has begun its work. Registry.mu guards it.
type startup struct {
	Supervision
	expected map[string]bool // the groups that the application was in before
	joined   map[string]bool
	limit    *time.Timer
	restart  bool // it is not the first incarnation
	overdue  bool // StartLimit has passed

	started       time.Time // when the test last started the application
	disregardedBy []string  // the groups whose waits no longer expect it to join
	neverJoins    []string  // see ExpectNoJoin
	workedFirst   bool      // it produced or fetched before it joined its first group

	connectedBefore bool // a client has connected to an earlier incarnation
}

// Supervise makes the waits follow the incarnation in place of previous, which may be nil.
func (l *Link) Supervise(previous *Link, s Supervision) {
	reg := l.reg
	reg.mu.Lock()
	defer reg.mu.Unlock()
	l.startup = startup{Supervision: s, joined: map[string]bool{}, started: time.Now()}
	if previous != nil {
		// An application that keeps failing must not delay every wait.
		if s.Restarts == previous.Restarts {
			l.started, l.disregardedBy = previous.started, previous.disregardedBy
		}
		l.expected, l.restart = previous.groups(), true
		delete(reg.latest, previous.owner)
		l.connectedBefore = previous.connectedBefore || previous.HasConnected()
	}
	reg.latest[l.owner] = l
	l.limit = time.AfterFunc(s.StartLimit, func() {
		reg.mu.Lock()
		l.overdue = true
		reg.mu.Unlock()
		reg.Loop.Notify()
	})
}

// HasConnected reports whether a client has ever connected to the incarnation's addresses.
func (l *Link) HasConnected() bool { return l.owner.Connected.Load() }

// Ended must be called when the application has stopped running.
func (l *Link) Ended() {
	l.reg.mu.Lock()
	if !l.Running() {
		delete(l.reg.latest, l.owner)
	}
	l.reg.mu.Unlock()
	l.reg.Loop.Notify()
}

// groups returns the groups that the next incarnation is expected to join.
func (l *Link) groups() map[string]bool {
	if len(l.joined) == 0 || len(l.joined) < len(l.expected) && !l.overdue {
		return l.expected
	}
	return maps.Clone(l.joined)
}

// noteWork records a request that shows that its process has started.
func noteWork(r *transport.Request) {
	if o := r.Session.Owner; o != nil && (r.Key == wire.Produce || r.Key == wire.Fetch) && !o.Working.Load() {
		o.Working.Store(true)
	}
}

// hasBegun reports whether the incarnation has joined a group, fetched or produced.
func (l *Link) hasBegun() bool { return len(l.joined) > 0 || l.owner.Working.Load() }

// isAvailableTo reports whether the application runs in a group's scope, and is not being stopped.
func (l *Link) isAvailableTo(group string) bool {
	return strings.HasPrefix(group, l.Scope) && l.Running() && !l.owner.IsStopping()
}

// Starting is an application that is starting or restarting.
type Starting struct {
	Name, Scope string
	// Groups are those that it was in before and has yet to join again.
	Groups []string
	Again  bool // it has run before
}

// String describes the application for a failure message.
func (s Starting) String() string {
	if len(s.Groups) == 0 && s.Again {
		return fmt.Sprintf("process %q is restarting", s.Name)
	}
	if len(s.Groups) == 0 {
		return fmt.Sprintf("process %q is starting: it has not joined a group, fetched or produced yet", s.Name)
	}
	return fmt.Sprintf("process %q is restarting: it has not rejoined %q yet", s.Name, s.Groups)
}

// Starting returns the applications that are starting or restarting, sorted by name.
//
// An application that was in groups is restarting until it is in as many again. It need not be the
// same groups, because some applications choose a new group ID at each start.
func (reg *Registry) Starting() (all []Starting) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for owner, l := range reg.latest {
		s := Starting{Name: owner.Name, Scope: l.Scope, Again: l.restart || owner.CutOff.Load()}
		switch {
		case !l.Running():
			continue
		case owner.CutOff.Load():
			s.Groups = sorted.Keys(l.groups())
		case l.overdue:
			continue
		case len(l.joined) < len(l.expected):
			s.Groups = slices.DeleteFunc(sorted.Keys(l.expected), func(g string) bool { return l.joined[g] })
		case l.hasBegun():
			continue
		}
		all = append(all, s)
	}
	sorted.Func(all, func(a, b Starting) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Newcomers returns the processes in a group's scope that have not joined a group, fetched or produced
// and can be expected to, sorted by name. Unlike Starting, it has no time limit. It runs on the loop.
func (reg *Registry) Newcomers(group string) (all []*transport.Owner) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for owner, l := range reg.latest {
		if !l.isAvailableTo(group) {
			continue
		}
		isUnused := l.beforeStop == nil && !l.hasBegun() && !reg.blocked(owner)
		if isRestarting := owner.CutOff.Load(); isUnused || isRestarting {
			all = append(all, owner)
		}
	}
	sorted.Func(all, func(a, b *transport.Owner) int { return strings.Compare(a.FullName, b.FullName) })
	return all
}

// Consumer is a running application that is or was in a group.
type Consumer struct {
	Name string
	// HasJoined is false if it has restarted and has not joined any group since.
	HasJoined bool
}

// Consumers returns the applications that belong to a group and are neither paused nor held, sorted
// by name. It runs on the loop.
func (reg *Registry) Consumers(group string) (all []Consumer) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for owner, l := range reg.latest {
		if l.Running() && (l.joined[group] || len(l.joined) == 0 && l.expected[group]) && !reg.blocked(owner) {
			all = append(all, Consumer{owner.Name, l.joined[group]})
		}
	}
	sorted.Func(all, func(a, b Consumer) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Membership is a group that a process has joined.
type Membership struct{ Process, Group string }

// OutsideScope returns the groups without a scope's prefix that its running processes have joined,
// sorted by process and group.
func (reg *Registry) OutsideScope(prefix string) (all []Membership) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for owner, l := range reg.latest {
		if !strings.HasPrefix(l.Scope, prefix) {
			continue
		}
		for _, group := range sorted.Keys(l.groups()) {
			if !strings.HasPrefix(group, prefix) {
				all = append(all, Membership{owner.Name, group})
			}
		}
	}
	sorted.Stable(all, func(a, b Membership) int { return strings.Compare(a.Process, b.Process) })
	return all
}

// blocked reports whether the test has paused a process or holds one of its requests.
func (reg *Registry) blocked(owner *transport.Owner) bool {
	for _, c := range reg.Servers.Connections() {
		if c.Owner == owner && (c.Blocked.Load() != 0 || reg.Faults.Paused(owner.FullName, c.NodeID(), wire.EndTxn)) {
			return true
		}
	}
	return false
}
