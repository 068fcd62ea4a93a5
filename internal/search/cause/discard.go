package cause

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/decode"
)

// This file explains a loss in a run whose only fault is an UnreadablePartition.

// fetch is the result for one partition in a Fetch response: an error, or records.
type fetch struct {
	partition
	by       int
	at       moment
	code     fakekafka.ErrorCode
	from, to int64 // the offsets of the records; to is exclusive, and too high if the response was full
}

func (f fetch) holds(p position) bool {
	return p.partition == f.partition && f.from <= p.offset && p.offset < f.to
}

// Fetched records a Fetch response as the fault has left it.
func (w *Watcher) Fetched(c *fakekafka.Call) {
	w.record(c.Process, func(by int) {
		for _, result := range decode.Fetches(c.Response) {
			f := fetch{partition: result.Partition, by: by, at: w.now, code: fakekafka.ErrorCode(result.Code)}
			if first, ok := result.FirstOffset(); ok {
				f.from, f.to = first, result.HighWatermark
			}
			if f.to > 0 || f.code != 0 {
				w.fetches = append(w.fetches, f)
				w.events++
			}
		}
	})
}

// lossAtFetchError is like loss, but first looks for a poll that the application has discarded.
func (x comparison) lossAtFetchError(topic string) Cause {
	for _, failure := range filter(x.run.fetches, func(f fetch) bool { return f.code == x.faults[0].ErrorCode() }) {
		for _, poll := range x.run.pollsWith(failure) {
			if c := x.commitOfDiscarded(topic, poll); c != nil && c.by == failure.by && c.begin > failure.at {
				return newCause(IgnoredError, HandleFetched,
					"%s committed %s although it had skipped the records that it received when a Fetch failed for %s",
					x.who(c.by), offsetsOf(c), failure.partition)
			}
		}
	}
	found := x.loss(topic)
	if found.Kind == EarlyCommit && found.Remedy != AwaitSend && found.Remedy != AwaitStep {
		found.Remedy = "" // a poll that was discarded in part leaves the same evidence
	}
	return found
}

// pollsWith returns the records in the response with a failure. kafka-go fetches each partition by
// itself, so without such records the previous result and the next one are the candidates.
func (ev *Evidence) pollsWith(failure fetch) [][]fetch {
	all := filter(ev.fetches, func(f fetch) bool { return f.by == failure.by && f.code == 0 })
	if same := filter(all, func(f fetch) bool { return f.at == failure.at }); len(same) > 0 {
		return [][]fetch{same}
	}
	next := len(filter(all, func(f fetch) bool { return f.at < failure.at }))
	return slices.Collect(slices.Chunk(all[max(0, next-1):min(len(all), next+1)], 1))
}

// commitOfDiscarded returns the first commit past a poll that the application has skipped, with only
// the offsets that pass over that poll. It returns nil if there is none.
func (x comparison) commitOfDiscarded(topic string, poll []fetch) *commit {
	passesPoll := func(o position) bool {
		return slices.ContainsFunc(poll, func(f fetch) bool { return f.partition == o.partition && f.from < o.offset })
	}
	for _, w := range x.skippedWork(topic, poll) {
		failed := slices.ContainsFunc(w.effects(x.run), func(e *effect) bool { return !e.applied })
		if failed || x.parked() || w.commitBeforeAnyEffect(x.clean) != nil { // each explains a loss by itself
			continue
		}
		for _, c := range w.commits(x.run) {
			if offsets := filter(c.offsets, passesPoll); len(offsets) > 0 {
				return &commit{by: c.by, begin: c.begin, offsets: offsets}
			}
		}
	}
	return nil
}

// skippedWork returns the kinds of effect that took place for no record of a poll. It considers only
// the writes to topic, unless that is empty.
func (x comparison) skippedWork(topic string, poll []fetch) (skipped []work) {
	polled := func(p position) bool { return slices.ContainsFunc(poll, func(f fetch) bool { return f.holds(p) }) }
	// Where effects cannot be traced to their input, exactly the poll's share of them must be missing.
	lacksItsShare := func(w work) bool {
		n := len(filter(w.inputs, func(r record) bool { return polled(r.position) }))
		return n > 0 && w.isUniform() && w.total-w.done(never) == n*w.total/len(w.inputs)
	}
	for _, name := range filter(x.clean.names(false), func(name string) bool { return topic == "" || name == topic }) {
		w, written := x.topicWork(name), x.run.firstWrites(name)
		source, exact := sources(w.inputs, x.clean.topics[name])
		due := filter(x.clean.topics[name].records, func(r record) bool { return polled(source[r.id]) })
		wroteNone := len(due) > 0 && !slices.ContainsFunc(due, func(r record) bool { return written[r.id] != nil })
		if x.comparable(name) && ((exact && wroteNone) || (!exact && lacksItsShare(w))) {
			skipped = append(skipped, w)
		}
	}
	for _, name := range x.lostSteps() {
		if w := x.stepWork(name); topic == "" && lacksItsShare(w) {
			skipped = append(skipped, w)
		}
	}
	return skipped
}
