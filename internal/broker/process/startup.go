package process

import (
	"maps"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Supervision describes the application that an incarnation belongs to.
type Supervision struct {
	Scope string // the prefix of its scope's names
	// Running reports whether the application runs or will be restarted.
	Running func() bool
	// Finished reports whether the application has ended without an error, a stop or a crash. It may be nil.
	Finished func() bool
	// HasQuit reports whether it has finished by itself, and the test has not expected that. It may be nil.
	HasQuit func() bool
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
	limitAt  time.Time // when limit fires
	restart  bool      // it is not the first incarnation
	overdue  bool      // StartLimit has passed

	started       time.Time // when the test last started the application
	disregardedBy []string  // the groups whose waits no longer expect it to join
	neverJoins    []string  // see ExpectNoJoin
	workedFirst   bool      // it produced or fetched before it joined its first group

	firstJoins    map[string]firstJoin // by group
	producedFirst map[string]bool      // by group: it produced before it first joined that group

	connectedBefore bool // a client has connected to an earlier incarnation
}

// Supervise makes the waits follow the incarnation in place of previous, which may be nil.
func (l *Link) Supervise(previous *Link, s Supervision) {
	reg := l.reg
	reg.mu.Lock()
	defer reg.mu.Unlock()
	l.startup = startup{Supervision: s, joined: map[string]bool{}, producedFirst: map[string]bool{}, started: time.Now()}
	if previous != nil {
		// An application that keeps failing must not delay every wait.
		if s.Restarts == previous.Restarts {
			l.started, l.disregardedBy = previous.started, previous.disregardedBy
		}
		l.expected, l.restart = previous.groups(), true
		delete(reg.latest, previous.owner)
		reg.forgetQuit(previous)
		l.connectedBefore = previous.connectedBefore || previous.HasConnected()
	}
	reg.latest[l.owner] = l
	l.limitAt = time.Now().Add(s.StartLimit)
	l.limit = time.AfterFunc(s.StartLimit, func() {
		reg.mu.Lock()
		l.overdue = true
		reg.mu.Unlock()
		reg.Loop.Notify()
	})
}

// HasConnected reports whether a client has ever connected to the incarnation's addresses.
func (l *Link) HasConnected() bool { return l.owner.Connected.Load() }

// MayHaveConnected reports whether this or an earlier incarnation has connected, or a consumer has used
// the cluster's address since its start, as a program with a fixed address does.
func (l *Link) MayHaveConnected() bool {
	l.reg.mu.Lock()
	defer l.reg.mu.Unlock()
	return l.connectedBefore || l.HasConnected() || l.suspect != nil
}

// Ended must be called when the application has stopped running.
func (l *Link) Ended() {
	l.reg.mu.Lock()
	l.noteConnection()
	if !l.Running() && !l.finishedUnconnected() {
		delete(l.reg.latest, l.owner)
	}
	l.reg.mu.Unlock()
	l.reg.Loop.Notify()
}

// finishedUnconnected reports whether the application has finished without ever connecting and logging in,
// as a program does that only prints its usage. The registry keeps it for Unstarted until its test ends.
func (l *Link) finishedUnconnected() bool {
	wasServed := l.connectedBefore || l.owner.ServedAt.Load() != 0
	return !wasServed && l.Finished != nil && l.Finished() && l.owner.Cleanup.Err() == nil
}

// groups returns the groups that the next incarnation is expected to join.
func (s *startup) groups() map[string]bool {
	if len(s.joined) == 0 || (s.lacksGroups() && !s.overdue) {
		return s.expected
	}
	return maps.Clone(s.joined)
}

// lacksGroups reports whether the incarnation is in fewer groups than the one before. They need not
// be the same groups, because some applications choose a new group ID at each start.
func (s *startup) lacksGroups() bool { return len(s.joined) < len(s.expected) }

// noteWork records a request that shows that its process has started.
func noteWork(r *transport.Request) {
	o := r.Session.Owner
	if o == nil || wire.PrecedesLogin(r.Key) {
		return
	}
	if o.ServedAt.Load() == 0 {
		o.ServedAt.Store(time.Now().UnixNano())
	}
	if (r.Key == wire.Produce || r.Key == wire.Fetch) && !o.Working.Load() {
		o.Working.Store(true)
	}
	if r.Key == wire.Produce && !o.Produced.Load() {
		o.Produced.Store(true)
	}
}

// hasBegun reports whether the incarnation has joined a group, fetched or produced.
func (l *Link) hasBegun() bool { return len(l.joined) > 0 || l.owner.Working.Load() }

// GroupsOf returns the groups that the processes of a scope have joined, if they run or have quit.
func (reg *Registry) GroupsOf(scope string) map[string]bool {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	all := map[string]bool{}
	for _, l := range reg.latest {
		if strings.HasPrefix(l.Scope, scope) {
			maps.Copy(all, l.groups())
		}
	}
	for _, l := range reg.quits {
		if strings.HasPrefix(l.Scope, scope) && l.HasQuit() {
			maps.Copy(all, l.groups())
		}
	}
	return all
}
