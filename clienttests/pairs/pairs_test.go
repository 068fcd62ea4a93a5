//go:build long

// Package pairs tests that a control has taken effect when it returns. It makes each control directly
// before every other control, wait and read, and again with a pause that is too short for a client to
// act. The pause must change no result.
//
// Subtests are named PROTOCOL/STATE/FIRST/SECOND. By default, a fixed part of the pairs runs:
//
//	go test -tags long ./clienttests/pairs -all -timeout 2h
//	go test -tags long ./clienttests/pairs -all -run TestPairs/classic/commit/Hold.Release
package pairs

import (
	"flag"
	"fmt"
	"hash/crc32"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

var (
	all  = flag.Bool("all", false, "run all pairs")
	runs = flag.Int("runs", 2, "runs of each pair with the pause, and as many without")
)

const (
	pause = time.Microsecond // in a bubble, all goroutines run until they block
	// confirmations is the number of further runs for a pair that seems to differ. A few runs with the
	// pause often agree by chance.
	confirmations = 12
)

func TestPairs(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(800)) // thousands of short-lived clusters
	judged, unjudged := 0, 0
	for _, p := range allPairs() {
		if !*all && !p.isInFixedPart() {
			continue
		}
		t.Run(p.name(), func(t *testing.T) {
			if p.judge(t) {
				judged++
			} else {
				unjudged++
			}
		})
	}
	t.Logf("%d pairs were judged, and %d were not", judged, unjudged)
	if isSample := judged+unjudged > 500; isSample && unjudged > judged/10 {
		t.Error("too many pairs vary even with the pause")
	}
}

type pair struct {
	protocol      protocol
	state         state
	first, second call
}

func allPairs() (pairs []pair) {
	for _, p := range protocols {
		for _, s := range states {
			if s.only != "" && s.only != p.name {
				continue
			}
			for _, first := range applicable(controls, s.facts) {
				for _, second := range applicable(slices.Concat(controls, observers), first.after(s.facts)) {
					pairs = append(pairs, pair{p, s, first, second})
				}
			}
		}
	}
	return slices.DeleteFunc(pairs, pair.clientDecides)
}

func (p pair) name() string {
	return p.protocol.name + "/" + p.state.name + "/" + p.first.name + "/" + p.second.name
}

// isInFixedPart prefers the pairs whose first call frees a request. A new row leaves the choice as it is.
func (p pair) isInFixedPart() bool {
	oneIn := uint32(150)
	if p.first.frees || p.first.name == "TopicHandle.Produce" { // it leaves its wait to the second call
		oneIn = 6
	}
	return crc32.ChecksumIEEE([]byte(p.name()))%oneIn == 0
}

// tally counts the runs that gave each result.
type tally map[string]int

func (c tally) String() (text string) {
	for _, result := range sorted.Keys(c) {
		text += fmt.Sprintf("\n  %3d x %s", c[result], result)
	}
	return text
}

// judge fails the test if all runs with the pause agree, and a run without it differs from them. It
// returns false if the runs with the pause disagree.
//
// The runs alternate between one processor and two. With one, a goroutine that the first call has woken
// nearly always loses against the second call. With two, it can also lose against what that call wakes.
func (p pair) judge(t *testing.T) (isJudged bool) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	paused, direct := tally{}, tally{}
	differs := func() bool {
		return slices.ContainsFunc(sorted.Keys(direct), func(result string) bool { return paused[result] == 0 })
	}
	for i := 0; i < *runs || (differs() && i < *runs+confirmations); i++ {
		runtime.GOMAXPROCS(1 + i%2)
		paused[p.run(t, pause)]++
		direct[p.run(t, 0)]++
		if len(paused) > 1 {
			t.Logf("the runs with the pause disagree:%v", paused)
			return false
		}
	}
	if differs() {
		t.Errorf("the pause changes the result\nwith it:%v\nwithout it:%v", paused, direct)
	}
	return true
}

// run makes both calls in a new cluster, and describes the result.
func (p pair) run(t *testing.T, gap time.Duration) (description string) {
	fk.Bubble(t, func(t *testing.T, unused *fk.Cluster) {
		unused.Close() // its errors would fail the test, but here an error is only a result
		w := newWorld(t, p.protocol, p.state.facts)
		p.state.enter(w)
		time.Sleep(100*time.Millisecond + 137*time.Microsecond) // responses arrive, and no timer is due now
		before := len(w.g.History())

		p.first.do(w)
		if gap > 0 {
			time.Sleep(gap)
		}
		began := time.Now()
		result := p.second.do(w)
		waited := time.Since(began) > time.Millisecond
		if _, failed := result.(error); failed {
			result = "error" // the text has times and random IDs
		}
		time.Sleep(pause) // if the second call returns early too, its own row reports that
		for _, e := range w.k.Events(0, 1000).Events {
			if strings.Contains(e.Cause, "a call continues") {
				t.Error("a control has waited in vain:", e.Cause)
			}
		}
		description = fmt.Sprintf("result=%v waited=%t members=%s committed=%s records=%s removed=%s",
			result, waited, w.members(), w.committed(), w.records(), w.removedSince(before))
	})
	return description
}
