package ledger

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const (
	maxFindings          = 100  // of one kind, per account (double owners: per group)
	maxSpans             = 1024 // disjoint offset ranges in one set
	maxDeletedGroups     = 1024 // deleted groups whose findings are kept
	maxDeletedPartitions = 4096 // deleted partitions that a group is known to have read
	maxRejectedCommits   = 1024 // commits of one group that their clients may send again
	maxRecent            = 16   // entries in the short lists of clients, connections and transactions
)

// TopicPartition identifies a partition.
type TopicPartition = ownership.TopicPartition

// Client identifies a consumer, as far as its requests do.
type Client struct {
	// Name is the name of the supervised process, or else the client.id.
	Name string
	// Within is the client.id of a supervised process's client. It is empty for other clients.
	Within string
}

// id returns the client.id.
func (c Client) id() string { return cmp.Or(c.Within, c.Name) }

// Origin describes a member's client. A pointer to it is the Origin of an [ownership.Sender].
type Origin struct {
	Conn   Conn
	Within string // as in Client
	// Incidental means that the client may use another connection than Conn to join.
	Incidental bool
	Traits     clientprofile.Traits // of its join
	// MalformedSubscription means that Kafka cannot decode the subscription in its join.
	MalformedSubscription bool

	isolation atomic.Uint32 // of the first fetch under its name
}

// Traits returns the traits with which a member's client joined, or none if they are unknown.
func (g *Group) Traits(member string) clientprofile.Traits { return g.originOf(member).Traits }

// HasMalformedSubscription reports whether a member has joined with a subscription that Kafka cannot decode.
func (g *Group) HasMalformedSubscription(member string) bool {
	return g.originOf(member).MalformedSubscription
}

