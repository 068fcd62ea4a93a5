// Package ledger records what each consumer group owned, was sent and committed, and derives the
// findings that the group assertions report.
//
// A [Ledger] receives coordinator events and is used by one goroutine at a time. Each [Partition]
// receives fetches from any goroutine and has its own lock, so fetches never wait for the Ledger.
// The two meet in an account: the state of one group on one partition.
//
// A Fetch request names neither a group nor a member. The ledger attributes it by client ID and
// connection (see reader.go). A result that depends on an ambiguous fetch is marked Uncertain.
//
// The package keeps no event history. Its memory is proportional to the groups, members,
// partitions and open connections that exist, within the limits below.
package ledger

import (
	"cmp"
	"iter"
	"strings"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/groups"
)

const (
	maxFindings      = 100     // of one kind, per account (double owners: per group)
	maxSpans         = 1024    // disjoint offset ranges in one set
	maxInterruptions = 4096    // per group, or four per partition if that is more
	maxRuns          = 1 << 16 // assignor runs while a group never settles
	maxDeletedGroups = 1024    // deleted groups whose findings are kept
	maxRecent        = 16      // entries in the short lists of clients, connections and transactions
)

// TopicPartition identifies a partition.
type TopicPartition struct {
	Topic     string
	Partition int32
}

func (a TopicPartition) compare(b TopicPartition) int {
	return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}

// Conn identifies a client connection. The zero value stands for a scripted member.
type Conn struct {
	Broker int32
	Done   <-chan struct{} // closed when the connection ends
	Socket Socket          // may be nil
}

// Socket detects that a client has closed a connection before the broker reads from it again.
type Socket interface{ Abandoned() bool }

// inUse is a more exact and more expensive form of open.
func (c Conn) inUse() bool {
	// The probe fails on a socket that the broker has just closed, so check open again after it.
	return c.open() && (c.Socket == nil || !c.Socket.Abandoned() && c.open())
}

func (c Conn) open() bool {
	select {
	case <-c.Done:
		return false
	default:
		return c.Done != nil
	}
}

// Stamp orders fetches relative to assignments. Neither field is enough alone: time stands still
// in a synctest bubble, and a delayed request reads the sequence number late.
type Stamp struct {
	Seq  uint64 // from [Ledger.Seq]
	Wall int64  // wall-clock time in Unix nanoseconds
}

func (s Stamp) before(o Stamp) bool { return s.Seq < o.Seq || s.Wall < o.Wall }

// Log is a partition's log. It must not change during the call that receives it.
type Log interface {
	// Bounds returns the log start offset and the log end offset.
	Bounds() Span
	// Records yields, in order, the offsets in s that hold records. It omits transaction markers,
	// aborted records and offsets that compaction removed.
	Records(s Span) iter.Seq[Span]
	// Wake makes idle fetch sessions read the partition again.
	Wake()
	// Now returns the broker's time.
	Now() time.Time
}

// Env gives a Ledger access to the cluster.
type Env interface {
	// WithPartition calls fn with the partition's log locked, unless there is no such partition.
	WithPartition(tp TopicPartition, fn func(*Partition, Log))
	// Committed returns a group's committed offset.
	Committed(group string, tp TopicPartition) (offset int64, ok bool)
	// HasMember reports whether the coordinator knows a member.
	HasMember(group, member string) bool
	// Wall returns the wall-clock time in Unix nanoseconds.
	Wall() int64
	// Show makes a name that a client chose safe to print.
	Show(name string) string
}

// Ledger holds the state of all groups.
type Ledger struct {
	env     Env
	seq     atomic.Uint64
	groups  map[string]*Group
	deleted []*Group // oldest first; a group is listed once for each deletion
}

// New returns an empty Ledger.
func New(env Env) *Ledger { return &Ledger{env: env, groups: map[string]*Group{}} }

// Seq returns the sequence number for a request that starts now. Any goroutine may call it.
func (l *Ledger) Seq() uint64 { return l.seq.Load() }

func (l *Ledger) stamp() Stamp { return Stamp{l.seq.Add(1), l.env.Wall()} }

// Group returns a group's state. For an unknown group it returns an empty state and false.
func (l *Ledger) Group(id string) (g *Group, ok bool) {
	if g, ok = l.groups[id]; !ok {
		g = newGroup(l, id)
	}
	return g, ok
}

// Apply records a coordinator event. It must be called before the client receives the response
// that goes with the event. from is the connection whose request caused the event, if any.
func (l *Ledger) Apply(e *groups.Event, from Conn) {
	g := l.groups[e.Group]
	switch e.Kind {
	case groups.EventGroupCreated, groups.EventLoaded, groups.EventJoined, groups.EventAssigned,
		groups.EventCommitted, groups.EventOffsetsPending:
		if g == nil {
			g = newGroup(l, e.Group)
			l.groups[e.Group] = g
		}
		g.deleted = false
	}
	if g == nil {
		return
	}
	g.apply(e, from)
	if e.Kind == groups.EventGroupDeleted {
		l.retainDeleted(g)
	}
}

// retainDeleted keeps a deleted group's findings until maxDeletedGroups more have been deleted.
func (l *Ledger) retainDeleted(g *Group) {
	g.deleted = true
	g.deletions++
	if l.deleted = append(l.deleted, g); len(l.deleted) <= maxDeletedGroups {
		return
	}
	old := l.deleted[0]
	l.deleted[0], l.deleted = nil, l.deleted[1:]
	if old.deletions--; old.deletions == 0 && old.deleted {
		delete(l.groups, old.id)
	}
}

// EagerJoin records that a member sent JoinGroup under the eager protocol. Its client has dropped
// its positions, whichever partitions the request lists and whether or not a rebalance follows.
func (l *Ledger) EagerJoin(group, memberID string) {
	if g := l.groups[group]; g != nil {
		if m := g.members[memberID]; m != nil {
			m.eager = true
			g.restart(m)
		}
	}
}

// appendRecent appends v to a list that keeps its last maxRecent entries.
func appendRecent[T any](list []T, v T) []T {
	if len(list) == maxRecent {
		list = append(list[:0], list[1:]...)
	}
	return append(list, v)
}
