package journal

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// The limits of Discards. The oldest entries make room.
const (
	maxDiscardsOfKind = 16  // for each topic
	maxMissingTopics  = 512 // the names that only a failed lookup has added
)

// DiscardKind is what the broker has discarded or rejected. Each comment lists the fields of Discard
// that the kind uses.
type DiscardKind int

// The kinds.
const (
	RecordsDeleted         DiscardKind = iota + 1 // Partition, Offsets, SentTo, Reason
	RecordsCompacted                              // Partition, Offsets, SentTo, Count
	RecordsTruncated                              // Partition, Reason (the text of its event)
	RecordsNotStored                              // Count; they had acks=0, and the memory was full
	BatchRejected                                 // Client, Code, Reason, Count; fault rules are not included
	LookupFailed                                  // Client, Code, Creates
	TransactionAborted                            // Client, Name, Reason; its producer did not ask for that
	TransactionalIDExpired                        // Client, Name
	ProducersExpired                              // Partition, Offsets (those of the log), Reason, Count
	OffsetExpired                                 // Partition, Name
)

// Discard is something that the broker has discarded or rejected. A repetition replaces the earlier
// entry, and Count, Offsets and SentTo then cover both.
type Discard struct {
	Kind      DiscardKind
	At        time.Time
	Topic     string // a coordinator's topic if it concerns no other
	Partition int32
	Offsets   ledger.Span
	SentTo    []ledger.Recipient // those that had already been sent the records
	Client    ClientKey
	Name      string // a group or a transactional ID
	Code      wire.Code
	Creates   bool // the lookup has asked the broker to create the topic
	Reason    string
	Count     int

	order, latest uint64 // the positions of the first and the latest occurrence
}

// repeats reports whether d replaces an earlier entry of its topic.
func (d *Discard) repeats(old *Discard) bool {
	if d.Kind != old.Kind || d.Partition != old.Partition {
		return false
	}
	switch d.Kind {
	case BatchRejected:
		return true
	case RecordsTruncated: // later records reuse the offsets
		return false
	case RecordsDeleted: // something else has deleted the offsets between two ranges
		return d.Reason == old.Reason && d.Offsets.From == old.Offsets.To
	}
	return d.Client == old.Client && d.Name == old.Name && d.Creates == old.Creates && d.Reason == old.Reason
}

// Discards is the record of what the broker has discarded or rejected. Unlike the history and the
// errors of Clients, it is not displaced by later traffic. Each topic has its own lock. The zero value is
// ready for concurrent use.
type Discards struct {
	byTopic concurrent.Map // of *topicDiscards
	added   atomic.Uint64

	mu      sync.Mutex // only the first failed lookup of a name takes it
	missing []string   // oldest first
}

type topicDiscards struct {
	mu   sync.Mutex
	list []Discard // oldest first
	gone bool      // it is no longer in byTopic
}

// Add records a discard. Its topic must exist, unless it is a failed lookup.
func (ds *Discards) Add(d Discard) {
	d.Client, d.Name, d.Reason = d.Client.bounded(), display.Bounded(d.Name), textfmt.Truncate(d.Reason, maxMessageBytes)
	d.order = ds.added.Add(1)
	d.latest = d.order
	for {
		entry, known := ds.byTopic.Load(d.Topic)
		if !known {
			entry, known = ds.byTopic.LoadOrStore(strings.Clone(d.Topic), new(topicDiscards))
		}
		if !entry.(*topicDiscards).add(d) {
			continue // it was removed meanwhile
		}
		if !known && d.Kind == LookupFailed {
			ds.limitMissing(d.Topic)
		}
		return
	}
}

