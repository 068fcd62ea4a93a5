// Package cause explains a failed run in one sentence. A [Watcher] records the side effects and
// commits of a run. The rules are pure functions that compare them with those of the run without
// faults. A wrong cause is worse than none, so a rule that lacks evidence returns nothing.
// That includes records that vary and have no ID, an effect that is not a step, an outbox, a loss in
// a share group, and a run that exceeds the limits of the Watcher.
package cause

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/decode"
)

// Evidence is what happened in one run.
type Evidence struct {
	incarnations []incarnation
	effects      []*effect // in the order of their beginning
	commits      []*commit // that were accepted, in order
	allCommits   []*commit // also has the offsets that are no progress, such as 0
	aborts       []abort
	fetches      []fetch // only in a run with an UnreadablePartition
	topics       map[string]topic
}

// A moment orders the events of a run. It counts from 1.
type moment int

const never = moment(1<<31 - 1)

// incarnation is one start of a process, as it was when the run failed.
type incarnation struct {
	process  string
	crashed  bool
	replaced moment // the start of the next incarnation, or never
}

func (i incarnation) interrupted() bool { return i.crashed || i.replaced != never }

// effect is an external step, or the batch for one partition in a Produce request.
type effect struct {
	by         int    // the index of its incarnation
	name       string // of the step or the topic
	external   bool
	begin, end moment // end is never while the effect is held
	applied    bool   // it took effect
	failed     bool   // the application got an error

	code                      fakekafka.ErrorCode
	records                   []record
	idempotent, transactional bool
	noAcks                    bool // its request has acks=0
}

// doneBy reports whether the effect had taken place before a moment.
func (e *effect) doneBy(m moment) bool { return e.applied && e.end < m }

// partition is embedded under this name. The rules identify topics only by their names.
type partition = decode.Partition

// position is a record's place, or a committed offset.
type position struct {
	partition
	offset int64
}

type commit struct {
	by            int
	group         string
	begin         moment
	offsets       []position
	transactional bool
}

// abort is the end of a transaction without a commit.
type abort struct {
	by int
	at moment
}

// covers reports whether the commit passes over a record.
func (c *commit) covers(p position) bool {
	return slices.ContainsFunc(c.offsets, func(o position) bool { return o.partition == p.partition && p.offset < o.offset })
}

// A digest stands for a key, a value or a record's identity.
type digest uint64

type record struct {
	position
	id, key, value digest
	keyText        string            // empty if the key is null
	full           *fakekafka.Record // nil in an effect
}

type topic struct {
	records []record // the committed ones, by partition and offset
	id      string   // what identifies a record, as in Promise.ID
	written int      // also counts those of aborted and open transactions
}

// ids counts the committed records by their identity.
func (t topic) ids() map[digest]int {
	counts := map[digest]int{}
	for _, r := range t.records {
		counts[r.id]++
	}
	return counts
}

// sends returns the Produce batches for a topic.
func (ev *Evidence) sends(topic string) []*effect {
	return filter(ev.effects, func(e *effect) bool { return !e.external && e.name == topic })
}

// calls returns the external steps with a name.
func (ev *Evidence) calls(name string) []*effect {
	return filter(ev.effects, func(e *effect) bool { return e.external && e.name == name })
}

// callsDone counts the external steps with a name that had taken place before a moment.
func (ev *Evidence) callsDone(name string, m moment) int {
	return len(filter(ev.calls(name), func(e *effect) bool { return e.doneBy(m) }))
}

// names returns the names of the external steps or else the output topics, in order of first use.
func (ev *Evidence) names(external bool) (names []string) {
	seen := map[string]bool{}
	for _, e := range ev.effects {
		if e.external == external && !seen[e.name] {
			names, seen[e.name] = append(names, e.name), true
		}
	}
	return names
}

// firstWrites returns the batch that first wrote each record of a topic.
func (ev *Evidence) firstWrites(topic string) map[digest]*effect {
	first := map[digest]*effect{}
	for _, e := range ev.sends(topic) {
		for _, r := range e.records {
			if known := first[r.id]; e.applied && (known == nil || e.end < known.end) {
				first[r.id] = e
			}
		}
	}
	return first
}

func (e *effect) holds(id digest) bool {
	return slices.ContainsFunc(e.records, func(r record) bool { return r.id == id })
}

func filter[T any](all []T, keep func(T) bool) (kept []T) {
	for _, v := range all {
		if keep(v) {
			kept = append(kept, v)
		}
	}
	return kept
}
