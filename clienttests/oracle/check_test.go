//go:build long

package oracle

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// change describes what the test has just done to the group.
type change struct {
	// visible means that the brokers know of the change at once, so a wait must cover its effects.
	visible bool
	// atomic means that the assignor's input changes only once.
	atomic bool
}

var (
	membership = change{visible: true, atomic: true}
	compound   = change{visible: true}
	clientSide = change{}
)

// check compares fakekafka with the truth after a change, then sends records through the group.
func (w *world) check(c change) {
	w.checkGroup(c)
	w.deliver()
	w.commitAll()
	w.checkCaughtUp()
	w.setBusy(true)
}

// checkGroup compares everything that concerns ownership, and begins the next change.
func (w *world) checkGroup(c change) {
	w.arriveEverywhere()
	active := len(w.members) > 0 && !w.anyMember(isSilent)
	if w.lib.watchesOwnTopics {
		defer w.rebalanceIfOmitted()()
	}
	var early *observed
	if active && c.visible {
		early = w.observeWaits()
	}
	// A client may start another rebalance at any time, such as when it refreshes its metadata. The
	// brokers then are ahead of the callbacks, so a difference counts only if it lasts.
	for deadline := time.Now().Add(*limit / 4); ; w.awaitRecord() {
		expired := time.Now().After(deadline)
		v := w.snapshot(w.settle())
		r := &report{w: w}
		moved := r.compareOwnership(v, c)
		if early != nil {
			r.compareWaits(v, early)
		}
		if (len(r.differences) == 0 || expired) && w.nextChange(v) {
			w.last, w.lastMoved = v.description, moved
			r.publish()
			break
		}
	}
	if early == nil && active {
		w.observeWaits()
	} else if len(w.members) == 0 {
		w.mustPass("AwaitStable", w.stable(0))
	}
	if w.sample.IntN(4) == 0 {
		w.mustBlock("AwaitStable", "a member is missing", w.stable(len(w.members)+1))
	}
}

// view is a copy of the truth about a settled group.
type view struct {
	description
	ownership
	subscribers subscribers
	moves       []move
	rebalances  rebalances
}

func (w *world) snapshot(d description) (v view) {
	w.rec.locked(func() {
		o := w.rec.ownership
		o.owners, o.held, o.revocations = maps.Clone(o.owners), maps.Clone(o.held), maps.Clone(o.revocations)
		o.gaps = map[partition][]gap{}
		for p, gaps := range w.rec.gaps {
			o.gaps[p] = append([]gap(nil), gaps...)
		}
		v = view{d, o, w.subscribers(), o.moves(), w.countRebalances(d)}
	})
	return v
}

// nextChange begins the next change, unless there was a callback since the view was taken.
func (w *world) nextChange(v view) (ok bool) {
	w.rec.locked(func() {
		if ok = w.rec.callbacks == v.callbacks; ok {
			w.rec.beginChange()
		}
	})
	if ok && w.bubble {
		time.Sleep(time.Millisecond) // compareInterruptions tells by the time which topic had a name
	}
	return ok
}

// report collects the results of one comparison.
type report struct {
	w           *world
	differences [][2]string // the check and its message
	covered     []string
}

// differ notes a disagreement. Each check is reported once per history, so that one fault neither
// floods the output nor hides the others.
func (r *report) differ(check, format string, args ...any) {
	if !r.w.reported[check] {
		r.differences = append(r.differences, [2]string{check, fmt.Sprintf(format, args...)})
	}
}

func (r *report) publish() {
	for _, d := range r.differences {
		if !r.w.reported[d[0]] {
			r.w.reported[d[0]] = true
			r.w.rec.note(nil, "  DISAGREEMENT about %s", d[0])
			r.w.t.Log(r.w.g.Timeline())
			r.w.t.Errorf("%s [%s, step %q]: %s", d[0], r.w.name, r.w.steps[len(r.w.steps)-1], d[1])
		}
	}
	for _, what := range r.covered {
		r.w.seen.add(what)
	}
}

// assert runs an assertion, which must pass or fail as the truth says.
func (r *report) assert(name string, passes bool, assertion func(testing.TB)) {
	failure := faketb.FatalMessage(r.w.t, assertion)
	switch {
	case passes && failure != "":
		r.differ(name, "fails, but must pass: %s", withoutTimeline(failure))
	case !passes && failure == "":
		r.differ(name, "passes, but must fail")
	}
	r.covered = append(r.covered, outcome(name, passes))
}

func withoutTimeline(message string) string {
	message, _, _ = strings.Cut(message, "\ngroup ")
	return message
}

// wait is the form of an Await method that takes a context.
type wait func(context.Context) error

func (w wait) within(d time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	return w(ctx)
}

// mustPass reports a wait that is stuck.
func (w *world) mustPass(name string, wait wait) bool {
	r, check := &report{w: w, covered: []string{outcome(name, true)}}, name+" is stuck"
	if w.reported[check] {
		return false
	}
	err := wait.within(*limit)
	if err != nil {
		r.differ(check, "%s", withoutTimeline(err.Error()))
	}
	r.publish()
	return err == nil
}

// blockedFor is how long a wait must last to count as blocked.
const blockedFor = 5 * time.Millisecond

// mustBlock reports a wait that returns although its condition cannot hold until the test acts. A
// slow machine can hide that fault, but cannot cause a false report.
func (w *world) mustBlock(name, because string, wait wait) {
	r := &report{w: w}
	r.assertBlocks(name, because, wait)
	r.publish()
}

func (r *report) assertBlocks(name, because string, wait wait) {
	if wait.within(blockedFor) == nil {
		r.differ(name+" is early", "it returned although %s", because)
	}
	r.covered = append(r.covered, outcome(name, false))
}
