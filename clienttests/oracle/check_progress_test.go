package oracle

import (
	"maps"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// checkLag compares the commits and the lag, which only the test changes. It returns the lag.
func (w *world) checkLag() (lag int64) {
	committed := map[partition]int64{}
	w.rec.locked(func() {
		lag = w.rec.lag()
		for p, log := range w.rec.partitions {
			committed[p] = log.committed
		}
	})
	r := &report{w: w}
	defer r.publish()
	for p, want := range committed {
		if got, ok := w.g.Committed(p.topic, p.index); ok != (want >= 0) || ok && got != want {
			r.differ("Committed", "of %s is %d, %t; the test committed %d", p, got, ok, want)
		}
	}
	if got := w.g.Lag(); got != lag {
		r.differ("Lag", "is %d, but the group can receive %d uncommitted records: %+v", got, lag, w.g.LagByPartition())
		return lag
	}
	p := pick(w.sample, sorted(committed))
	r.assert("RequireLag", true, func(tb testing.TB) { w.g.RequireLag(tb, lag) })
	if committed[p] >= 0 {
		r.assert("RequireCommitted", true, func(tb testing.TB) { w.g.RequireCommitted(tb, p.topic, p.index, committed[p]) })
	}
	if w.sample.IntN(8) == 0 {
		r.assert("RequireLag", false, func(tb testing.TB) { w.g.RequireLag(tb, lag+1) })
		r.assert("RequireCommitted", false, func(tb testing.TB) { w.g.RequireCommitted(tb, p.topic, p.index, committed[p]+1) })
	}
	return lag
}

var (
	skipText   = regexp.MustCompile(`(\w+-\d+) is fetched .* never sent offsets? (.*), and`)
	commitText = regexp.MustCompile(`committed (\w+-\d+ at offset \d+)`)
)

// checkFindings compares skipped records and unsafe commits, offset by offset.
func (w *world) checkFindings() {
	var skips, unsafe tally
	var unexpected []string
	w.rec.locked(func() { skips, unsafe, unexpected = w.rec.skips(), maps.Clone(w.rec.unsafe), w.rec.unexpected })
	if len(unexpected) > 0 {
		w.t.Fatalf("CLIENTS: received records that the test did not produce: %q", unexpected)
	}
	r := &report{w: w}
	defer r.publish()

	var got []string
	texts := w.g.Skipped()
	for _, text := range texts {
		got = append(got, w.skippedPositions(text)...)
	}
	if diff := skips.diff(got); diff != "" {
		r.differ("Skipped", "%s: %q", diff, texts)
	} else {
		r.assert("RequireNothingSkipped", len(got) == 0, w.g.RequireNothingSkipped)
	}

	got = w.g.UnsafeCommits()
	for i, text := range got {
		if match := commitText.FindStringSubmatch(text); match != nil {
			got[i] = match[1]
		}
	}
	if diff := unsafe.diff(got); diff != "" {
		r.differ("UnsafeCommits", "%s: %q", diff, w.g.UnsafeCommits())
	} else {
		r.assert("RequireSafeCommits", len(got) == 0, w.g.RequireSafeCommits)
	}
}

// skippedPositions lists the records that an entry of Group.Skipped names. It returns any other
// entry unchanged.
func (w *world) skippedPositions(text string) (positions []string) {
	match := skipText.FindStringSubmatch(text)
	if match == nil {
		return []string{text}
	}
	number := func(text string) int {
		n, err := strconv.Atoi(text)
		w.must(err)
		return n
	}
	for span := range strings.SplitSeq(match[2], ", ") {
		ends := strings.Split(span, "-")
		for offset := number(ends[0]); offset <= number(ends[len(ends)-1]); offset++ {
			positions = append(positions, match[1]+" at offset "+strconv.Itoa(offset))
		}
	}
	return positions
}
