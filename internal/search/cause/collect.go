package cause

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/search/promise"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// collect turns what the watcher has recorded, and the topics that it names, into evidence.
func (w *Watcher) collect(k *fakekafka.Cluster) {
	ev, batches := w.snapshot()
	if ev == nil || core.Of(k).Backend.CheckOpen() != nil || len(ev.names(true))+len(ev.names(false)) > maxNames {
		return
	}
	r := reader{registry: core.Of(k).Registry(), ids: w.ids, left: maxSent}
	for i, e := range ev.effects {
		if !e.external && !r.decode(e, batches[i]) {
			return
		}
	}
	names := ev.names(false)
	for _, c := range ev.commits {
		for _, o := range c.offsets {
			names = append(names, o.Topic)
		}
	}
	if w.clean != nil {
		names = slices.AppendSeq(names, maps.Keys(w.clean.topics))
	}
	slices.Sort(names)
	r.left = maxRecords
	for _, name := range slices.Compact(names) {
		records := w.recordsOf(k, name)
		r.left -= len(records)
		if r.left < 0 {
			return
		}
		ev.topics[name] = r.reduceTopic(name, records)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.evidence = ev
}

// ScopeEnding keeps the records of a scope for collect. It does so even if the run has not failed,
// because a later cleanup can still fail it.
func (w *Watcher) ScopeEnding(k *fakekafka.Cluster, prefix string) {
	for _, t := range k.Topics() {
		if strings.HasPrefix(t.Name, prefix) {
			records := w.recordsOf(k, t.Name)
			w.mu.Lock()
			w.deleted[t.Name] = records
			w.mu.Unlock()
		}
	}
}

// recordsOf returns the records of a topic. It stops after one more than maxRecords.
func (w *Watcher) recordsOf(k *fakekafka.Cluster, name string) []fakekafka.LogRecord {
	w.mu.Lock()
	records, isDeleted := w.deleted[name]
	w.mu.Unlock()
	if isDeleted {
		return records
	}
	for p := int32(0); ; p++ {
		for logged, err := range k.Topic(name).ReadUncommitted().Scan(p, 0) {
			if err != nil || len(records) > maxRecords { // an error means that there is no such partition
				return records
			}
			records = append(records, logged)
		}
	}
}

// snapshot copies the events, because a crashed function may still be in a step. It also returns
// the batch of each effect.
func (w *Watcher) snapshot() (ev *Evidence, batches [][]byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.full() {
		return nil, nil
	}
	w.describeStarts(false)
	ev = &Evidence{incarnations: slices.Clone(w.incarnations), aborts: slices.Clone(w.aborts), topics: map[string]topic{}}
	for _, e := range w.effects {
		copied := *e
		ev.effects, batches = append(ev.effects, &copied), append(batches, w.batches[e])
	}
	clear(w.batches)
	ev.fetches = slices.Clone(w.fetches)
	ev.allCommits = filter(w.commits, func(c *commit) bool { return c.begin < w.failedAt })
	ev.commits = advancing(ev.allCommits)
	return ev, batches
}

// advancing reduces commits to the offsets that exceed all earlier ones of their group. Some
// clients commit their unchanged position on a timer.
func advancing(commits []*commit) (reduced []*commit) {
	type key struct {
		group string
		partition
	}
	highest := map[key]int64{}
	for _, c := range commits {
		next := *c
		next.offsets = nil
		for _, o := range c.offsets {
			if k := (key{c.group, o.partition}); o.offset > highest[k] {
				highest[k] = o.offset
				next.offsets = append(slices.DeleteFunc(next.offsets, func(p position) bool { return p.partition == o.partition }), o)
			}
		}
		if slices.SortFunc(next.offsets, comparePositions); len(next.offsets) > 0 {
			reduced = append(reduced, &next)
		}
	}
	return reduced
}

// reader reduces records to their digests.
type reader struct {
	registry schemas.Registry // may be nil
	ids      map[string]string
	left     int // how many more records it may read
}

// decode sets the records of a Produce, and reports whether it could.
func (r *reader) decode(e *effect, batch []byte) bool {
	records, err := partitionlog.DecodeBatch(nil, batch, nil)
	if r.left -= len(records); err != nil || r.left < 0 {
		return false
	}
	for _, raw := range records {
		full := fakekafka.Record{Key: raw.Key, Value: raw.Value}
		for _, h := range raw.Headers {
			full.Headers = append(full.Headers, fakekafka.Header(h))
		}
		reduced := r.reduce(e.name, full)
		reduced.full = nil // it would keep the batches of all retries
		e.records = append(e.records, reduced)
		e.idempotent, e.transactional = raw.ProducerID >= 0, raw.Transactional
	}
	return true
}

func (r *reader) reduceTopic(name string, records []fakekafka.LogRecord) topic {
	t := topic{id: r.ids[name], written: len(records)}
	for _, logged := range records {
		if logged.Uncommitted == "" {
			t.records = append(t.records, r.reduce(name, logged.Record))
		}
	}
	return t
}

func (r *reader) reduce(topic string, full fakekafka.Record) record {
	full = promise.Decoded(r.registry, []fakekafka.Record{full})[0]
	identify, _ := promise.ParseIdentity(r.ids[topic]) // the search has validated it
	id, err := identify(full)
	if err != nil {
		id = full.String()
	}
	reduced := record{
		position: position{partition{Topic: topic, Index: full.Partition}, full.Offset},
		id:       digestOf([]byte(id)), key: digestOf(full.Key), value: digestOf(full.Value), full: &full,
	}
	if full.Key != nil {
		reduced.keyText = fmt.Sprintf("%.60q", full.Key)
	}
	return reduced
}

func digestOf(b []byte) digest {
	h := fnv.New64a()
	h.Write(b)
	return digest(h.Sum64())
}
