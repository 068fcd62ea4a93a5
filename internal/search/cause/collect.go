package cause

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/schemas"
	"github.com/fakekafka/fakekafka/internal/search/promise"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// collect turns what the watcher has recorded, and the topics that it names, into evidence.
func (w *Watcher) collect(k *fakekafka.Cluster) {
	ev, batches := w.snapshot()
	if ev == nil || core.Of(k).Backend.CheckOpen() != nil || len(ev.names(true))+len(ev.names(false)) > maxNames {
		return
	}
	r := reader{k: k, registry: core.Of(k).Registry(), ids: w.ids, left: maxSent}
	for i, e := range ev.effects {
		if !e.external && !r.decode(e, batches[i]) {
			return
		}
	}
	names := ev.names(false)
	for _, c := range ev.commits {
		for _, o := range c.offsets {
			names = append(names, o.topic)
		}
	}
	if w.clean != nil {
		names = slices.AppendSeq(names, maps.Keys(w.clean.topics))
	}
	slices.Sort(names)
	r.left = maxRecords
	for _, name := range slices.Compact(names) {
		var ok bool
		if ev.topics[name], ok = r.read(name); !ok {
			return
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.evidence = ev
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
	k        *fakekafka.Cluster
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

// read reports false if the topic has too many records.
func (r *reader) read(name string) (t topic, ok bool) {
	t.id = r.ids[name]
	for p := int32(0); ; p++ {
		for logged, err := range r.k.Topic(name).Scan(p, 0) {
			if err != nil { // there is no such partition
				return t, true
			}
			if r.left--; r.left < 0 {
				return t, false
			}
			if t.written++; logged.Uncommitted == "" {
				t.records = append(t.records, r.reduce(name, logged.Record))
			}
		}
	}
}

func (r *reader) reduce(topic string, full fakekafka.Record) record {
	full = promise.Decoded(r.registry, []fakekafka.Record{full})[0]
	identify, _ := promise.ParseIdentity(r.ids[topic]) // the search has validated it
	id, err := identify(full)
	if err != nil {
		id = full.String()
	}
	reduced := record{
		position: position{partition{topic, full.Partition}, full.Offset},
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
