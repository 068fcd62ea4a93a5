package ledger

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
)

// Group is the ledger of one group.
type Group struct {
	// Ownership says which client owns each partition. The accounts follow it.
	Ownership *ownership.Group

	l        *Ledger
	id       string
	restored bool   // loaded from a data directory
	used     bool   // see IsUsed
	only     Topics // set in a view; see Only

	ownerChanges   uint64
	offsetsFetched *atomic.Uint64 // 1 + Ledger.Seq at the latest OffsetFetch, or 0

	topics   map[string]bool // under which Ledger.owners lists it
	accounts map[TopicPartition]*account
	levels   *seenLevels
	rejected rejectedCommits
	doubles  findings
	// skips and commits are the findings of closed accounts.
	skips, commits findings
	// unreported has each topic's first such finding of a closed account. They apply until a handler
	// reports.
	unreported findings
}

func newGroup(l *Ledger, id string) *Group {
	g := &Group{l: l, id: id, accounts: map[TopicPartition]*account{}, levels: new(seenLevels), offsetsFetched: new(atomic.Uint64)}
	g.Ownership = ownership.NewGroup(id, l.env, observer{g})
	g.Ownership.OnTopic = g.noteTopic
	return g
}

// noteTopic lists the group in Ledger.owners.
func (g *Group) noteTopic(name string) {
	if g.l.owners[name] == nil {
		g.l.owners[name] = map[string]bool{}
	}
	if g.topics == nil {
		g.topics = map[string]bool{}
	}
	g.l.owners[name][g.id], g.topics[name] = true, true
}

// forgetTopic undoes noteTopic.
func (g *Group) forgetTopic(name string) {
	delete(g.topics, name)
	if delete(g.l.owners[name], g.id); len(g.l.owners[name]) == 0 {
		delete(g.l.owners, name)
	}
}

// setType starts a new model of ownership if the group's type differs from the known one. The ID of a
// deleted group can be used for another type.
func (g *Group) setType(isShare bool) {
	switch {
	case isShare == g.Ownership.IsShare():
	case isShare:
		g.Ownership = ownership.NewShareGroup(g.id, g.l.env, g.l.Stamp)
	default:
		g.Ownership = ownership.NewGroup(g.id, g.l.env, observer{g})
	}
	if g.Ownership.OnTopic == nil {
		g.Ownership.OnTopic = g.noteTopic
	}
}

func (g *Group) apply(e *model.Event, from *ownership.Sender) {
	g.Ownership.Apply(e, from)
	g.used = g.used || e.Member != ""
	if g.Ownership.IsShare() {
		g.used = true // only a client can create a share group
		g.l.env.Record(e)
		return
	}
	switch e.Kind {
	case model.EventCommitted, model.EventOffsetsPending, model.EventOffsetsAborted,
		model.EventOffsetsDeleted, model.EventOffsetsExpired:
		g.applyOffsets(e)
	case model.EventGroupDeleted:
		g.restored = false
		if isCleanup := from == nil; isCleanup {
			g.keepAccounts()
		} else {
			g.reopenAccounts(e)
		}
	}
}

// NoteUse records that a client has committed or fetched the group's offsets.
func (g *Group) NoteUse() { g.used = true }

// NoteOffsetFetch records that a client has fetched the group's offsets.
func (g *Group) NoteOffsetFetch() { g.offsetsFetched.Store(g.l.Seq() + 1) }

// IsUsed reports whether the group has had a member, or a client has committed or fetched its offsets. It
// is false for a group that only the test has created.
func (g *Group) IsUsed() bool { return g.used }

func (g *Group) closeAccounts() {
	for _, tp := range sortedPartitions(g.accounts) {
		g.closeAccount(tp)
	}
}

// observer implements ownership.Observer.
type observer struct{ *Group }

func (o observer) Stamp() Stamp { return o.l.Stamp() }

func (o observer) OwnerChanged(tp TopicPartition, cause model.EventKind) {
	o.ownerChanges++
	o.l.ownerChanges++
	o.withAccount(tp, cause, func(*account, Log) {})
}

func (o observer) DoubleOwner(at time.Time, clientID, text string) {
	o.doubles.add(Finding{At: at, Client: clientID, Text: text})
}

func partitionsOf(byTopic map[string][]int32) []TopicPartition {
	var all []TopicPartition
	for topic, indexes := range byTopic {
		for _, index := range indexes {
			all = append(all, TopicPartition{Topic: topic, Partition: index})
		}
	}
	sorted.Func(all, TopicPartition.Compare)
	return slices.Compact(all)
}

func sortedPartitions[V any](m map[TopicPartition]V) []TopicPartition {
	return sorted.KeysFunc(m, TopicPartition.Compare)
}
