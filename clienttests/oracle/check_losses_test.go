//go:build long

package oracle

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	skipText      = regexp.MustCompile(`(\w+-\d+) is fetched .* offsets? (\d[-\d, ]*), and`)
	commitText    = regexp.MustCompile(`committed (\w+-\d+ at offset \d+)`)
	partitionText = regexp.MustCompile(`\b[a-e]\d*-\d+\b`)
	// librdkafka can go on fetching a partition that it has lost. If the partition returns and the client's
	// real position is the same, no request shows that it has found it.
	leftoverText = regexp.MustCompile(`offsets? (\d[-\d, ]*) of (\w+-\d+) may be skipped; .* while it did not own the partition`)
)

// eventually repeats a comparison until it finds no difference. The brokers see a client's request
// before or after the test sees its poll, so a difference counts only if it lasts.
func (w *world) eventually(compare func(*report)) {
	for deadline := time.Now().Add(*limit / 4); ; w.awaitRecord() {
		expired, r := time.Now().After(deadline), &report{w: w}
		if compare(r); len(r.differences) == 0 || expired {
			r.publish()
			return
		}
	}
}

// checkFindings compares the checks of the whole run with the polls, the handlers and the commits.
func (w *world) checkFindings() {
	var unexpected []string
	if w.rec.locked(func() { unexpected = w.rec.unexpected }); len(unexpected) > 0 {
		w.t.Fatalf("CLIENTS: received records that the test did not produce: %q", unexpected)
	}
	w.eventually(func(r *report) {
		r.compareLosses()
		r.compareCommits()
		r.compareHandling()
	})
}

// compareLosses requires that each reported record was lost, and that each lost record is reported.
// For a record that was sent, it also accepts "cannot check" or a finding about the same jump. For any
// other, "cannot check" must name the record, and have the cause that leftoverText describes.
func (r *report) compareLosses() {
	w := r.w
	var v verdicts
	w.rec.locked(func() { v = w.rec.verdicts() })
	texts := w.g.Skipped()
	var listed, provisional []string
	doubted := map[string]bool{}
	for _, text := range texts {
		if doubtText.MatchString(text) {
			doubted[partitionText.FindString(text)] = true
			r.judgeSkipDoubt(text, v)
			if m := leftoverText.FindStringSubmatch(text); m != nil && w.lib == &confluentLibrary {
				provisional = append(provisional, w.positions(m[2], m[1])...)
			}
		} else {
			listed = append(listed, w.skippedPositions(text)...)
		}
	}

	inListedJump := func(l loss) bool {
		return slices.ContainsFunc(v.losses, func(o loss) bool {
			return o.partition == l.partition && o.run == l.run && slices.Contains(listed, position(o.partition, o.offset))
		})
	}
	want := tally{}
	for _, l := range v.losses {
		at, sent := position(l.partition, l.offset), len(l.sentIn) > 0
		sent = sent || l.restored // the new cluster cannot know
		want.add(at, !sent && !l.exempt && !slices.Contains(provisional, at))
		switch {
		case l.exempt:
		case !sent:
			r.covered = append(r.covered, "loss: never sent")
		case l.fetchedOn:
			r.covered = append(r.covered, "loss: fetched ahead and discarded")
		case !doubted[l.partition.String()] && !inListedJump(l):
			r.differ("Skipped misses a loss", "%s was sent, but no poll returned it and no client fetched on from it: %q", at, texts)
		default:
			r.covered = append(r.covered, "loss: sent but not received")
		}
	}
	if diff := want.diff(listed); diff != "" {
		r.differ("Skipped", "%s: %q", diff, texts)
	}
	r.assert("RequireNothingSkipped", len(texts) == 0, w.g.RequireNothingSkipped)
}

// skippedPositions lists the records that an entry of Group.Skipped names. It returns any other
// entry unchanged.
func (w *world) skippedPositions(text string) []string {
	match := skipText.FindStringSubmatch(text)
	if match == nil {
		return []string{text}
	}
	return w.positions(match[1], match[2])
}

// positions expands a list of offsets in one partition, such as "0-4, 7".
func (w *world) positions(partition, offsets string) (positions []string) {
	number := func(text string) int {
		n, err := strconv.Atoi(text)
		w.must(err)
		return n
	}
	for span := range strings.SplitSeq(offsets, ", ") {
		ends := strings.Split(span, "-")
		for offset := number(ends[0]); offset <= number(ends[len(ends)-1]); offset++ {
			positions = append(positions, partition+" at offset "+strconv.Itoa(offset))
		}
	}
	return positions
}

func (r *report) compareCommits() {
	w := r.w
	var unsafe tally
	w.rec.locked(func() { unsafe = maps.Clone(w.rec.unsafe) })
	got := w.g.UnsafeCommits()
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

func (r *report) compareHandling() {
	w := r.w
	var may, must, twice, polled bool
	w.rec.locked(func() {
		may, must, twice, polled = w.rec.mayOvertake, w.rec.overtook, w.rec.handledTwice(), w.rec.polls > 0
	})
	if !w.marks {
		if polled {
			r.assert("RequireHandledOnce", false, w.g.RequireHandledOnce)
			r.allow(handlerReportsNothing)
		}
		return
	}
	if must || !may {
		r.assert("RequireHandled", !must, w.g.RequireHandled)
	}
	if may && !must { // either result may be right, but there must be one
		r.requireVerdict("RequireHandled", w.g.RequireHandled)
	}
	if must || twice || !may && polled {
		r.assert("RequireHandledOnce", !must && !twice, w.g.RequireHandledOnce)
	}
	if twice && !may {
		r.covered = append(r.covered, "RequireHandledOnce: fails only for a repeat")
	}
}
