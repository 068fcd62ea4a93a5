package inject

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// incarnation is one start of a process, and what its traffic has revealed about it. The run's mutex
// guards the fields after started.
type incarnation struct {
	core.Controls
	process *fakekafka.Process
	started time.Time

	group         string
	share         bool // the group is a share group
	transactional bool
	fetchSession  bool
	firstStep     time.Time
	begun         chan struct{}     // closed at its first step
	writeAfter    time.Duration     // from then until its first Produce
	committed     chan struct{}     // closed when it first commits progress
	commitAfter   time.Duration     // from its start until then
	lastCommit    time.Time         // of progress
	commitWait    time.Duration     // see plan.Baseline.CommitWait
	owned         map[string]string // by member ID: the partitions last acknowledged under KIP-848
	joins         map[string]int    // by group: how often it joined as a new member
	session       time.Duration     // the session timeout of its latest JoinGroup
	obstacles     map[string]string // by group that has assigned to it: see guests.Obstacle
	movable       bool              // see schedule.Visit
	immovable     []string
	unfinished    []*step // its effects that are in progress, or failed and not yet repeated
	received      map[decode.Partition]bool
	history       history
	gaps          gapTimer
}

func newIncarnation(p *fakekafka.Process, controls core.Controls) *incarnation {
	return &incarnation{
		Controls: controls, process: p, started: time.Now(), gaps: gapTimer{since: time.Now()},
		begun: make(chan struct{}), committed: make(chan struct{}),
		owned: map[string]string{}, joins: map[string]int{}, obstacles: map[string]string{},
		received: map[decode.Partition]bool{},
	}
}

func (inc *incarnation) ended() bool { return inc.process.Context().Err() != nil }

// visit returns a step with what is known about the incarnation. The caller holds mu.
func (inc *incarnation) visit(s schedule.Step) schedule.Visit {
	return schedule.Visit{
		Step: s, Incarnation: inc.process.Incarnation(), Child: inc.HasChild(),
		Group: inc.group, Share: inc.share, Transactional: inc.transactional, FetchSession: inc.fetchSession,
		Movable: inc.movable, Immovable: inc.immovable,
	}
}

// noteAssignment records whether guests could take the partitions that a group has assigned. The
// caller holds mu.
func (inc *incarnation) noteAssignment(group, obstacle string) {
	inc.obstacles[group] = obstacle
	inc.movable, inc.immovable = false, nil
	for _, group := range sorted.Keys(inc.obstacles) {
		if obstacle := inc.obstacles[group]; obstacle == "" {
			inc.movable = true
		} else {
			inc.immovable = append(inc.immovable, inGroup(group, obstacle))
		}
	}
}

// noteStep times the first step, and the first write after it. The caller holds mu.
func (inc *incarnation) noteStep(api fakekafka.API) {
	if inc.firstStep.IsZero() {
		inc.firstStep = time.Now()
		close(inc.begun)
	} else if api == fakekafka.Produce && inc.writeAfter == 0 {
		inc.writeAfter = max(1, time.Since(inc.firstStep))
	}
}

// noteRecords reports whether a response has more records of a partition that the incarnation has
// read. The caller holds mu.
func (inc *incarnation) noteRecords(resp kmsg.Response) (continues bool) {
	for p := range deliveredEnds(resp) {
		continues = continues || inc.received[p]
		inc.received[p] = true
	}
	return continues
}

// noteCommit times a commit of progress. The caller holds mu.
func (inc *incarnation) noteCommit() {
	if !concurrent.Closed(inc.committed) {
		close(inc.committed)
		inc.commitAfter = time.Since(inc.started)
	}
	if since := cmp.Or(inc.lastCommit, inc.firstStep); !since.IsZero() {
		inc.commitWait = max(inc.commitWait, time.Since(since))
	}
	inc.lastCommit = time.Now()
}

// noteJoin counts a request that creates a new dynamic member, and reports whether req is one. The
// caller holds mu.
func (inc *incarnation) noteJoin(req kmsg.Request) bool {
	isNew := joinsAsNew(req, inc)
	if isNew {
		inc.joins[groupOf(req)]++
	}
	return isNew
}

// register adds an incarnation. The caller holds mu.
func (rec *recorder) register(inc *incarnation) {
	name := inc.process.Name()
	if previous := rec.latest[name]; previous != nil && !previous.firstStep.IsZero() {
		rec.trace.add(name, "restarted", false)
	}
	rec.incarnations[inc.process] = inc
	rec.latest[name] = inc
}

func (rec *recorder) all() []*incarnation {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	return slices.Collect(maps.Values(rec.incarnations))
}

// running returns one incarnation of each application that runs or will be restarted.
func (rec *recorder) running() (all []*incarnation) {
	seen := map[any]bool{}
	for _, inc := range rec.all() {
		if !seen[inc.App] && inc.Running() {
			all = append(all, inc)
		}
		seen[inc.App] = true
	}
	return all
}

// allFinished reports whether no application runs, and one of them has ended without being told to.
func (rec *recorder) allFinished() bool {
	notStopped := func(inc *incarnation) bool { return !concurrent.Closed(inc.Stopping) }
	return len(rec.running()) == 0 && slices.ContainsFunc(rec.all(), notStopped)
}