func (t *topicDiscards) add(d Discard) (ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.gone {
		return false
	}
	var ofKind, oldest int
	for i := len(t.list) - 1; i >= 0; i-- {
		old := &t.list[i]
		if d.repeats(old) {
			d.order, d.Count, d.Offsets.From = old.order, old.Count+d.Count, min(old.Offsets.From, d.Offsets.From)
			d.SentTo = slices.DeleteFunc(d.SentTo, func(r ledger.Recipient) bool { return !slices.Contains(old.SentTo, r) })
			t.list = append(slices.Delete(t.list, i, i+1), d)
			return true
		}
		if old.Kind == d.Kind {
			ofKind, oldest = ofKind+1, i
		}
	}
	if ofKind == maxDiscardsOfKind {
		t.list = slices.Delete(t.list, oldest, oldest+1)
	}
	t.list = append(t.list, d)
	return true
}

// limitMissing notes a name that may never become a topic, and drops the lookups of the oldest such name.
func (ds *Discards) limitMissing(topic string) {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	ds.missing = append(ds.missing, topic)
	if len(ds.missing) > maxMissingTopics {
		ds.remove(ds.missing[0], func(d Discard) bool { return d.Kind == LookupFailed })
		ds.missing = ds.missing[1:]
	}
}

// Forget removes the entries of a deleted topic.
func (ds *Discards) Forget(topic string) { ds.remove(topic, func(Discard) bool { return true }) }

// ForgetLookups removes the failed lookups of a client that has then created the topic. It has
// expected them to fail.
func (ds *Discards) ForgetLookups(topic string, client ClientKey) {
	client = client.bounded()
	ds.remove(topic, func(d Discard) bool {
		return d.Kind == LookupFailed && d.Client.Name == client.Name && d.Client.Process == client.Process
	})
}

func (ds *Discards) remove(topic string, selects func(Discard) bool) {
	entry, ok := ds.byTopic.Load(topic)
	if !ok {
		return
	}
	t := entry.(*topicDiscards)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.list = slices.DeleteFunc(t.list, selects)
	if len(t.list) == 0 {
		t.gone = true
		ds.byTopic.CompareAndDelete(topic, t)
	}
}

// VisibleTo returns the entries of some kinds, or of all if none is given, in the order of their first
// occurrence. It omits those of other scopes. The caller must not change their SentTo.
func (ds *Discards) VisibleTo(scope string, kinds ...DiscardKind) (all []Discard) {
	ds.byTopic.Range(func(topic, entry any) bool {
		if !Visible(scope, topic.(string)) {
			return true
		}
		t := entry.(*topicDiscards)
		t.mu.Lock()
		defer t.mu.Unlock()
		for _, d := range t.list {
			isWanted := len(kinds) == 0 || slices.Contains(kinds, d.Kind)
			// A client can serve several scopes, so the scope of a topic outranks that of its client.
			isOfScope := ScopeOf(d.Topic) != "" || (Visible(scope, d.Client.Scope) && Visible(scope, d.Name))
			if isWanted && isOfScope {
				all = append(all, d)
			}
		}
		return true
	})
	sorted.Func(all, byFirstOccurrence)
	return all
}

// MissingTopics returns the latest failed lookups that did not ask to create their topic, in the order
// of their first occurrence. The topic may exist by now.
func (ds *Discards) MissingTopics(scope string) (lookups []TopicLookup) {
	all := slices.DeleteFunc(ds.VisibleTo(scope, LookupFailed), func(d Discard) bool {
		return d.Creates || !Visible(scope, d.Client.Scope)
	})
	if excess := len(all) - maxTopicLookups; excess > 0 { // a client that still asks keeps its entry
		sorted.Func(all, func(a, b Discard) int { return cmp.Compare(a.latest, b.latest) })
		all = all[excess:]
		sorted.Func(all, byFirstOccurrence)
	}
	for _, d := range all {
		if l := (TopicLookup{Client: d.Client.Name, Topic: d.Topic}); !slices.Contains(lookups, l) {
			lookups = append(lookups, l)
		}
	}
	return lookups
}

func byFirstOccurrence(a, b Discard) int { return cmp.Compare(a.order, b.order) }
