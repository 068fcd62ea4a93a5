// Package verdict sends the input of a service on one cluster, and checks what the service does with it.
package verdict

import (
	"math"
	"slices"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/match"
)

// Contract has the fields of a valid servicetest.Service.
type Contract struct {
	Group, In, Out       string
	DeadLetters          []string
	Input                func(i int) fakekafka.Record
	Output               func(i int) []fakekafka.Record
	Stored               func(t testing.TB, k *fakekafka.Cluster, i int) (got, want int)
	Ordered, ExactlyOnce bool

	// Invalid has the numbers of the inputs without a result that the service has parked without a
	// disturbance. All clusters share it, because nothing else tells them from filtered inputs.
	Invalid *sync.Map
}

// A Ledger has the inputs that were sent, and their results. Its methods run on the goroutine of its
// test, and stop that test if the service breaks the contract.
type Ledger struct {
	Contract
	t    testing.TB
	k    *fakekafka.Cluster
	core *core.Cluster

	source
	inputs  []*input
	open    []*input            // those that lack a result or a commit
	byValue map[string][]*input // by promise.ValueText, if there are dead letters
	catalog *match.Catalog
	outputs map[*match.Pattern]*output
	cursors map[string]match.Cursor // by topic
	latest  map[stream]*output      // the latest first appearance
	writes  writes

	group     fakekafka.GroupState
	committed map[int32]int64 // the highest offsets so far

	disturbed    bool
	mayPark      int  // the inputs before this number may be parked instead of handled
	mayRepeat    int  // the inputs before this number were sent before a rebalance within one instance
	working      bool // the service has written or committed something
	comparedKeys bool // the order of two inputs was checked
	strayLetters int  // the dead letters that match no input and no output
}

type input struct {
	number    int
	record    fakekafka.Record // with its partition and offset
	outputs   []*output
	got, want int // effects in the database
	letters   int

	aborted, optional bool
}

type output struct {
	match.Pattern
	of      *input
	rank    int // among all outputs
	first   place
	copies  int
	letters int
}

type place struct {
	partition int32
	offset    int64
}

// New returns the ledger of a cluster on which no instance has started.
func New(t testing.TB, k *fakekafka.Cluster, c Contract) *Ledger {
	l := &Ledger{
		Contract: c, t: t, k: k, core: core.Of(k), catalog: match.NewCatalog(),
		source:  source{partitions: k.Topic(c.In).Partitions(), keys: map[string]int32{}},
		byValue: map[string][]*input{}, outputs: map[*match.Pattern]*output{}, cursors: map[string]match.Cursor{},
		latest: map[stream]*output{}, committed: map[int32]int64{},
	}
	if l.partitions == 0 {
		t.Fatalf("servicetest: the topic Service.In does not exist; add fakekafka.Topic(%q, 4) to Service.Options", c.In)
	}
	for _, topic := range append([]string{c.In, c.Out}, c.DeadLetters...) {
		l.cursors[topic] = match.Cursor{}
		if len(l.readNew(topic)) > 0 {
			t.Fatalf("servicetest: topic %s must be empty at the start", topic)
		}
	}
	if run := l.core.Options.Search; run != nil && run.HasFaults() {
		l.Disturb()
		l.Ordered = c.Ordered && !run.RejectsOnce()
	}
	if c.Out != "" {
		l.writes.watch(k, c.Out)
	}
	return l
}

// Disturb allows the service to park records from now on, and to repeat them unless ExactlyOnce is set.
func (l *Ledger) Disturb() { l.disturbed, l.mayPark = true, math.MaxInt }

// ForbidParking requires the results of the later inputs.
func (l *Ledger) ForbidParking() { l.mayPark = l.next }

func (in *input) hasResult() bool { return len(in.outputs) > 0 || in.want > 0 }

// missing counts the results that an input lacks.
func (l *Ledger) missing(in *input) int {
	if in.letters > 0 && (in.number < l.mayPark || !in.hasResult()) {
		return 0
	}
	if _, isInvalid := l.Invalid.Load(in.number); isInvalid {
		return 1
	}
	n := max(in.want-in.got, 0)
	for _, o := range in.outputs {
		if l.isMissing(o) {
			n++
		}
	}
	return n
}

func (l *Ledger) isMissing(o *output) bool {
	return o.copies == 0 && (o.letters == 0 || o.of.number >= l.mayPark)
}

func (l *Ledger) isCommitted(in *input) bool {
	return l.committed[in.record.Partition] > in.record.Offset
}

// left counts the missing results and commits of the inputs before a number.
func (l *Ledger) left(before int) (results, commits int) {
	for _, in := range l.open {
		if in.number >= before {
			break
		}
		results += l.missing(in)
		if !l.isCommitted(in) {
			commits++
		}
	}
	return results, commits
}

// Unhandled counts the results that are missing.
func (l *Ledger) Unhandled() int {
	results, _ := l.left(l.next)
	return results
}

// HandledSoFar returns a function that reports whether the inputs before this call have their results.
func (l *Ledger) HandledSoFar() func() bool {
	end := l.next
	return func() bool {
		results, _ := l.left(end)
		return results == 0
	}
}

// DoneSoFar is like HandledSoFar, but also requires the commits.
func (l *Ledger) DoneSoFar() func() bool {
	left := l.ProgressSoFar()
	return func() bool { return left() == 0 }
}

// ProgressSoFar returns a function that counts what the inputs before this call still lack. Later
// inputs do not count, so a working partition cannot hide one that is stuck.
func (l *Ledger) ProgressSoFar() func() int {
	end := l.next
	return func() int {
		results, commits := l.left(end)
		return results + commits
	}
}

// Due reports whether progress is due: the service is not starting or recovering, or it has already
// committed the oldest unfinished input.
func (l *Ledger) Due() bool {
	isRebalancing := len(l.group.Members) > 0 && !groupstate.Settled(l.group)
	isSteady := l.working && !l.disturbed && !isRebalancing
	return isSteady || (len(l.open) > 0 && l.isCommitted(l.open[0]))
}

// Owners returns the sorted names of the instances that own a partition with input.
func (l *Ledger) Owners() (names []string) {
	for p := range int32(l.partitions) {
		if name := l.owner(p); name != "" && l.k.Topic(l.In).EndOffset(p) > 0 {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (l *Ledger) owner(partition int32) string {
	for _, m := range l.group.Members {
		if slices.Contains(m.Owned[l.In], partition) {
			return m.ClientID
		}
	}
	return ""
}
