package match

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// NoMore checks each earlier AtMostOnce again. Doing so for each of them would read the topic once for
// each. This file reads the new records once, and selects the assertions that they may have broken.

// standing is an AtLeastOnce or AtMostOnce that passed. It also covers records that arrive later.
type standing struct {
	topic Topic
	Expectation
	read       []Offsets // when it passed
	matchedAll bool      // each pattern had a record
}

// hasNewRecords reports whether the topic has records that the assertion could not see.
func (s standing) hasNewRecords(now Extent) bool {
	for p, o := range now.Partitions {
		var before Offsets
		if p < len(s.read) {
			before = s.read[p]
		}
		if o.End != before.End || o.Stable != before.Stable {
			return true
		}
	}
	return false
}

// watch follows the standing assertions of a topic. One search uses it at a time.
type watch struct {
	all       []*watched
	accepting acceptors
	views     []*watchedView // like accepting.views; nil for one without an AtMostOnce
	suspected map[*watched]bool
}

type watched struct {
	standing
	position int       // in watch.all
	checked  []Offsets // when it last held
	// eval has seen the records up to checked, unless matchedAll is set. Any record can be evidence that a
	// pattern without a match is wrong.
	eval *evaluation
}

// watchedView has the AtMostOnce assertions that read the topic in one way.
type watchedView struct {
	next      Cursor
	all, open []*watched  // open are those without matchedAll
	loose     *evaluation // has the patterns of all, and no records; its index has them loosened
	byClass   map[*class][]*watched
}

// takeWatch returns the watch of a topic, with all of its assertions. A concurrent search gets a new one.
func (t *Tracker) takeWatch(s *topicState) *watch {
	t.mu.Lock()
	w, all := s.watch, s.standing
	s.watch = nil
	t.mu.Unlock()
	if w == nil {
		w = &watch{suspected: map[*watched]bool{}}
	}
	for _, e := range all[len(w.all):] {
		w.add(&watched{standing: e, position: len(w.all), checked: e.read})
	}
	return w
}

// keepWatch stores a watch for the next search. The caller must no longer use it.
func (t *Tracker) keepWatch(s *topicState, w *watch) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s.watch = w
}

func (w *watch) add(e *watched) {
	w.all = append(w.all, e)
	i := w.accepting.add(e.standing)
	if i == len(w.views) {
		w.views = append(w.views, nil)
	}
	if e.Kind != AtMostOnce {
		return
	}
	if w.views[i] == nil {
		w.views[i] = &watchedView{next: Cursor{}, loose: newEvaluation(Expectation{Kind: AtMostOnce}), byClass: map[*class][]*watched{}}
	}
	v := w.views[i]
	v.all = append(v.all, e)
	for _, p := range e.Patterns {
		loose := p.loosened()
		class := v.loose.pairing.index.add(&loose)
		v.byClass[class], v.loose.Patterns = append(v.byClass[class], e), append(v.loose.Patterns, p)
	}
	v.loose.jsonOutlines, v.loose.textOutlines = outlines{}, outlines{}
	if !e.matchedAll {
		v.open, w.suspected[e] = append(v.open, e), true // its first search provides eval
	}
	for p, next := range v.next {
		if !e.hasSeen(p, next-1) { // a concurrent search has moved the cursor
			w.suspected[e] = true
		}
	}
}

func (e *watched) hasSeen(partition int32, offset int64) bool {
	return int(partition) < len(e.checked) && offset < e.checked[partition].Stable
}

// readNew passes the records since the last call to the assertions.
func (w *watch) readNew(extent Extent) {
	for i, v := range w.views {
		if v == nil {
			continue
		}
		view := w.accepting.views[i]
		hold := view.Memory.Meter()
		observe := func(r *Record) bool {
			hasRoom := hold(r.size()+parsedSize(r.Value)) == nil
			if hasRoom && view.counts(r) {
				w.observe(v, r)
			}
			return hasRoom
		}
		if !view.isComplete(extent) || !view.readHistory(v.next, extent, observe) {
			for _, e := range v.all {
				w.suspected[e] = true
			}
		}
		for _, e := range v.open {
			if !w.suspected[e] && (e.eval.final || isTooLargeToKeep(e.eval) || e.eval.misses.why(e.eval.pairing) != "") {
				w.suspected[e], e.eval = true, nil
			}
		}
	}
}

// isComplete reports whether the stable records of the topic's history are all that it has ever had.
func (t Topic) isComplete(extent Extent) bool {
	if len(extent.Truncations) > 0 || slices.ContainsFunc(extent.Partitions, func(o Offsets) bool { return o.Stable != o.End }) {
		return false
	}
	deleted, err := t.Source.Deleted(t.Name, nil, t.ReadCommitted)
	for _, spans := range deleted {
		if len(spans) > 0 {
			return false
		}
	}
	return err == nil
}

// observe takes a new record.
func (w *watch) observe(v *watchedView, r *Record) {
	concerned := v.all
	if v.loose.blindTo(r) == "" {
		concerned = nil
		for _, class := range v.loose.pairing.index.lookup(r) {
			concerned = append(concerned, v.byClass[class]...)
		}
	}
	for _, e := range concerned {
		if !e.hasSeen(r.Partition, r.Offset) {
			w.suspected[e] = true
		}
	}
	for _, e := range v.open {
		if !w.suspected[e] && !e.hasSeen(r.Partition, r.Offset) {
			e.eval.add(new(*r))
		}
	}
}

// suspects returns the AtMostOnce assertions that need a search, in order.
func (w *watch) suspects() []*watched {
	return sorted.KeysFunc(w.suspected, func(a, b *watched) int { return cmp.Compare(a.position, b.position) })
}

// noteCheck ends the suspicion of an assertion if a search has shown that it holds.
func (w *watch) noteCheck(e *watched, again *Search) {
	if again.Final() || again.eval.withheld != nil || (!e.matchedAll && isTooLargeToKeep(again.eval)) {
		return
	}
	delete(w.suspected, e)
	if e.checked = again.extent.Partitions; !e.matchedAll {
		e.eval = again.eval
	}
}

// isTooLargeToKeep reports whether an evaluation has grown with the topic. Its assertion is searched each time.
func isTooLargeToKeep(e *evaluation) bool {
	const maxKeptMisses = 256
	return len(e.misses.keyMisses) > maxKeptMisses
}