// originOf returns an empty Origin if the member's is unknown.
func (g *Group) originOf(member string) *Origin {
	if client := g.Ownership.Client(member); client != nil {
		if origin, ok := client.Origin.(*Origin); ok {
			return origin
		}
	}
	return &Origin{}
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

func (c Conn) open() bool { return c.Done != nil && !concurrent.Closed(c.Done) }

// Stamp orders fetches relative to assignments. Its Seq comes from [Ledger.Seq].
type Stamp = ownership.Stamp

// Log is a partition's log. It must not change during the call that receives it.
type Log interface {
	// Bounds returns the log start offset and the log end offset.
	Bounds() Span
	// Records yields, in order, the offsets in s that hold records. It omits transaction markers,
	// aborted records and offsets that compaction removed.
	Records(s Span) iter.Seq[Span]
	// EpochEnd returns the offset after the last record of a leader epoch, or -1 for an unknown epoch.
	EpochEnd(epoch int32) int64
	// Wake makes idle fetch sessions read the partition again.
	Wake()
	// Now returns the broker's time.
	Now() time.Time
}

// Env gives a Ledger access to the cluster.
type Env interface {
	ownership.Env
	// WithPartition calls fn with the partition's log locked, unless there is no such partition.
	// Any goroutine may call it.
	WithPartition(tp TopicPartition, fn func(*Partition, Log))
	// Committed returns a group's committed offset.
	Committed(group string, tp TopicPartition) (offset int64, ok bool)
	// CommittedEpoch returns the leader epoch of a group's committed offset, or -1 if it has none.
	CommittedEpoch(group string, tp TopicPartition) int32
	// Wall returns the wall-clock time in Unix nanoseconds.
	Wall() int64
}

// Ledger holds the state of all groups.
type Ledger struct {
	Audience textfmt.Audience // of findings; set it before use

	env     Env
	seq     atomic.Uint64
	groups  map[string]*Group
	reports concurrent.Map // group ID to *reports; any goroutine may use it

	ownerChanges uint64 // of all groups

	owners     map[string]map[string]bool     // the IDs of the groups that may have owned a topic
	accounts   map[string]map[*account]*Group // the open ones, by topic
	deleted    []string                       // oldest first; a group is listed once for each deletion
	tombstones map[string]tombstone           // of the groups in deleted
}

// New returns an empty Ledger.
func New(env Env) *Ledger {
	return &Ledger{
		env: env, groups: map[string]*Group{}, owners: map[string]map[string]bool{},
		accounts: map[string]map[*account]*Group{}, tombstones: map[string]tombstone{},
	}
}

// Seq returns the sequence number for a request that starts now. Any goroutine may call it.
func (l *Ledger) Seq() uint64 { return l.seq.Load() }

// Now returns the current stamp, without advancing it. Any goroutine may call it.
func (l *Ledger) Now() Stamp { return Stamp{Seq: l.Seq(), Wall: l.env.Wall()} }

// Stamp returns a stamp that is later than all requests so far.
func (l *Ledger) Stamp() Stamp { return Stamp{Seq: l.seq.Add(1), Wall: l.env.Wall()} }

// Group returns a group's state. For an unknown group it returns an empty state and false.
func (l *Ledger) Group(id string) (g *Group, ok bool) {
	if g, ok = l.groups[id]; !ok {
		g = newGroup(l, id)
	}
	return g, ok
}

// Apply records a coordinator event, in the history too. It must be called before the client
// receives the response that goes with the event. from is nil if no request caused the event.
func (l *Ledger) Apply(e *model.Event, from *ownership.Sender) { l.apply(e, from, false) }

// ApplyShared is Apply for a share group. Its members share partitions and commit nothing, so it has
// no accounts.
func (l *Ledger) ApplyShared(e *model.Event, from *ownership.Sender) { l.apply(e, from, true) }

func (l *Ledger) apply(e *model.Event, from *ownership.Sender, isShare bool) {
	g := l.groups[e.Group]
	switch e.Kind {
	case model.EventGroupCreated, model.EventLoaded, model.EventJoined, model.EventAssigned,
		model.EventCommitted, model.EventOffsetsPending:
		if g == nil {
			g = newGroup(l, e.Group)
			l.groups[e.Group] = g
		}
		g.setType(isShare)
		l.revive(e.Group)
	}
	if g == nil {
		l.env.Record(e)
	} else {
		g.apply(e, from)
	}
	if e.Kind == model.EventGroupDeleted {
		l.retainDeleted(e.Group)
	}
}

// Ownership returns the ownership within a group, or nil for an unknown group.
func (l *Ledger) Ownership(group string) *ownership.Group {
	if g := l.groups[group]; g != nil {
		return g.Ownership
	}
	return nil
}

// OwnerChanges counts the changes of a partition's owner in a group. For an unknown group, such as "", it
// counts those in all groups.
func (l *Ledger) OwnerChanges(group string) uint64 {
	if g := l.groups[group]; g != nil {
		return g.ownerChanges
	}
	return l.ownerChanges
}

// Groups yields the IDs of the known groups in no particular order.
func (l *Ledger) Groups() iter.Seq[string] { return maps.Keys(l.groups) }

// TopicsChanged must be called when topics have been created or deleted.
func (l *Ledger) TopicsChanged(names []string, now time.Time) {
	if len(names) == 0 {
		return
	}
	var affected []string
	for _, name := range names {
		affected = slices.AppendSeq(affected, maps.Keys(l.owners[name]))
	}
	sorted.Sort(affected) // the history must be repeatable
	for _, id := range slices.Compact(affected) {
		g := l.groups[id]
		for _, name := range names {
			if g.Ownership.TopicChanged(name, now); !g.Ownership.HasOwned(name) {
				g.forgetTopic(name)
			}
		}
	}
	for _, name := range names {
		l.closeDeletedAccounts(name)
	}
	for id, r := range l.reports.Range {
		l.foldDeletedPartitions(id.(string), r.(*reports))
	}
}

// appendRecent appends v to a list that keeps its last maxRecent entries.
func appendRecent[T any](list []T, v T) []T {
	if len(list) == maxRecent {
		list = append(list[:0], list[1:]...)
	}
	return append(list, v)
}
